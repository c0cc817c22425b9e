package dev.logkv.engine.index;

import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.engine.codec.KeyHash;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Compares indexes with their records. It sums the 64-bit hashes of the entries that the records
 * require and of those that are stored, so it needs only sequential scans and constant memory.
 */
final class IndexCheck {

    /** An order-independent checksum of index entries: their count and the sum of their hashes. */
    private static final class Sum {
        long entries;
        long hashes;

        void add(byte[] key, byte[] value, @Nullable Instant expiry) {
            long seed = expiry == null ? -1 : expiry.toEpochMilli();
            entries++;
            hashes += KeyHash.of(KeyHash.of(seed, 0, key), 0, value);
        }
    }

    /** The number of records at each end of a bucket that {@link #agreesAtEnds} tries. */
    private static final int SAMPLE = 100;

    /** A description of each index that is wrong, by its name. */
    final Map<String, String> problems = new LinkedHashMap<>();

    /** A warning about the first record that cannot be decoded and so needs no entries, or null. */
    @Nullable String omitted;

    /**
     * Samples the first and last records that an index covers, and returns whether their index
     * entries exist. This detects code changes that leave the schema unchanged: in a custom codec,
     * or in a record constructor that alters its arguments.
     */
    static boolean agreesAtEnds(StoredBucket bucket, ActiveIndex active) {
        Range ends = Range.to(active.row().next()).limit(SAMPLE);
        try (Snapshot snapshot = bucket.host().db().snapshot()) {
            for (Range range : List.of(ends, ends.reversed())) {
                try (Cursor records = snapshot.scan(bucket.records(), range)) {
                    while (records.next()) {
                        if (!agrees(
                                active,
                                records.key(),
                                records.value(),
                                snapshot.reader(bucket.storedEntries()))) {
                            return false;
                        }
                    }
                }
            }
        }
        return true;
    }

    private static boolean agrees(
            ActiveIndex active, byte[] key, byte[] stored, BucketReader entries) {
        IndexDeclaration declared = active.declared();
        var value = new RecordValue(key, stored);
        if (value.problem(List.of(active)) != null
                || (!declared.hasFunction() && declared.codecs().isUnaltered(key, stored))) {
            return true;
        }
        return value.termsOfRecord(declared).stream()
                .map(term -> entries.get(declared.entryKey(active.prefix(), term, key)))
                .allMatch(found -> Arrays.equals(found, declared.entryValue(key)));
    }

    /** Compares the indexes with the records in a snapshot, and fills {@link #problems}. */
    IndexCheck(StoredBucket bucket, Snapshot snapshot, List<ActiveIndex> all) {
        if (all.isEmpty()) {
            return;
        }
        Bucket entries = bucket.storedEntries();
        var cursors = new ArrayList<Cursor>();
        try (Cursor records = snapshot.scan(bucket.records(), Range.all())) {
            for (ActiveIndex active : all) {
                cursors.add(snapshot.scan(entries, Range.prefix(active.prefix())));
            }
            // Each cursor judges expiry by the time when it was opened. Skip all entries that have
            // expired by now, so that the cursors agree.
            Instant now = bucket.host().now();
            List<Sum> required = required(records, all, now);
            for (int i = 0; i < all.size(); i++) {
                Sum stored = stored(cursors.get(i), now);
                Sum wanted = required.get(i);
                if (stored.entries != wanted.entries || stored.hashes != wanted.hashes) {
                    problems.put(
                            all.get(i).name(),
                            String.format(
                                    Locale.ROOT,
                                    "%s does not match the records: its %,d entries differ from the %,d entries that the records require",
                                    all.get(i).declared(),
                                    stored.entries,
                                    wanted.entries));
                }
            }
        } finally {
            cursors.forEach(Cursor::close);
        }
    }

    private List<Sum> required(Cursor records, List<ActiveIndex> all, Instant now) {
        List<Sum> sums = all.stream().map(ignored -> new Sum()).toList();
        while (next(records, now)) {
            byte[] key = records.key();
            var value = new RecordValue(key, records.value());
            String problem = value.problem(all);
            omitted = omitted == null ? problem : omitted;
            for (int i = 0; problem == null && i < all.size(); i++) {
                IndexDeclaration declared = all.get(i).declared();
                for (byte[] term : value.termsOfRecord(declared)) {
                    byte[] entryKey = declared.entryKey(all.get(i).prefix(), term, key);
                    sums.get(i).add(entryKey, declared.entryValue(key), records.expiry());
                }
            }
        }
        return sums;
    }

    private static Sum stored(Cursor entries, Instant now) {
        var sum = new Sum();
        while (next(entries, now)) {
            sum.add(entries.key(), entries.value(), entries.expiry());
        }
        return sum;
    }

    private static boolean next(Cursor cursor, Instant now) {
        while (cursor.next()) {
            Instant expiry = cursor.expiry();
            if (expiry == null || expiry.isAfter(now)) {
                return true;
            }
        }
        return false;
    }
}
