package dev.logkv.testkit.golden;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The expected contents of a golden store, which is a store archived from an earlier release. */
final class GoldenModel {

    /**
     * @param ages whether the entry has a long time to live
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Entry(byte[] value, boolean ages) {}

    /** Sorted by the UTF-8 bytes of the name. Always contains the default bucket. */
    private final NavigableMap<byte[], NavigableMap<byte[], Entry>> buckets =
            new TreeMap<>(Arrays::compareUnsigned);

    GoldenModel() {
        bucket("");
    }

    private NavigableMap<byte[], Entry> bucket(String name) {
        return buckets.computeIfAbsent(
                name.getBytes(StandardCharsets.UTF_8),
                ignored -> new TreeMap<>(Arrays::compareUnsigned));
    }

    void put(String bucket, byte[] key, byte[] value, boolean ages) {
        bucket(bucket).put(key, new Entry(value, ages));
    }

    void delete(String bucket, byte[] key) {
        bucket(bucket).remove(key);
    }

    void deleteRange(String bucket, Range range) {
        NavigableMap<byte[], Entry> entries = bucket(bucket);
        byte @Nullable [] from = range.from();
        byte @Nullable [] to = range.to();
        entries.keySet()
                .removeIf(key ->
                        (from == null || Arrays.compareUnsigned(key, from) >= 0)
                                && (to == null || Arrays.compareUnsigned(key, to) < 0));
    }

    void drop(String bucket) {
        buckets.remove(bucket.getBytes(StandardCharsets.UTF_8));
    }

    /** Removes every entry that has a time to live. */
    void age() {
        buckets.values().forEach(entries -> entries.values().removeIf(Entry::ages));
    }

    /**
     * Compares all buckets and entries, by scans in both directions and by gets.
     *
     * @throws AssertionError at the first difference
     */
    void check(LogKV store) {
        List<String> names =
                buckets.keySet().stream()
                        .map(name -> new String(name, StandardCharsets.UTF_8))
                        .toList();
        List<String> found = store.bucketNames();
        if (!found.equals(names.subList(1, names.size()))) {
            throw new AssertionError("buckets " + found + ", not " + names);
        }
        for (String name : names) {
            Bucket bucket = name.isEmpty() ? store : store.bucket(name);
            NavigableMap<byte[], Entry> entries = bucket(name);
            checkScan(bucket, entries, Range.all());
            checkScan(bucket, entries.descendingMap(), Range.all().reversed());
            for (NavigableMap<byte[], Entry> any : buckets.values()) { // also checks absent keys
                any.keySet().forEach(key -> checkGet(bucket, key, entries.get(key)));
            }
        }
    }

    private static void checkGet(Bucket bucket, byte[] key, @Nullable Entry expected) {
        checkValue(bucket, key, expected == null ? null : expected.value(), bucket.get(key));
    }

    private static void checkScan(Bucket bucket, NavigableMap<byte[], Entry> entries, Range range) {
        try (Cursor cursor = bucket.scan(range)) {
            for (var expected : entries.entrySet()) {
                byte @Nullable [] key = cursor.next() ? cursor.key() : null;
                if (!Arrays.equals(key, expected.getKey())) {
                    throw difference(bucket, expected.getKey(), "the scan comes to " + text(key));
                }
                checkValue(bucket, expected.getKey(), expected.getValue().value(), cursor.value());
            }
            if (cursor.next()) {
                throw difference(bucket, cursor.key(), "should not be there");
            }
        }
    }

    private static void checkValue(
            Bucket bucket, byte[] key, byte @Nullable [] expected, byte @Nullable [] value) {
        if (!Arrays.equals(value, expected)) {
            throw difference(bucket, key, text(expected) + " has become " + text(value));
        }
    }

    private static AssertionError difference(Bucket bucket, byte[] key, String problem) {
        return new AssertionError(
                "bucket '" + bucket.name() + "', key " + text(key) + ": " + problem);
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null
                ? "nothing"
                : "'"
                        + new String(
                                bytes, 0, Math.min(bytes.length, 40), StandardCharsets.ISO_8859_1)
                        + "' of "
                        + bytes.length
                        + " bytes";
    }
}
