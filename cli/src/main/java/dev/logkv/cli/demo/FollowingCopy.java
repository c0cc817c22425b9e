package dev.logkv.cli.demo;

import dev.logkv.Bucket;
import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.Cursor;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.cli.feed.Changes;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** An in-memory replica of a store, maintained only through its change feed. */
final class FollowingCopy implements AutoCloseable {

    private static final String FEED = "demo";

    private final LogKV copy = LogKV.inMemory();
    private long batches;

    /** Applies all changes since the last call. */
    void follow(LogKV db) {
        try (ChangeFeed feed = db.changes(FEED, FeedStart.snapshot())) {
            Snapshot snapshot = feed.snapshot();
            if (snapshot != null) {
                for (Bucket bucket : buckets(db)) {
                    copyAll(snapshot, bucket);
                }
            }
            for (ChangeBatch batch = feed.next(); batch != null; batch = feed.next()) {
                List<Change> changes = batch.changes();
                copy.write(target -> changes.forEach(change -> Changes.add(change, copy, target)));
                batches++;
            }
            feed.acknowledge();
        }
    }

    private static List<Bucket> buckets(LogKV db) {
        return Stream.concat(Stream.of(db), db.bucketNames().stream().map(db::bucket)).toList();
    }

    private void copyAll(Snapshot snapshot, Bucket bucket) {
        Bucket target = copy.bucket(bucket.name());
        target.load(load -> {
            try (Cursor cursor = snapshot.scan(bucket, Range.all())) {
                while (cursor.next()) {
                    load.put(cursor.key(), cursor.value(), cursor.expiry());
                }
            }
        });
    }

    /** Returns how many entries the copy has, or -1 if it is not equal to the store. */
    long entriesIfEqual(LogKV db) {
        db.sync();
        long entries = 0;
        for (Bucket bucket : buckets(db)) {
            try (Cursor left = bucket.scan(Range.all());
                    Cursor right = copy.bucket(bucket.name()).scan(Range.all())) {
                while (left.next()) {
                    if (!right.next()
                            || !Arrays.equals(left.key(), right.key())
                            || !Arrays.equals(left.value(), right.value())) {
                        return -1;
                    }
                    entries++;
                }
                if (right.next()) {
                    return -1;
                }
            }
        }
        return entries;
    }

    /** Returns the number of batches applied. */
    long batches() {
        return batches;
    }

    @Override
    public void close() {
        copy.close();
    }
}
