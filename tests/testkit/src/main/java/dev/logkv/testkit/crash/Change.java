package dev.logkv.testkit.crash;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a batch: a put, a delete or a range deletion. Keys and values are strings with
 * one byte per character, which keeps failure messages readable.
 *
 * @param bucket the bucket name, empty for the default bucket
 * @param key the key, or the start of the range
 * @param value the value, or null for a delete
 * @param timeToLiveMillis the time to live, or 0 for no expiry
 * @param to the exclusive end of the range, empty if unbounded; null for a single-key operation
 */
public record Change(
        String bucket,
        String key,
        @Nullable String value,
        long timeToLiveMillis,
        @Nullable String to) {

    /** Returns a put to the default bucket. */
    public static Change put(String key, String value) {
        return new Change("", key, value, 0, null);
    }

    /** Returns a put to a bucket. */
    public static Change put(String bucket, String key, String value) {
        return new Change(bucket, key, value, 0, null);
    }

    /** Returns a put to the default bucket that expires. */
    public static Change expiring(String key, String value, long timeToLiveMillis) {
        return new Change("", key, value, timeToLiveMillis, null);
    }

    /** Returns a delete from the default bucket. */
    public static Change delete(String key) {
        return new Change("", key, null, 0, null);
    }

    /** Returns a delete from a bucket. */
    public static Change delete(String bucket, String key) {
        return new Change(bucket, key, null, 0, null);
    }

    /** Returns a range deletion of {@code [from, to)}. An empty {@code to} means no upper bound. */
    public static Change deleteRange(String bucket, String from, String to) {
        return new Change(bucket, from, null, 0, to);
    }

    /** Returns the range of a range deletion, or null for any other change. */
    @Nullable Range range() {
        if (to == null) {
            return null;
        }
        return to.isEmpty() ? Range.from(bytes(key)) : Range.of(bytes(key), bytes(to));
    }

    /** Returns a function that adds the changes to a batch. Their buckets must exist. */
    public static Consumer<Batch> batch(LogKV db, List<Change> changes) {
        return batch -> changes.forEach(change -> change.addTo(batch, db));
    }

    private void addTo(Batch batch, LogKV db) {
        Bucket target = bucket.isEmpty() ? db : db.bucket(bucket);
        Range range = range();
        if (range != null) {
            batch.deleteRange(target, range);
        } else if (value == null) {
            batch.delete(target, bytes(key));
        } else if (timeToLiveMillis > 0) {
            batch.put(target, bytes(key), bytes(value), Duration.ofMillis(timeToLiveMillis));
        } else {
            batch.put(target, bytes(key), bytes(value));
        }
    }

    /** Returns this change with its value in upper case: same length, different bytes. */
    Change inUpperCase() {
        return value == null
                ? this
                : new Change(bucket, key, value.toUpperCase(Locale.ROOT), timeToLiveMillis, null);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    public static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Override
    public String toString() {
        String name = bucket.isEmpty() ? key : bucket + "/" + key;
        if (to != null) {
            return "delete " + name + " to " + (to.isEmpty() ? "the end" : to);
        }
        if (value == null) {
            return "delete " + name;
        }
        String start = value.length() <= 8 ? value : value.substring(0, 8) + "..";
        return "put %s=%s(%s)%s"
                .formatted(
                        name,
                        start,
                        value.length(),
                        timeToLiveMillis == 0 ? "" : " for " + timeToLiveMillis + " ms");
    }
}
