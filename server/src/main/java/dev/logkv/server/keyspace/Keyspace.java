package dev.logkv.server.keyspace;

import dev.logkv.server.rank.RankView;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Overlay;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a command can see: the databases on an overlay, the time and a random source. It
 * collects the events that commands cause. Commands run in <i>rounds</i>, whose writes stay in the
 * {@link Overlay} until they are committed as one batch. Not thread-safe.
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
    private final List<KeyEvent> events = new ArrayList<>();
    private @Nullable SipHash hash;
    private long now;
    private long earliestDeadline = Long.MAX_VALUE;
    private SlotRange slots = SlotRange.ALL;

    /** The slots whose keys a {@link Census} is counting, or null if no census is in progress. */
    private @Nullable SlotRange counted;

    /** The random source. It is null after {@link #seedRandom}, and is created on first use. */
    private @Nullable RandomGenerator random;

    private long seed;

    /**
     * The cached partition of each database, or null. The cache is bypassed while a {@code SWAPDB}
     * is uncommitted, because the swap may be rolled back.
     */
    private byte @Nullable [] partitions;

    private boolean swapPending;
    private boolean allowsAllDatabases = true;
    private boolean mayRaiseLayout = true;
    private RankView ranks = RankView.NONE;
    private Predicate<KeyEvent> isObserved = _ -> true;
    private long keyBalance;
    private boolean countsLookups;
    private boolean keepsExpired;
    private @Nullable Recency recency;
    private boolean marksUses;
    private long hits;
    private long misses;

    /**
     * Creates the keyspace of a store that has the layout marker, or is about to get it.
     *
     * @param random the initial random source; may be null if {@link #seedRandom} is called before
     *     its first use
     * @param shards the number of the cluster's shards, or 0 for a standalone server
     */
    public Keyspace(Overlay overlay, @Nullable RandomGenerator random, int shards) {
        this.shards = shards;
        this.overlay = overlay;
        this.random = random;
        for (int index = 0; index < DATABASES; index++) {
            databases.add(new Database(this, index));
        }
    }

    /** Starts a round at a time, in epoch milliseconds. */
    public void beginRound(long time) {
        now = time;
        partitions = swapPending ? null : partitions;
        swapPending = false;
    }

    /** Discards the cached partition numbers, because another writer may have changed the store. */
    public void forgetStored() {
        partitions = null;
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
        return slots;
    }

    public void setSlots(SlotRange own) {
        slots = own;
    }

    public RandomGenerator random() {
        if (random == null) {
            random = new SplittableRandom(seed);
        }
        return random;
    }

    /** Restarts the random source, so that a command makes the same choices in each attempt. */
    public void seedRandom(long newSeed) {
        seed = newSeed;
        random = null;
    }

    /**
     * Returns a factory that creates keyspaces on other overlays of the same store, with this
     * keyspace's current time and settings. Any thread may call the factory.
     */
    public Function<Overlay, Keyspace> fork() {
        SipHash knownHash = hash;
        byte[] knownPartitions = swapPending ? null : partitions;
        long time = now;
        SlotRange own = slots;
        boolean allowsAll = allowsAllDatabases;
        boolean mayRaise = mayRaiseLayout;
        return other -> {
            var fork = new Keyspace(other, null, shards);
            fork.hash = knownHash;
            fork.partitions = knownPartitions;
            fork.now = time;
            fork.slots = own;
            fork.allowsAllDatabases = allowsAll;
            fork.mayRaiseLayout = mayRaise;
            return fork;
        };
    }

    public Overlay overlay() {
        return overlay;
    }

    public boolean isClustered() {
        return shards > 0;
    }

    /** Returns whether other shards have some of the keys. */
    public boolean isPartial() {
        return shards > 1 || slots.count() < Topology.SLOTS;
    }

    /** Returns the number of databases that can have keys. */
    public int databaseCount() {
        return isPartial() ? 1 : DATABASES;
    }

    /** Returns whether commands may name a database other than 0. */
    public boolean allowsAllDatabases() {
        return allowsAllDatabases && !isPartial();
    }

    /**
     * Restricts the usable databases and the data layout to what all nodes of a cluster support.
     *
     * @param topology null on a standalone server, which has no restrictions
     */
    public void follow(@Nullable Topology topology) {
        allowsAllDatabases = topology == null || databasesOf(topology) > 1;
        mayRaiseLayout = topology == null || topology.format() >= 2;
    }

    /**
     * Returns how many databases the clients of a cluster may use. More than one requires a single
     * shard and cluster format 2 or later, because a node that supports only format 1 expires and
     * flushes keys only in database 0.
     */
    public static int databasesOf(Topology topology) {
        return topology.shards().size() == 1 && topology.format() >= 2 ? DATABASES : 1;
    }

    /**
     * Returns whether version 2 of the {@link Layout} may be written, which requires that every
     * node that could receive the data can read that version.
     */
    public boolean mayRaiseLayout() {
        return mayRaiseLayout;
    }

    public RankView ranks() {
        return ranks;
    }

    public void setRanks(RankView view) {
        ranks = view;
    }

    /**
     * Marks the store as using version 2 of the {@link Layout}, so that releases that know only
     * version 1 refuse to open it. Call this before writing data that version 1 cannot represent.
     *
     * @throws CommandException while the cluster has a node that knows only version 1
     */
    public void raiseLayout() {
        if (!mayRaiseLayout) {
            throw new CommandException(
                    "ERR this command is available once all nodes of the cluster are upgraded");
        }
        Layout.raise(overlay);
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
        events.add(new KeyEvent.Replaced(first));
        events.add(new KeyEvent.Replaced(second));
    }

    /** Returns the events so far, in order. The lane removes them as it handles them. */
    public List<KeyEvent> events() {
        return events;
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
            events.add(event);
        }
    }

    /**
     * Returns a count that rises with each key that is created, and falls with each deleted one.
     */
    public long keyBalance() {
        return keyBalance;
    }

    /**
     * Sets whether lookups count in the hit and miss statistics, as they do for read-only commands.
     */
    public void countLookups(boolean counts) {
        countsLookups = counts;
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

    /** Sets whether reading a key's value or changing it counts as a use for LRU eviction. */
    public void markUses(boolean marks) {
        marksUses = marks;
    }

    /** Returns why the keys cannot be divided among shards, or null. */
    public @Nullable String objectionToSplit() {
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

    @Nullable SlotRange counted() {
        return counted;
    }

    void setCounted(@Nullable SlotRange range) {
        counted = range;
    }

    boolean marksUses() {
        return marksUses;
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

    public long hits() {
        return hits;
    }

    public long misses() {
        return misses;
    }

    /** Resets the hit and miss counts to earlier values, so that a retry is not counted twice. */
    public void resetLookups(long earlierHits, long earlierMisses) {
        hits = earlierHits;
        misses = earlierMisses;
    }

    void lookedUp(Item item) {
        if (countsLookups && item.exists()) {
            hits++;
        } else if (countsLookups) {
            misses++;
            item.notify('m', "keymiss");
        }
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
