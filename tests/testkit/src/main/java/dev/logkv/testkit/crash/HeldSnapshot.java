package dev.logkv.testkit.crash;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A snapshot that stays open during a workload and is checked against the history.
 *
 * @param snapshot the open snapshot
 * @param point the history point at which it was taken
 * @param buckets the buckets that existed then, including the default bucket
 */
record HeldSnapshot(Snapshot snapshot, int point, List<Bucket> buckets) {

    static HeldSnapshot take(LogKV db, int point) {
        List<Bucket> buckets = new ArrayList<>();
        buckets.add(db);
        db.bucketNames().forEach(name -> buckets.add(db.bucket(name)));
        return new HeldSnapshot(db.snapshot(), point, buckets);
    }

    /**
     * Checks the snapshot's contents and closes it.
     *
     * @throws AssertionError if they differ from the state at which it was taken
     */
    void release(History history, long nowMillis) {
        try (snapshot) {
            check(history, nowMillis);
        }
    }

    /** Like {@link #release}, but leaves the snapshot open. */
    void check(History history, long nowMillis) {
        Set<String> keys = history.keys();
        SortedMap<String, SortedMap<String, String>> found = new TreeMap<>();
        buckets.forEach(
                bucket -> found.put(bucket.name(), StoreReader.read(snapshot, bucket, keys)));
        SortedMap<String, SortedMap<String, String>> expected = history.readable(point, nowMillis);
        if (!found.equals(expected)) {
            throw new AssertionError(
                    "a snapshot taken after %s writes shows %s, not %s"
                            .formatted(point, found, expected));
        }
    }
}
