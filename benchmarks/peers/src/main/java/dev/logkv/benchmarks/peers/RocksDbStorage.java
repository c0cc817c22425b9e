package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.application.Column;
import dev.logkv.benchmarks.application.Storage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.OptimisticTransactionDB;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.Transaction;
import org.rocksdb.WriteOptions;

/**
 * The application's storage layer on RocksDB, with optimistic transactions. Like LogKV's, its reads
 * do not verify checksums. {@link RocksDbStorageKinds} has the other settings.
 */
final class RocksDbStorage implements Storage {

    private final OptimisticTransactionDB db;
    private final List<ColumnFamilyHandle> families = new ArrayList<>();
    private final WriteOptions writes = new WriteOptions();
    private final ReadOptions reads = new ReadOptions().setVerifyChecksums(false);

    /** The native options are left to the end of the process, which opens only two stores. */
    RocksDbStorage(Path directory, DBOptions options, Function<Column, ColumnFamilyOptions> of) {
        var descriptors = new ArrayList<ColumnFamilyDescriptor>();
        for (Column column : Column.values()) {
            byte[] name = column.name().getBytes(StandardCharsets.UTF_8);
            descriptors.add(new ColumnFamilyDescriptor(name, of.apply(column)));
        }
        descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY));
        options.setCreateIfMissing(true).setCreateMissingColumnFamilies(true);
        try {
            db = OptimisticTransactionDB.open(options, directory.toString(), descriptors, families);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void commit(List<Put> puts) {
        try (Transaction transaction = db.beginTransaction(writes)) {
            for (Put put : puts) {
                transaction.put(family(put.column()), put.pair().key(), put.pair().value());
            }
            transaction.commit();
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public @Nullable Pair floor(Column column, byte[] key) {
        try (RocksIterator iterator = db.newIterator(family(column), reads)) {
            iterator.seekForPrev(key);
            return iterator.isValid() ? new Pair(iterator.key(), iterator.value()) : null;
        }
    }

    @Override
    public View snapshot() {
        Snapshot snapshot = db.getSnapshot();
        ReadOptions ofSnapshot = new ReadOptions(reads).setSnapshot(snapshot);
        return new View() {
            @Override
            public byte @Nullable [] get(Column column, byte[] key) {
                try {
                    return db.get(family(column), ofSnapshot, key);
                } catch (RocksDBException e) {
                    throw new IllegalStateException(e);
                }
            }

            @Override
            public List<Pair> scan(Column column, byte[] from, int limit) {
                var pairs = new ArrayList<Pair>();
                try (RocksIterator iterator = db.newIterator(family(column), ofSnapshot)) {
                    for (iterator.seek(from); iterator.isValid(); iterator.next()) {
                        pairs.add(new Pair(iterator.key(), iterator.value()));
                        if (pairs.size() == limit) {
                            break;
                        }
                    }
                }
                return pairs;
            }

            @Override
            public void close() {
                ofSnapshot.close();
                db.releaseSnapshot(snapshot);
            }
        };
    }

    @Override
    public void close() {
        families.forEach(ColumnFamilyHandle::close);
        db.close();
        writes.close();
        reads.close();
    }

    @SuppressWarnings("EnumOrdinal") // the families were opened in that order
    private ColumnFamilyHandle family(Column column) {
        return families.get(column.ordinal());
    }
}
