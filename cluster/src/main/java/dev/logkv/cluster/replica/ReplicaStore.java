package dev.logkv.cluster.replica;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.base.UnusableException;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.LogEntry;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.ReplicaReader;
import dev.logkv.server.spi.ReplicaUpkeep;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Splitting.Leftovers;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The store of a replica, to which log entries are applied. Thread-safe.
 *
 * <p>The changes of a round (see docs/reference/glossary.md) and the new {@link Applied} record,
 * which contains the log position, are written as one unsynced batch. A crash may lose the last
 * batches, but never part of a batch, so the store always records exactly where replay must resume.
 * The Raft log serves as the store's write-ahead log, and is purged only up to {@link #synced}.
 *
 * <p>The store's compactions judge expiry by the timestamp of the last synced log entry, not by the
 * node's clock. With a later time, they could drop a key that is still live in the state to which a
 * crash returns the store.
 *
 * <p>The store's log dates each round by the round's own timestamp, so that a backup restores the
 * same state for a point in time from any replica, however late that replica applied the round.
 */
public final class ReplicaStore implements AutoCloseable {
    // The keys of the replica's metadata in the state bucket. They are stored: never change them.
    private static final byte[] APPLIED_KEY = key("applied");
    private static final byte[] CONFIGURATION_KEY = key("configuration");
    private static final byte[] PLACEMENT_KEY = key("placement");
    private static final byte[] SPLIT_KEY = key("split");
    private static final byte[] LEFTOVERS_KEY = key(Leftovers.KEY);

    /** The maximum number of sequence numbers that the store uses to create one bucket. */
    private static final int CREATION_SEQUENCES = 4;

    private static final int REWIND_BATCH_KEYS = 256;

    /**
     * How long a write may stall while it waits for compaction. This is much longer than a client
     * would wait, because a failure to apply an entry stops the node.
     */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(10);

    /**
     * A lock that lets only one shard at a time reassemble and apply a round that was split into
     * fragments. The heap has room for one such round, not for one per shard.
     */
    private static final Object LARGE_ROUND = new Object();

    /**
     * The clocks that the store reads.
     *
     * @param expiryMillis the timestamp of the last entry that is applied and durable
     * @param logMillis the timestamp of the last entry that has changed data since the store was
     *     opened, or 0. The replica's own records have no time, and so repeat the log's last
     *     timestamp
     */
    private record StoreClocks(AtomicLong expiryMillis, AtomicLong logMillis) {}

    private final LogKV store;
    private final Bucket state;
    private final Fragments fragments;
    private final UUID opening = UUID.randomUUID();

    private final StoreClocks clocks;

    private volatile Applied applied;
    private volatile Applied synced;
    private Applied written;
    private volatile Leftovers leftovers;
    private volatile Replica.@Nullable Observer observer;
    private final ReplicaUpkeep upkeep = new ReplicaUpkeep();

    /**
     * The store's sequence number just before the latest write, which may still be in progress; -1
     * if that write failed or there was none.
     */
    private volatile long writeSequence = -1;

    private ReplicaStore(LogKV store, StoreClocks clocks, Applied applied) {
        this.store = store;
        this.clocks = clocks;
        this.state = store.bucket(Replica.STATE_BUCKET);
        this.fragments = new Fragments(state);
        this.applied = applied;
        this.written = applied;
        leftovers = Leftovers.decode(state.get(LEFTOVERS_KEY));
        store.sync();
        this.synced = applied;
        clocks.expiryMillis.set(applied.millis());
    }

    /**
     * Opens the store of a shard.
     *
     * @throws UnusableException if it must be replaced by a snapshot
     */
    public static ReplicaStore open(Path directory, ShardId shard, Options.Builder options)
            throws UnusableException {
        return openIf(directory, applied -> applied.shard().equals(shard), options);
    }

    /**
     * Opens a store like {@link #open}, but accepts any store whose applied state matches the
     * predicate.
     */
    public static ReplicaStore openIf(
            Path directory, Predicate<Applied> belongs, Options.Builder options)
            throws UnusableException {
        if (!Files.isDirectory(directory)) {
            throw new UnusableException("the store is missing");
        }
        var clocks = new StoreClocks(new AtomicLong(), new AtomicLong());
        LogKV store = null;
        try {
            store = open(directory, options, clocks);
            Applied.Stored stored = stored(store);
            if (stored == null || !belongs.test(stored.applied())) {
                throw new UnusableException(
                        "the store does not belong to this shard of this cluster");
            }
            if (ReplicaUpkeep.sequence(store) > stored.sequenceMax()) {
                throw new UnusableException("the store was written by another program");
            }
            // Read the configuration and the placement to detect corruption now, rather than later
            // while a log entry is being applied.
            read(store, CONFIGURATION_KEY);
            read(store, PLACEMENT_KEY);
            var opened = new ReplicaStore(store, clocks, stored.applied());
            store = null;
            return opened;
        } catch (LogKVException.Corruption e) {
            throw new UnusableException("the store is corrupt: " + e.getMessage());
        } finally {
            if (store != null) {
                store.close();
            }
        }
    }

    /**
     * Initializes a store as the first state of a new shard. Creates the store if it is missing.
     *
     * @param placement the cluster's placement, which is stored only in shard 0
     */
    public static void found(
            Path directory,
            ShardId shard,
            Options.Builder options,
            Consumer<LogKV> preparer,
            Placement placement) {
        var clocks = new StoreClocks(new AtomicLong(), new AtomicLong());
        try (LogKV store = open(directory, options, clocks)) {
            Applied.Stored former = stored(store);
            long millis = former == null ? 0 : former.applied().millis();
            preparer.accept(store);
            var first = new Applied(shard, placement.extent(shard.index()), 0, -1, -1, millis);
            new ReplicaStore(store, clocks, former == null ? first : former.applied())
                    .begin(first, null, placement, null);
        }
    }

    /**
     * Resets the replica's metadata, atomically and durably, so that the store's data becomes the
     * initial state of a new Raft group.
     *
     * @param voters the group's first configuration entry, or null if its log starts with that
     *     entry
     * @param placement the cluster's placement, which is stored only in shard 0
     * @param split the split entry that created the shard, if this store has yet to apply it;
     *     otherwise null
     */
    synchronized void begin(
            Applied first,
            @Nullable LogEntry voters,
            Placement placement,
            Entry.@Nullable Split split) {
        Leftovers left =
                split != null
                        ? Leftovers.DATA
                        : first.slots().equals(applied.slots())
                                ? leftovers
                                : Leftovers.COUNTED_DATA;
        change(
                first,
                split == null ? List.of() : split.changes(),
                batch -> {
                    batch.deleteRange(state, Range.all());
                    if (left != Leftovers.NONE) {
                        batch.put(state, LEFTOVERS_KEY, left.encode());
                    }
                    if (voters != null) {
                        batch.put(state, CONFIGURATION_KEY, voters.at(first.position()).encode());
                    }
                    if (first.shard().index() == 0) {
                        batch.put(state, PLACEMENT_KEY, placement.encode());
                    }
                });
        store.sync();
        synced = first;
        leftovers = left;
    }

    /**
     * Returns the {@link Applied} record of the given store, or null if the store was never a
     * replica.
     */
    public static Applied.@Nullable Stored stored(LogKV store) {
        byte[] bytes = read(store, APPLIED_KEY);
        return bytes == null ? null : Applied.Stored.decode(bytes);
    }

    /** Implements {@link ReplicaReader#shard}. */
    public static ReplicaReader.Shard describe(LogKV store) {
        Applied.Stored stored = stored(store);
        if (stored == null) {
            return new ReplicaReader.Shard(new UUID(0, 0), 0, SlotRange.ALL, null);
        }
        byte[] split = read(store, SPLIT_KEY);
        return new ReplicaReader.Shard(
                stored.applied().shard().cluster(),
                stored.applied().shard().index(),
                stored.applied().slots(),
                split == null
                        ? null
                        : Instant.ofEpochMilli(
                                new Decoder(split, "the time of a split").getLong()));
    }

    /**
     * Returns the cluster's {@link Placement} as saved in the given store, or null if the store was
     * never a replica of shard 0.
     */
    public static @Nullable Placement placement(LogKV store) {
        byte[] bytes = read(store, PLACEMENT_KEY);
        return bytes == null ? null : Placement.decode(bytes);
    }

    public LogKV store() {
        return store;
    }

    /** Implements {@link Replica#observe}, without waiting for a write in progress. */
    void observe(Replica.Observer newObserver) {
        observer = newObserver;
        newObserver.beforeApply(writeSequence, List.of());
    }

    /**
     * Returns a random id that changes each time the store is opened. While the id stays the same,
     * the store never reuses a file name.
     */
    UUID opening() {
        return opening;
    }

    /** Returns the applied state. All of its changes are visible in the store. */
    public Applied applied() {
        return applied;
    }

    /** Returns the state that survives a power loss. This is the Raft snapshot. */
    public Applied synced() {
        return synced;
    }

    /** Returns the last applied configuration entry, or null before the first. */
    @Nullable LogEntry configuration() {
        byte[] bytes = state.get(CONFIGURATION_KEY);
        return bytes == null ? null : LogEntry.decode(bytes);
    }

    Leftovers leftovers() {
        return leftovers;
    }

    /** Applies the next entry of the log. Returns false if it was skipped. */
    public synchronized boolean apply(LogEntry logged, Clones clones) {
        if (logged.index() != applied.index() + 1) {
            throw new IllegalStateException(
                    "entry " + logged.index() + " cannot follow entry " + applied.index());
        }
        if (logged.isConfiguration()) {
            // Save the configuration in the store, because a replica that starts from a snapshot of
            // the store does not receive the earlier log entries.
            write(
                    applied.after(logged),
                    batch -> batch.put(state, CONFIGURATION_KEY, logged.encode()));
            return true;
        }
        ByteBuffer data = logged.data();
        Entry entry = data == null ? new Entry.Barrier() : Entry.decode(data);
        switch (entry) {
            case Entry.Round round when applied.matches(round.basis(), logged.term()) -> {
                return applyRound(logged, round);
            }
            case Entry.Fragment fragment when applied.matches(fragment.basis(), logged.term()) -> {
                if (fragment.isLast()) {
                    synchronized (LARGE_ROUND) {
                        return applyRound(logged, fragments.assemble(fragment));
                    }
                }
                write(
                        applied.accepting(logged, applied.millis()),
                        batch -> fragments.add(batch, fragment));
            }
            case Entry.Split split
                    when applied.matches(split.round().basis(), logged.term())
                            && !Objects.requireNonNull(configuration()).isJoint() -> {
                clones.create(
                        new Clones.Name(split.firstSlot(), applied.shard().generation()),
                        store,
                        logged);
                leftovers = Leftovers.DATA;
                clocks.logMillis.set(split.round().millis());
                var kept = new SlotRange(applied.slots().first(), split.firstSlot() - 1);
                change(
                        applied.accepting(logged, split.round().millis()).with(kept),
                        split.round().changes(),
                        batch -> {
                            batch.put(state, LEFTOVERS_KEY, Leftovers.DATA.encode());
                            batch.put(
                                    state,
                                    SPLIT_KEY,
                                    new Encoder().putLong(split.round().millis()).toBytes());
                        });
            }
            case Entry.Rewind rewind when applied.matches(rewind.basis(), logged.term()) ->
                    rewind(applied.accepting(logged, rewind.millis()));
            case Entry.Place(Placement next) when follows(next) ->
                    write(
                            applied.after(logged),
                            batch -> batch.put(state, PLACEMENT_KEY, next.encode()));
            case Entry.Barrier _ -> applied = applied.after(logged);
            default -> {
                return skip(logged);
            }
        }
        return true;
    }

    /**
     * Makes the applied state durable. Other threads can keep applying entries during the fsync.
     */
    public void sync() {
        Applied target;
        synchronized (this) {
            target = applied;
            if (target.equals(synced)) {
                return;
            }
            if (!target.equals(written)) {
                write(target, _ -> {});
            }
        }
        store.sync();
        synchronized (this) {
            if (target.index() > synced.index()) {
                synced = target;
                clocks.expiryMillis.set(Math.min(target.millis(), applied.millis()));
            }
        }
    }

    ReplicaUpkeep upkeep() {
        return upkeep;
    }

    /** Hashes all live entries outside the cluster's own bucket. */
    public Cluster.Digest digest() {
        Applied at;
        Snapshot snapshot;
        synchronized (this) {
            at = applied;
            snapshot = store.snapshot();
        }
        try (snapshot) {
            return new Cluster.Digest(
                    at.shard().index(),
                    at.accepted(),
                    StoreDigest.of(snapshot, dataBuckets(), at.millis()));
        }
    }

    @Override
    public void close() {
        store.close();
    }

    private boolean applyRound(LogEntry logged, Entry.Round round) {
        Applied next = applied.accepting(logged, round.millis());
        if (round.changes().isEmpty()) {
            // Advance only in memory, until the next write stores the position. Replaying an empty
            // round after a crash is harmless.
            applied = next;
            return true;
        }
        clocks.logMillis.set(round.millis());
        try {
            change(next, round.changes(), _ -> {});
            if (leftovers != Leftovers.NONE) {
                leftovers = Leftovers.decode(state.get(LEFTOVERS_KEY));
            }
            return true;
        } catch (IllegalArgumentException e) {
            // Skip the invalid batch. Every replica's store rejects it in the same way, so throwing
            // would stop all replicas.
            Problems.LOG.log(Level.ERROR, applied.shard() + ": skipped entry " + logged.index(), e);
            return skip(logged);
        }
    }

    private boolean skip(LogEntry logged) {
        applied = applied.after(logged);
        return false;
    }

    private boolean follows(Placement next) {
        Placement current = placement(store);
        return current != null && next.version() == current.version() + 1;
    }

    private void change(Applied next, List<Effects.Changes> changes, Consumer<Batch> more) {
        var buckets = new ArrayList<Bucket>();
        for (Effects.Changes each : changes) {
            Bucket bucket = store.findBucket(each.bucket());
            if (bucket == null) {
                write(applied, CREATION_SEQUENCES, List.of(), _ -> {});
                bucket = store.bucket(each.bucket());
            }
            buckets.add(bucket);
        }
        write(
                next,
                0,
                changes,
                batch -> {
                    for (int i = 0; i < buckets.size(); i++) {
                        changes.get(i).addTo(batch, buckets.get(i));
                    }
                    fragments.clear(batch);
                    more.accept(batch);
                });
    }

    /**
     * Sets the shard's time back, after deleting the keys that have expired by the old time. Those
     * keys would otherwise reappear, but only on replicas whose compactions have not dropped them
     * yet.
     */
    private void rewind(Applied next) {
        clocks.expiryMillis.accumulateAndGet(next.millis(), Math::min);
        clocks.logMillis.set(next.millis());
        for (Bucket bucket : dataBuckets().values()) {
            try (Cursor cursor = bucket.scan(Range.all())) {
                var keys = new ArrayList<byte[]>();
                for (boolean more = true; more; ) {
                    more = cursor.next();
                    if (more && StoreDigest.hasExpired(cursor, applied.millis())) {
                        keys.add(cursor.key());
                    }
                    if (keys.size() >= (more ? REWIND_BATCH_KEYS : 1)) {
                        write(applied, batch -> keys.forEach(key -> batch.delete(bucket, key)));
                        keys.clear();
                    }
                }
            }
        }
        write(next, _ -> {});
    }

    private NavigableMap<String, Bucket> dataBuckets() {
        var buckets = new TreeMap<String, Bucket>(Map.of("", store));
        store.bucketNames().forEach(name -> buckets.put(name, store.bucket(name)));
        buckets.remove(Replica.STATE_BUCKET);
        return buckets;
    }

    private void write(Applied next, Consumer<Batch> changes) {
        write(next, 0, List.of(), changes);
    }

    /**
     * Writes changes and the new applied record as one unsynced batch. The batch may use the disk
     * space reserved for deletions, because a committed entry cannot be refused.
     *
     * @param spareSequences how many sequence numbers the store may use after this batch without
     *     {@link #openIf} taking them for another program's writes
     * @param reported the changes that are passed to the observer
     */
    private void write(
            Applied next,
            int spareSequences,
            List<Effects.Changes> reported,
            Consumer<Batch> changes) {
        long sequence = ReplicaUpkeep.sequence(store);
        writeSequence = sequence;
        Replica.Observer current = observer;
        if (current != null) {
            current.beforeApply(sequence, reported);
        }
        LongSupplier write =
                () -> {
                    var count = new AtomicLong();
                    store.write(
                            batch -> {
                                changes.accept(batch.useDeletionReserve());
                                count.set(batch.count() + 1L);
                                long sequenceMax = sequence + count.get() + spareSequences;
                                batch.put(
                                        state,
                                        APPLIED_KEY,
                                        new Applied.Stored(next, sequenceMax).encode());
                            },
                            Durability.BUFFERED);
                    return count.get();
                };
        try {
            if (Entry.Round.isUpkeep(reported)) {
                upkeep.write(store, write);
            } else {
                var _ = write.getAsLong();
            }
        } catch (RuntimeException | Error e) {
            writeSequence = -1;
            current = observer;
            if (current != null) {
                current.applyFailed();
            }
            throw e;
        }
        written = next;
        applied = next;
    }

    private static LogKV open(Path directory, Options.Builder options, StoreClocks clocks) {
        return LogKV.open(
                directory,
                options.expiryClock(() -> Instant.ofEpochMilli(clocks.expiryMillis.get()))
                        .logClock(() -> Instant.ofEpochMilli(clocks.logMillis.get()))
                        .stallTimeout(STALL_TIMEOUT)
                        .build());
    }

    private static byte @Nullable [] read(LogKV store, byte[] key) {
        Bucket bucket = store.findBucket(Replica.STATE_BUCKET);
        return bucket == null ? null : bucket.get(key);
    }

    private static byte[] key(String name) {
        return name.getBytes(StandardCharsets.US_ASCII);
    }
}
