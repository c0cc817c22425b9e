package dev.logkv.server.keyspace;

import dev.logkv.server.rank.RankView;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Overlay;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a command can see: the databases on an overlay, the time and a random source. It
 * collects the events that commands cause. Commands run in {@linkplain dev.logkv.server.lane.Lane
 * rounds}, whose writes stay in the {@link Overlay} until they are committed as one batch. Not
 * thread-safe.
 *
 * <p>This class has what lasts as long as the store. What lasts for a round is in a {@link
 * RoundState}, and what lasts for one run of a command is in a {@link CommandTrace}.
 *
 * <p>A database's keys are stored under a <i>partition</i> number, so that {@code SWAPDB} only has
 * to exchange two numbers.
 */
public final class Keyspace {
    public static final int DATABASES = 16;

    /**
     * The width of a scan cursor, chosen so that clients can store it exactly in a double. Part of
     * the disk format: never change.
     */
    public static final int CURSOR_BITS = 53;

    private static final byte[] PARTITIONS_KEY = Text.bytes("partitions");
    private static final byte[] LAST_ID_KEY = Text.bytes("last-id");

    /** The estimated heap overhead of an event. */
    private static final int EVENT_BYTES = 48;

    private final Overlay overlay;
    private final int shards;
    private final List<Database> databases = new ArrayList<>();
    private final Indexes indexes = new Indexes(this);
    private RoundState round = RoundState.STANDALONE;
    private CommandTrace trace = new CommandTrace(ThreadLocalRandom.current().nextLong());
    private @Nullable SipHash hash;
    private long now;
    private long earliestDeadline = Long.MAX_VALUE;

    /** The slots whose keys a {@link Census} is counting, or null if no census is in progress. */
    private @Nullable SlotRange counted;

    /**
     * The cached partition of each database, or null. The cache is bypassed while a {@code SWAPDB}
     * is uncommitted, because the swap may be rolled back.
     */
    private byte @Nullable [] partitions;

    private boolean swapPending;
    private Predicate<KeyEvent> isObserved = _ -> true;
    private long keyBalance;
    private boolean keepsExpired;
    private @Nullable Recency recency;

    /**
     * Creates the keyspace of a store that has the layout marker, or is about to get it.
     *
     * @param shards the number of the cluster's shards, or 0 for a standalone server
     */
    public Keyspace(Overlay overlay, int shards) {
        this.shards = shards;
        this.overlay = overlay;
        for (int index = 0; index < DATABASES; index++) {
            databases.add(new Database(this, index));
        }
    }

    /** Starts a round at a time, in epoch milliseconds. */
    public void beginRound(long time, RoundState state) {
        now = time;
        round = state;
        partitions = swapPending ? null : partitions;
        swapPending = false;
        indexes.beginRound();
    }

    public RoundState round() {
        return round;
    }

    /**
     * Directs the running command's events and lookups to a trace, and returns the previous one.
     */
    public CommandTrace switchTo(CommandTrace next) {
        CommandTrace previous = trace;
        trace = next;
        return previous;
    }

    /**
     * Discards the cached partitions and indexes, because another writer may have changed the
     * store.
     */
    public void forgetStored() {
        partitions = null;
        indexes.forgetStored();
    }

    /** Advances the time between two requests. A transaction or a script sees only one time. */
    public void setNow(long time) {
        now = time;
    }

    public long now() {
        return now;
    }

    /** Returns whether something with this deadline has expired. */
    public boolean hasPassed(long deadline) {
        return overlay.noteExpiry(deadline < now);
    }

    /**
     * Returns the earliest deadline that was stored or noted since {@link #forgetDeadlines}, or
     * {@link Long#MAX_VALUE}. Its key may have been changed or deleted since.
     */
    public long earliestDeadline() {
        return earliestDeadline;
    }

    public void noteDeadline(long deadline) {
        earliestDeadline = Math.min(earliestDeadline, deadline);
    }

    public void forgetDeadlines() {
        earliestDeadline = Long.MAX_VALUE;
    }

    /**
     * Returns the hash slots that this keyspace owns. After a shard split, the store also has keys
     * of other slots; see {@link ForeignData}.
     */
    public SlotRange slots() {
        return round.slots();
    }

    public RandomGenerator random() {
        return trace.random();
    }

    /**
     * Returns a factory that creates keyspaces on other overlays of the same store, with this
     * keyspace's current time and round. Any thread may call the factory.
     *
     * @param ranks replaces the round's rank trees, which only this keyspace may use
     */
    public Function<Overlay, Keyspace> fork(RankView ranks) {
        SipHash knownHash = hash;
        byte[] knownPartitions = swapPending ? null : partitions;
        long time = now;
        RoundState state = round.with(ranks);
        Consumer<Indexes> sharing = indexes.sharing();
        return other -> {
            var fork = new Keyspace(other, shards);
            fork.hash = knownHash;
            sharing.accept(fork.indexes);
            fork.partitions = knownPartitions;
            fork.beginRound(time, state);
            return fork;
        };
    }

    public Indexes indexes() {
        return indexes;
    }

    public Overlay overlay() {
        return overlay;
    }

    public boolean isClustered() {
        return shards > 0;
    }

    /** Returns whether other shards have some of the keys. */
    public boolean isPartial() {
        return shards > 1 || slots().count() < Topology.SLOTS;
    }

    /** Returns the number of databases that can have keys. */
    public int databaseCount() {
        return isPartial() ? 1 : DATABASES;
    }

    /** Returns whether commands may name a database other than 0. */
    public boolean allowsAllDatabases() {
        return round.allowsAllDatabases() && !isPartial();
    }

    /**
     * Returns how many databases the clients of a cluster may use. More than one requires a single
     * shard.
     */
    public static int databasesOf(Topology topology) {
        return topology.shards().size() == 1 ? DATABASES : 1;
    }

    public RankView ranks() {
        return round.ranks();
    }

    /**
     * Marks the store as using version 2 of the {@link Layout}, so that releases that know only
     * version 1 refuse to open it. Call this before writing data that version 1 cannot represent.
     */
    public void raiseLayout() {
        Layout.raise(overlay, Layout.SECOND_VERSION);
    }

    /**
     * Marks the store as using a version of the {@link Layout} that a cluster allows only on
     * request. Call this before writing data that needs it.
     *
     * @throws Postponed if the cluster's format must be raised first
     */
    public void raiseLayout(int version) {
        if (!allowsLayout(version)) {
            throw Postponed.forFormat(version);
        }
        Layout.raise(overlay, version);
    }

    /** Returns whether {@link #raiseLayout(int)} would succeed at once. */
    public boolean allowsLayout(int version) {
        return round.layoutMax() >= version;
    }

    /** Returns whether a bucket is reserved for the server or the cluster. */
    public boolean isReserved(String bucket) {
        return Layout.isReserved(bucket) || (isClustered() && bucket.equals(Replica.STATE_BUCKET));
    }

    public Database database(int index) {
        return databases.get(index);
    }

    /**
     * Returns the store's keyed hash of a name. The hash has {@link #CURSOR_BITS} bits, so it can
     * serve as a scan cursor.
     */
    public long hash(byte[] name) {
        if (hash == null) {
            hash = Layout.hash(overlay);
        }
        return hash.hash(name) >>> (Long.SIZE - CURSOR_BITS);
    }

    /** Exchanges the contents of two databases. */
    public void swap(int first, int second) {
        byte[] swapped = readPartitions().clone();
        swapped[first] = partition(second);
        swapped[second] = partition(first);
        overlay.bucket(Layout.STATE).put(PARTITIONS_KEY, swapped);
        swapPending = true;
        Census.invalidate(this);
        events().add(new KeyEvent.Replaced(first));
        events().add(new KeyEvent.Replaced(second));
    }

    /** Returns the running command's events so far, in order. */
    public List<KeyEvent> events() {
        return trace.events();
    }

    /** Sets the filter that selects the key events to collect. It may run off the event loop. */
    public void keepEventsIf(Predicate<KeyEvent> test) {
        isObserved = test;
    }

    /**
     * Collects an event if it passes the filter. Inside a transaction or script, the event counts
     * against the memory budget, because any number of events can accumulate until the end.
     */
    void report(KeyEvent event, byte[] name) {
        if (isObserved.test(event)) {
            if (overlay.isNested()) {
                overlay.budget().retainEvent((long) EVENT_BYTES + name.length);
            }
            events().add(event);
        }
    }

    /**
     * Returns a count that rises with each key that is created, and falls with each deleted one.
     */
    public long keyBalance() {
        return keyBalance;
    }

    /**
     * Sets whether lookups hide expired keys instead of deleting them. No command may write while
     * this is set.
     */
    public void setKeepsExpired(boolean keeps) {
        keepsExpired = keeps;
    }

    /** Starts recording key accesses in a table, for LRU eviction. */
    public void trackRecency(Recency table) {
        recency = table;
    }

    /** Returns why the keys cannot be divided among shards, or null. */
    public @Nullable String objectionToSplit() {
        if (indexes.exist()) {
            return "there are search indexes, which work only with one shard; delete them with FT.DROPINDEX";
        }
        List<Integer> used =
                databases.stream()
                        .skip(1)
                        .filter(Database::hasEntries)
                        .map(Database::index)
                        .toList();
        return used.isEmpty()
                ? null
                : "there are keys in the databases "
                        + used
                        + ", but a cluster with several shards supports only database 0; move or delete those keys";
    }

    /** Returns the number of keys in all databases. */
    public long countKeys(boolean onlyExpiring) {
        return databases.stream()
                .limit(databaseCount())
                .map(Database::counts)
                .mapToLong(counts -> onlyExpiring ? counts.expiring() : counts.keys())
                .sum();
    }

    public CommandTrace trace() {
        return trace;
    }

    @Nullable SlotRange counted() {
        return counted;
    }

    void setCounted(@Nullable SlotRange range) {
        counted = range;
    }

    void touch(byte[] entryKey) {
        if (recency != null) {
            recency.touch(entryKey);
        }
    }

    void countKey(int more) {
        keyBalance += more;
        if (recency != null) {
            recency.count(more);
        }
    }

    /** Returns whether expired keys must stay in place, because writes are forbidden now. */
    public boolean keepsExpired() {
        return keepsExpired;
    }

    byte partition(int database) {
        if (partitions == null || swapPending) {
            partitions = readPartitions();
        }
        return partitions[database];
    }

    /** Returns an id that no collection has had. Its first byte is the partition. */
    long newId(int database) {
        BucketView state = overlay.bucket(Layout.STATE);
        byte[] last = state.get(LAST_ID_KEY);
        long next = last == null ? 1 : ByteBuffer.wrap(last).getLong() + 1;
        state.put(LAST_ID_KEY, Bytes.ofLong(next));
        overlay.markNew(next);
        return (long) partition(database) << 56 | next;
    }

    void setLastId(long serial) {
        overlay.bucket(Layout.STATE).put(LAST_ID_KEY, Bytes.ofLong(serial));
    }

    private byte[] readPartitions() {
        byte[] stored = overlay.bucket(Layout.STATE).get(PARTITIONS_KEY);
        if (stored == null) {
            stored = new byte[DATABASES];
            for (int index = 0; index < DATABASES; index++) {
                stored[index] = (byte) index;
            }
        }
        return stored;
    }
}
