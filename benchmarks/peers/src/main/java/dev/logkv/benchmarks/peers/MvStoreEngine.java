package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EntryCursor;
import dev.logkv.benchmarks.engine.Scale;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.tx.Transaction;
import org.h2.mvstore.tx.TransactionMap;
import org.h2.mvstore.tx.TransactionStore;
import org.h2.mvstore.type.ByteArrayDataType;
import org.jspecify.annotations.Nullable;

/** The adapter for MVStore, tuned as {@link MvStoreKind#settings} lists. */
final class MvStoreEngine implements Engine {

    private static final int COMMIT_BUFFER_KIB = 16 << 10;

    private final MVStore store;
    private final MVMap<byte[], byte[]> map;
    private final TransactionStore transactions;
    private final boolean synced;

    MvStoreEngine(Path directory, Scale scale) {
        this.synced = scale.synced();
        this.store =
                new MVStore.Builder()
                        .fileName(directory.resolve("entries.mv").toString())
                        .cacheSize((int) (Heap.cacheBytes(scale.memoryBytes()) >> 20))
                        .autoCommitBufferSize(COMMIT_BUFFER_KIB)
                        .open();
        this.map =
                store.openMap(
                        "entries",
                        new MVMap.Builder<byte[], byte[]>()
                                .keyType(ByteArrayDataType.INSTANCE)
                                .valueType(ByteArrayDataType.INSTANCE));
        this.transactions = new TransactionStore(store);
        transactions.init();
    }

    /** Uses a separate map, because a transactional map stores metadata with each value. */
    @Override
    public void modify(byte[] key, Function<byte @Nullable [], byte[]> change) {
        while (true) {
            Transaction transaction = transactions.begin();
            try {
                TransactionMap<byte[], byte[]> counters =
                        transaction.openMap(
                                "counters", ByteArrayDataType.INSTANCE, ByteArrayDataType.INSTANCE);
                counters.lock(key);
                counters.put(key, change.apply(counters.get(key)));
                transaction.commit();
                return;
            } catch (MVStoreException e) {
                transaction.rollback();
                if (e.getErrorCode() != DataUtils.ERROR_TRANSACTION_LOCKED) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void put(byte[] key, byte[] value) {
        map.put(key, value);
        if (synced) {
            store.commit();
            store.sync();
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        // MVStore returns the array in its cache, but the caller may keep or modify the result.
        byte[] value = map.get(key);
        return value == null ? null : value.clone();
    }

    @Override
    public void delete(byte[] key) {
        map.remove(key);
    }

    @Override
    public void write(List<byte[]> keys, List<byte[]> values) {
        for (int i = 0; i < keys.size(); i++) {
            map.put(keys.get(i), values.get(i));
        }
        store.commit();
    }

    @Override
    public EntryCursor scan(byte @Nullable [] from, boolean reversed) {
        return new Scan(map.cursor(from, null, reversed));
    }

    @Override
    public void settle() {
        store.commit();
    }

    @Override
    public void close() {
        store.close();
    }

    private record Scan(Cursor<byte[], byte[]> cursor) implements EntryCursor {

        @Override
        public boolean next() {
            if (!cursor.hasNext()) {
                return false;
            }
            cursor.next();
            return true;
        }

        @Override
        public byte[] key() {
            return cursor.getKey().clone();
        }

        @Override
        public byte[] value() {
            return cursor.getValue().clone();
        }

        @Override
        public void close() {
            // There is nothing to release.
        }
    }
}
