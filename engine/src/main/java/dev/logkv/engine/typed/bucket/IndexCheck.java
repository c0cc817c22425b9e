package dev.logkv.engine.typed.bucket;

import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.engine.base.encoding.KeyHash;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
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

    /** The number of records and entries at each end that {@link #agreesAtEnds} tries. */
    private static final int SAMPLE = 32;

    /** A description of each index that is wrong, by its name. */
    final Map<String, String> problems = new LinkedHashMap<>();

    /** A warning about the first record that cannot be decoded and so needs no entries, or null. */
    @Nullable String omitted;

    /**
     * Samples both ends of the records that an index covers, and of its entries, and returns
     * whether they agree. This detects code changes that leave the schema unchanged: in the index
     * function, a custom codec, or a record's constructor.
     */
    static boolean agreesAtEnds(StoredBucket bucket, ActiveIndex active) {
        try (Snapshot snapshot = bucket.host().db().snapshot()) {
            BucketReader records = snapshot.reader(bucket.records());
            BucketReader entries = snapshot.reader(bucket.storedEntries());
            return allAtEnds(
                            records,
                            Range.to(active.row().next()),
                            record -> hasEntries(active, record, entries))
                    && allAtEnds(
                            entries,
                            Range.prefix(active.prefix()),
                            entry -> hasRecord(active, entry, records));
        }
    }

    private static boolean allAtEnds(
            BucketReader reader, Range range, Predicate<Cursor> condition) {
        for (Range end : List.of(range, range.reversed())) {
            try (Cursor cursor = reader.scan(end.limit(SAMPLE))) {
                while (cursor.next()) {
                    if (!condition.test(cursor)) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private static boolean hasEntries(ActiveIndex active, Cursor record, BucketReader entries) {
        IndexDeclaration declared = active.declared();
        byte[] key = record.key();
        var value = new RecordValue(key, record.value());
        if (value.problem(List.of(active)) != null) {
            return true;
        }
        for (byte[] term : value.termsOfRecord(declared)) {
            if (!Arrays.equals(
                    entries.get(declared.entryKey(active.prefix(), term, key)),
                    declared.entryValue(key))) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasRecord(ActiveIndex active, Cursor entry, BucketReader records) {
        IndexDeclaration declared = active.declared();
        byte[] entryKey = entry.key();
        byte[] key = declared.recordKey(entryKey, entry.value());
        byte[] stored = records.get(key);
        if (stored == null) {
            return entry.expiry() != null;
        }
        var value = new RecordValue(key, stored);
        if (value.problem(List.of(active)) != null) {
            return true;
        }
        for (byte[] term : value.termsOfRecord(declared)) {
            if (Arrays.equals(declared.entryKey(active.prefix(), term, key), entryKey)) {
                return true;
            }
        }
        return false;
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
