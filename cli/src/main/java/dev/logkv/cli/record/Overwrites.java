package dev.logkv.cli.record;

import dev.logkv.Bucket;
import dev.logkv.Change;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries that the puts of an input file overwrite. A put needs the old entry to keep the
 * record components that the input omits, and the old expiry.
 *
 * <p>The old entry may come from an earlier input line whose batch is not in the store yet. This
 * class therefore tracks the uncommitted batch, and the caller must report each operation and each
 * commit. Not thread-safe.
 */
public final class Overwrites {

    private final @Nullable LogKV db;
    private final boolean keepsExpiry;
    private final Map<String, Target> targets = new HashMap<>();

    private boolean ignoresEarlierLines;

    /**
     * Creates a tracker with an empty batch.
     *
     * @param db the store, or null if it does not exist
     * @param keepsExpiry whether even a complete value without an expiry inherits the overwritten
     *     entry's expiry
     */
    public Overwrites(@Nullable LogKV db, boolean keepsExpiry) {
        this.db = db;
        this.keepsExpiry = keepsExpiry;
    }

    /** Returns the tracked state of a bucket. The bucket need not exist yet. */
    public Target in(String bucket) {
        return targets.computeIfAbsent(bucket, Target::new);
    }

    /**
     * Stops tracking puts, so that each put sees only the entry in the store, not earlier input
     * lines. A bulk load needs this, because it cannot read its own writes.
     */
    public void ignoreEarlierLines() {
        ignoresEarlierLines = true;
    }

    /** Ends the batch, after the caller has written it. */
    public void committed() {
        for (Target target : targets.values()) {
            target.pending.clear();
            target.deletedRanges.clear();
        }
    }

    /** A bucket as it will be after the operations reported so far. */
    public final class Target {

        private final String name;
        private final boolean hasRecords;

        /**
         * The entries that the current batch has written or looked up, and that a later put may
         * need. A null value marks a deleted or absent key.
         */
        private final TreeMap<byte[], @Nullable Entry> pending =
                new TreeMap<>(Arrays::compareUnsigned);

        /**
         * The key ranges that the current batch deletes. Each boundary key maps to whether the keys
         * from that boundary up to the next boundary are deleted.
         */
        private final TreeMap<byte[], Boolean> deletedRanges =
                new TreeMap<>(Arrays::compareUnsigned);

        /**
         * Whether any entry may have an expiry. It is false if the bucket started empty and no put
         * has set an expiry, so that an import into a new bucket skips the expiry lookups.
         */
        private boolean mayExpire;

        private Target(String name) {
            this.name = name;
            hasRecords = new BucketText(db, name, "").hasRecords();
            Bucket bucket = db == null ? null : db.findBucket(name);
            try (var cursor = bucket == null ? null : bucket.scan(Range.all())) {
                mayExpire = cursor != null && cursor.next();
            } catch (LogKVException.Corruption e) {
                mayExpire = true;
            }
        }

        /** Returns the value that a put of a key would overwrite, or null if the key is absent. */
        public byte @Nullable [] value(byte[] key) {
            Bucket bucket = bucketUnlessChanged(key);
            if (bucket != null) {
                // Cache the entry, so that put() still finds the expiry time even if the entry
                // expires before put() is called.
                pending.put(key, bucket.entry(key));
            }
            Entry entry = pending.get(key);
            return entry == null ? null : entry.value();
        }

        /**
         * Records a put, and returns the expiry to store it with.
         *
         * @param isUpdate whether the input has only some components of the record
         */
        public @Nullable Instant put(
                byte[] key, byte[] value, @Nullable Instant given, boolean isUpdate) {
            Instant next =
                    given == null && mayExpire && (keepsExpiry || isUpdate) ? expiry(key) : given;
            mayExpire |= next != null;
            if (!ignoresEarlierLines && (hasRecords || (keepsExpiry && next != null))) {
                pending.put(key, new Entry(key, value, next));
            }
            return next;
        }

        /** Records an operation of the batch, and returns the operation to store. */
        public Change add(Change change, Predicate<byte[]> isUpdate) {
            switch (change) {
                case Change.Put put -> {
                    Instant expiry =
                            put(put.key(), put.value(), put.expiry(), isUpdate.test(put.key()));
                    return new Change.Put(name, put.key(), put.value(), expiry);
                }
                case Change.Delete delete -> pending.put(delete.key(), null);
                case Change.DeleteRange delete -> deleteRange(delete.range());
                // Nothing to track: a drop is the only operation in its batch.
                case Change.DropBucket _ -> {}
            }
            return change;
        }

        private void deleteRange(Range range) {
            byte[] from = Objects.requireNonNullElse(range.from(), new byte[0]);
            byte[] to = range.to();
            if (!range.contains(from)) {
                return;
            }
            if (to != null) {
                deletedRanges.put(to, isInDeletedRange(to));
            }
            (to == null ? pending.tailMap(from) : pending.subMap(from, to)).clear();
            (to == null ? deletedRanges.tailMap(from) : deletedRanges.subMap(from, to)).clear();
            deletedRanges.put(from, true);
        }

        private boolean isInDeletedRange(byte[] key) {
            Map.Entry<byte[], Boolean> bound = deletedRanges.floorEntry(key);
            return bound != null && bound.getValue();
        }

        private @Nullable Instant expiry(byte[] key) {
            Bucket bucket = bucketUnlessChanged(key);
            if (bucket != null) {
                return Expiries.of(bucket, key);
            }
            Entry entry = pending.get(key);
            return entry == null ? null : entry.expiry();
        }

        /**
         * Returns the bucket to read a key from. Returns null if the bucket does not exist, or if
         * the key's state is already known from the current batch.
         */
        private @Nullable Bucket bucketUnlessChanged(byte[] key) {
            if (db == null || pending.containsKey(key) || isInDeletedRange(key)) {
                return null;
            }
            return db.findBucket(name);
        }
    }
}
