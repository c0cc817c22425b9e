package dev.logkv.testkit.model;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The reference model of a store: in-memory sorted maps with every version of every key. It assigns
 * {@linkplain dev.logkv.Stats#sequence sequence numbers} as the store does, so a store's sequence
 * number identifies the model state that it must match, even after a crash lost the latest writes.
 *
 * <p>Buckets are identified by the ids that {@link #create} returns; the default bucket is {@link
 * #DEFAULT}. Not thread-safe.
 */
public final class ModelStore {

    /** Id of the default bucket. */
    public static final int DEFAULT = 0;

    /** The expiry time of an entry that never expires. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final long NOT_DROPPED = Long.MAX_VALUE;

    /**
     * Creating a bucket takes two sequence numbers: for its catalog entry and for the next bucket
     * id.
     */
    private static final int OPERATIONS_OF_CREATION = 2;

    /** Dropping a bucket takes two sequence numbers: for its catalog entry and for its contents. */
    private static final int OPERATIONS_OF_DROP = 2;

    /** An entry returned by a scan. */
    @SuppressWarnings("ArrayRecordComponent") // callers compare the arrays by content
    public record Entry(byte[] key, byte[] value) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Version(long sequence, byte @Nullable [] value, long expiryMillis) {
        boolean isLiveAt(long nowMillis) {
            return value != null && expiryMillis > nowMillis;
        }
    }

    private static final class ModelBucket {
        final String name;
        final long createdAt;
        long droppedAt = NOT_DROPPED;
        final NavigableMap<byte[], List<Version>> versions = new TreeMap<>(Arrays::compareUnsigned);

        ModelBucket(String name, long createdAt) {
            this.name = name;
            this.createdAt = createdAt;
        }
    }

    private final Map<Integer, ModelBucket> buckets = new HashMap<>();
    private final TreeSet<Long> recordEnds = new TreeSet<>();
    private int nextId = DEFAULT + 1;
    private long sequence;
    private long durableSequence;

    public ModelStore() {
        buckets.put(DEFAULT, new ModelBucket("", 0));
        recordEnds.add(0L);
    }

    /** Creates a bucket as one record and returns its id. */
    public int create(String name) {
        if (find(name) != null) {
            throw new IllegalStateException("bucket '" + name + "' exists");
        }
        sequence += OPERATIONS_OF_CREATION;
        endRecord();
        buckets.put(nextId, new ModelBucket(name, sequence));
        return nextId++;
    }

    /** Drops a bucket as one record. Returns false if it does not exist. */
    public boolean drop(String name) {
        ModelBucket bucket = find(name);
        if (bucket == null) {
            return false;
        }
        sequence += OPERATIONS_OF_DROP;
        bucket.droppedAt = sequence;
        endRecord();
        return true;
    }

    /** Returns whether a bucket had not yet been dropped at a sequence number. */
    public boolean existsAt(int bucket, long atSequence) {
        return of(bucket).droppedAt > atSequence;
    }

    /** Returns whether a bucket exists now. */
    public boolean exists(int bucket) {
        return of(bucket).droppedAt == NOT_DROPPED;
    }

    /** Returns the id of a bucket that exists, or null. */
    public @Nullable Integer idOf(String name) {
        for (Map.Entry<Integer, ModelBucket> entry : buckets.entrySet()) {
            if (entry.getKey() != DEFAULT
                    && entry.getValue().name.equals(name)
                    && exists(entry.getKey())) {
                return entry.getKey();
            }
        }
        return null;
    }

    private @Nullable ModelBucket find(String name) {
        Integer id = idOf(name);
        return id == null ? null : of(id);
    }

    /** Returns the names of the buckets that exist, in the order of their UTF-8 bytes. */
    public List<String> names() {
        return buckets.entrySet().stream()
                .filter(entry -> entry.getKey() != DEFAULT && exists(entry.getKey()))
                .map(entry -> entry.getValue().name)
                .sorted(Comparator.comparing(ModelStore::utf8, Arrays::compareUnsigned))
                .toList();
    }

    private static byte[] utf8(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    /** Adds a put. Call {@link #endRecord} after the last operation of a batch. */
    public void put(int bucket, byte[] key, byte[] value, long expiryMillis) {
        add(bucket, key, value, expiryMillis);
    }

    /** Adds a delete. Call {@link #endRecord} after the last operation of a batch. */
    public void delete(int bucket, byte[] key) {
        add(bucket, key, null, NEVER);
    }

    /**
     * Adds a deletion of a non-empty range. Call {@link #endRecord} after the last operation of a
     * batch.
     */
    public void deleteRange(int bucket, Predicate<byte[]> inRange) {
        sequence++;
        of(bucket)
                .versions
                .forEach((key, versions) -> {
                    if (inRange.test(key)) {
                        versions.add(new Version(sequence, null, NEVER));
                    }
                });
    }

    private void add(int bucket, byte[] key, byte @Nullable [] value, long expiryMillis) {
        sequence++;
        of(bucket)
                .versions
                .computeIfAbsent(key, k -> new ArrayList<>())
                .add(new Version(sequence, value, expiryMillis));
    }

    /** Ends a record, making the operations since the previous one an atomic batch. */
    public void endRecord() {
        recordEnds.add(sequence);
    }

    /**
     * Ends a bulk load: gives the most recent puts one shared sequence number and marks them
     * durable.
     *
     * @param loadedSequence the load's sequence number, which must exceed all others
     * @param puts the number of puts in the load
     */
    public void endLoad(long loadedSequence, int puts) {
        long before = sequence - puts;
        if (loadedSequence <= sequence) {
            throw new AssertionError(
                    "a load has the number " + loadedSequence + ", not above " + sequence);
        }
        for (ModelBucket bucket : buckets.values()) {
            for (List<Version> versions : bucket.versions.values()) {
                versions.replaceAll(version ->
                        version.sequence > before
                                ? new Version(loadedSequence, version.value, version.expiryMillis)
                                : version);
            }
        }
        sequence = loadedSequence;
        endRecord();
        durable();
    }

    /** Marks all operations so far as durable. */
    public void durable() {
        durableSequence = sequence;
    }

    /** Returns the sequence number of the newest operation. */
    public long sequence() {
        return sequence;
    }

    /** Returns the sequence number of the newest durable operation. */
    public long durableSequence() {
        return durableSequence;
    }

    /**
     * Returns the value of a key at a sequence number, or null if it is absent or expired at {@code
     * nowMillis}.
     */
    public byte @Nullable [] get(int bucket, byte[] key, long atSequence, long nowMillis) {
        List<Version> versions = of(bucket).versions.get(key);
        Version version = versions == null ? null : newest(versions, atSequence);
        return version != null && version.isLiveAt(nowMillis) ? version.value : null;
    }

    /**
     * Returns the result of a scan at a sequence number, without entries expired at {@code
     * nowMillis}.
     *
     * @param inRange tests whether a key is within the bounds
     * @param limit the maximum number of entries
     */
    public List<Entry> scan(
            int bucket,
            Predicate<byte[]> inRange,
            boolean reversed,
            long limit,
            long atSequence,
            long nowMillis) {
        NavigableMap<byte[], List<Version>> versions = of(bucket).versions;
        List<Entry> entries = new ArrayList<>();
        for (Map.Entry<byte[], List<Version>> entry :
                (reversed ? versions.descendingMap() : versions).entrySet()) {
            if (entries.size() >= limit) {
                break;
            }
            Version version = newest(entry.getValue(), atSequence);
            if (version != null
                    && version.value != null
                    && version.isLiveAt(nowMillis)
                    && inRange.test(entry.getKey())) {
                entries.add(new Entry(entry.getKey(), version.value));
            }
        }
        return entries;
    }

    private static @Nullable Version newest(List<Version> versions, long atSequence) {
        for (Version version : versions.reversed()) {
            if (version.sequence <= atSequence) {
                return version;
            }
        }
        return null;
    }

    /** Returns the number of live entries in all buckets at the given time. */
    public long count(long nowMillis) {
        return buckets.keySet().stream()
                .filter(this::exists)
                .mapToLong(bucket ->
                        scan(bucket, key -> true, false, Long.MAX_VALUE, sequence, nowMillis)
                                .size())
                .sum();
    }

    /** Returns the number of entries in the store's bucket catalog. */
    public long catalogEntries() {
        boolean everCreated = buckets.size() > 1; // if so, the next bucket id is stored too
        return names().size() + (everCreated ? 1L : 0L);
    }

    /**
     * Returns the latest expiry time of any version that is not after {@code nowMillis}, or {@link
     * Long#MIN_VALUE} if there is none.
     */
    public long lastExpiry(long nowMillis) {
        return buckets.values().stream()
                .flatMap(bucket -> bucket.versions.values().stream())
                .flatMap(List::stream)
                .mapToLong(Version::expiryMillis)
                .filter(expiry -> expiry <= nowMillis)
                .max()
                .orElse(Long.MIN_VALUE);
    }

    /**
     * Discards the operations after a sequence number, as a power loss may.
     *
     * @throws AssertionError if that would lose a durable operation or split a record
     */
    public void rollBackTo(long toSequence) {
        if (toSequence < durableSequence || toSequence > sequence) {
            throw new AssertionError(
                    "recovered up to operation %s; %s were written, and %s durable"
                            .formatted(toSequence, sequence, durableSequence));
        }
        if (!recordEnds.contains(toSequence)) {
            throw new AssertionError("recovered half a batch, up to operation " + toSequence);
        }
        sequence = toSequence;
        durableSequence = toSequence;
        recordEnds.tailSet(toSequence, false).clear();
        buckets.values().removeIf(bucket -> bucket.createdAt > toSequence);
        for (ModelBucket bucket : buckets.values()) {
            if (bucket.droppedAt > toSequence) {
                bucket.droppedAt = NOT_DROPPED;
            }
            for (List<Version> versions : bucket.versions.values()) {
                versions.removeIf(version -> version.sequence > toSequence);
            }
        }
    }

    private ModelBucket of(int bucket) {
        ModelBucket found = buckets.get(bucket);
        if (found == null) {
            throw new IllegalArgumentException("no bucket " + bucket);
        }
        return found;
    }
}
