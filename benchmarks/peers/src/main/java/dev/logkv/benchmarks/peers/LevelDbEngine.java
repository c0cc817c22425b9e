package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EntryCursor;
import dev.logkv.benchmarks.engine.Scale;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.WriteOptions;
import org.iq80.leveldb.impl.Iq80DBFactory;
import org.jspecify.annotations.Nullable;

/** The adapter for the Java port of LevelDB, tuned as {@link LevelDbKind#settings} lists. */
final class LevelDbEngine implements Engine {

    private static final int WRITE_BUFFER_BYTES = 64 << 20;
    private static final int FILES_MAX = 5_000;

    private final DB db;
    private final WriteOptions writes;

    LevelDbEngine(Path directory, Scale scale) {
        this.writes = new WriteOptions().sync(scale.synced());
        Options options =
                new Options()
                        .createIfMissing(true)
                        .cacheSize(Heap.cacheBytes(scale.memoryBytes()))
                        .writeBufferSize(WRITE_BUFFER_BYTES)
                        .compressionType(CompressionType.NONE)
                        .maxOpenFiles(FILES_MAX);
        try {
            this.db = Iq80DBFactory.factory.open(directory.toFile(), options);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void put(byte[] key, byte[] value) {
        db.put(key, value, writes);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return db.get(key);
    }

    @Override
    public void delete(byte[] key) {
        db.delete(key, writes);
    }

    @Override
    public void write(List<byte[]> keys, List<byte[]> values) {
        try (WriteBatch batch = db.createWriteBatch()) {
            for (int i = 0; i < keys.size(); i++) {
                batch.put(keys.get(i), values.get(i));
            }
            db.write(batch, writes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public EntryCursor scan(byte @Nullable [] from, boolean reversed) {
        if (reversed) {
            throw new UnsupportedOperationException(
                    "LevelDB's iterator cannot seek to the last entry");
        }
        DBIterator iterator = db.iterator();
        if (from == null) {
            iterator.seekToFirst();
        } else {
            iterator.seek(from);
        }
        return new Scan(iterator);
    }

    @Override
    public void settle() {
        // LevelDB does not report the state of its compaction thread.
    }

    @Override
    public void close() {
        try {
            db.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Scan extends IteratorCursor {

        private final DBIterator iterator;

        Scan(DBIterator iterator) {
            super(iterator);
            this.iterator = iterator;
        }

        @Override
        public void close() {
            try {
                iterator.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
