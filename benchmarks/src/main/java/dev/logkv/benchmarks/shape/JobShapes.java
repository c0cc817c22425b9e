package dev.logkv.benchmarks.shape;

import static dev.logkv.benchmarks.shape.Entries.PREFIX;
import static dev.logkv.benchmarks.shape.Entries.VALUE;
import static dev.logkv.benchmarks.shape.Entries.check;
import static dev.logkv.benchmarks.shape.Entries.expectKey;
import static dev.logkv.benchmarks.shape.Entries.key;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Job queues that are built on LogKV's expiry, maps, {@code takeFirst} and transactions. */
final class JobShapes {

    private static final Duration TIME_TO_LIVE = Duration.ofMillis(5);
    private static final Duration LEASE = Duration.ofMinutes(5);
    private static final int QUEUES = 100;

    private JobShapes() {}

    /** Appends an entry that soon expires, and reads the first one that has not expired. */
    static IntConsumer expiredHead(Fixture store) {
        LogKV db = store.logkv();
        return step -> {
            long began = store.clock().millis();
            db.put(key(PREFIX, step), VALUE, TIME_TO_LIVE);
            Entry head = db.first();
            if (head == null) {
                long elapsed = store.clock().millis() - began;
                check(elapsed >= TIME_TO_LIVE.toMillis(), "an entry expired early");
            } else {
                Instant expiry = head.expiry();
                check(expiry != null && expiry.toEpochMilli() >= began, "an entry expired late");
            }
        };
    }

    /** Uses a map view as a queue. */
    static IntConsumer mapPollFirst(Fixture store) {
        NavigableMap<Long, byte[]> map = store.logkv().asMap(KeyCodec.ofLong(), Codec.ofBytes());
        return step -> {
            map.put((long) step, VALUE);
            if (step >= QueueShapes.LENGTH) {
                Map.Entry<Long, byte[]> head = map.pollFirstEntry();
                check(
                        head != null && head.getKey() == step - QueueShapes.LENGTH,
                        "the polled entry is not the oldest");
            }
        };
    }

    /** Appends a job to one of many queues, and takes it. */
    static IntConsumer takeFirst(Fixture store) {
        return step -> {
            int queue = step % QUEUES;
            store.put(queue, step);
            Entry taken = store.logkv().takeFirst(Range.of(key(queue, 0), key(queue + 1, 0)));
            expectKey(taken == null ? null : taken.key(), queue, step);
        };
    }

    /** The guide's recipe: adds a job, claims it in a transaction, and deletes job and claim. */
    static IntConsumer guideClaims(Fixture store) {
        LogKV db = store.logkv();
        Bucket jobs = db.bucket("jobs");
        Bucket claims = db.bucket("claims");
        Transaction.Body<byte @Nullable [], RuntimeException> claim =
                transaction -> claimFirst(transaction, jobs, claims);
        return step -> {
            jobs.put(key(PREFIX, step), VALUE);
            byte[] job = expectKey(db.transact(claim), PREFIX, step);
            db.write(batch -> batch.delete(jobs, job).delete(claims, job));
        };
    }

    private static byte @Nullable [] claimFirst(
            Transaction transaction, Bucket jobs, Bucket claims) {
        try (Cursor cursor = transaction.scan(jobs, Range.all())) {
            while (cursor.next()) {
                byte[] job = cursor.key();
                if (transaction.get(claims, job) == null) {
                    transaction.put(claims, job, VALUE, LEASE);
                    return job;
                }
            }
            return null;
        }
    }
}
