package dev.logkv.server.control;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.storage.Overlay;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What a manual compaction covers in each store. */
sealed interface CompactionScope {
    /** Returns the description for the operator. */
    String label();

    /** Returns the compactions to run on a store; none if it lacks the buckets. */
    List<Consumer<ProgressListener>> steps(LogKV store);

    /** The whole store. Only this scope guarantees to erase deleted data and verify the files. */
    record All() implements CompactionScope {
        @Override
        public String label() {
            return "all";
        }

        @Override
        public List<Consumer<ProgressListener>> steps(LogKV store) {
            return List.of(store::compactAll);
        }
    }

    /** The Redis keys of one database. */
    record OneDatabase(int index) implements CompactionScope {
        @Override
        public String label() {
            return "db " + index;
        }

        @Override
        public List<Consumer<ProgressListener>> steps(LogKV store) {
            Range range =
                    new Keyspace(new Overlay(store, Long.MAX_VALUE), 0)
                            .database(index)
                            .partitionRange();
            return Database.BUCKETS.stream().flatMap(name -> step(store, name, range)).toList();
        }
    }

    /** A range of an ordinary bucket. */
    record OneBucket(String name, Range range) implements CompactionScope {
        @Override
        public String label() {
            return "bucket '" + name + "'";
        }

        @Override
        public List<Consumer<ProgressListener>> steps(LogKV store) {
            return step(store, name, range).toList();
        }
    }

    /**
     * Returns the step that compacts a bucket's range, or no step if the bucket is missing. The
     * bucket is never created, because only replication may write to a replica.
     */
    private static Stream<Consumer<ProgressListener>> step(LogKV store, String name, Range range) {
        Bucket bucket = store.findBucket(name);
        return bucket == null
                ? Stream.empty()
                : Stream.of(listener -> store.compactRange(bucket, range, listener));
    }
}
