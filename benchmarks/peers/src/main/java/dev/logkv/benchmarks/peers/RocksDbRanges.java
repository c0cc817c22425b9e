package dev.logkv.benchmarks.peers;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Range reads with iterator bounds, which keep RocksDB away from tombstones outside the range. */
final class RocksDbRanges {

    private RocksDbRanges() {}

    /** Implements {@link dev.logkv.benchmarks.engine.Engine#readRange}. */
    static byte @Nullable [] read(
            RocksDB db, ReadOptions reads, byte[] from, byte[] to, boolean reversed, int limit) {
        try (var lower = new Slice(from);
                var upper = new Slice(to);
                var bounded = new ReadOptions(reads);
                RocksIterator iterator =
                        db.newIterator(
                                bounded.setIterateLowerBound(lower).setIterateUpperBound(upper))) {
            if (reversed) {
                iterator.seekToLast();
            } else {
                iterator.seek(from);
            }
            byte[] last = null;
            for (int left = limit; iterator.isValid(); ) {
                last = iterator.key();
                iterator.value();
                if (--left == 0) {
                    break;
                } else if (reversed) {
                    iterator.prev();
                } else {
                    iterator.next();
                }
            }
            iterator.status();
            return last;
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }
}
