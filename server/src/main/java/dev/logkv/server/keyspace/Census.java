package dev.logkv.server.keyspace;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Database.Counts;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys in a slot range of database 0 while commands keep running. A background thread
 * counts the keys in a snapshot, and commands count the keys that they add or remove after that
 * snapshot. Those counts are an ordinary store entry, so rolling back a command also rolls back its
 * contribution. Not thread-safe.
 */
public final class Census {
    /** The number of entries that one {@link #advance} reads. */
    private static final int STEP_ENTRIES = 1 << 16;

    /**
     * The key of the store entry in which commands count the keys that they add or remove during a
     * census. Part of the disk format: never change.
     */
    private static final byte[] CHANGES_KEY = Text.bytes("census");

    private static final Counts ONE_KEY = new Counts(1, 0, 0);

    private record Part(BucketView bucket, Range range, Function<byte[], Counts> weight) {}

    private final Keyspace keyspace;
    private final SlotRange slots;
    private final Overlay snapshot;
    private final ArrayDeque<Part> unread = new ArrayDeque<>();
    private Counts counted = Counts.ZERO;

    /**
     * Begins a census. Must be called before any other write of a round (a batch of commands that
     * commit together). If that round's commit fails, the census is invalid.
     *
     * @param snapshot a new overlay of the same store
     */
    public Census(Keyspace keyspace, Overlay snapshot, SlotRange slots) {
        this.snapshot = snapshot;
        this.keyspace = keyspace;
        this.slots = slots;
        Database database = keyspace.database(0);
        Range entries = database.entriesBetween(slots.first(), slots.last() + 1);
        keyspace.raiseLayout();
        state(keyspace).put(CHANGES_KEY, Counts.ZERO.encode());
        snapshot.isolateRound();
        unread.add(new Part(snapshot.bucket(Layout.KEYS), entries, _ -> ONE_KEY));
        unread.add(
                new Part(
                        snapshot.bucket(Layout.EXPIRY),
                        database.partitionRange(),
                        key -> Database.countsOfExpiryEntry(key, slots)));
        keyspace.setCounted(slots);
    }

    /**
     * Stores the final counts of database 0 in a keyspace, and deletes the counts since the
     * snapshot.
     */
    public static void conclude(Keyspace keyspace, Counts counts) {
        keyspace.database(0).setCounts(counts);
        state(keyspace).delete(CHANGES_KEY);
    }

    public SlotRange slots() {
        return slots;
    }

    public boolean isComplete() {
        return unread.isEmpty();
    }

    /** Reads more of the snapshot, on any thread. Returns the number of entries. */
    public int advance() {
        Part part = unread.remove();
        int entries = 0;
        try (Scan cursor = part.bucket().scan(part.range())) {
            while (entries < STEP_ENTRIES && cursor.next()) {
                counted = counted.plus(part.weight().apply(cursor.key()));
                entries++;
            }
            if (entries == STEP_ENTRIES) {
                unread.addFirst(
                        new Part(part.bucket(), part.range().after(cursor.key()), part.weight()));
            }
        }
        return entries;
    }

    /**
     * Returns the current counts of a complete census, or null if a database flush or swap has
     * invalidated it.
     */
    public @Nullable Counts result() {
        byte[] changes = state(keyspace).get(CHANGES_KEY);
        return changes == null ? null : counted.plus(Counts.decode(changes));
    }

    /** Stops counting, and releases the snapshot after any {@link #advance} that is running. */
    public void end(@Nullable CompletableFuture<?> advancing) {
        keyspace.setCounted(null);
        if (advancing == null) {
            snapshot.drain();
        } else {
            var _ = advancing.whenComplete((_, _) -> snapshot.drain());
        }
    }

    static void add(Keyspace keyspace, Counts more) {
        byte[] changes = state(keyspace).get(CHANGES_KEY);
        if (changes != null) {
            state(keyspace).put(CHANGES_KEY, Counts.decode(changes).plus(more).encode());
        }
    }

    static void invalidate(Keyspace keyspace) {
        if (keyspace.counted() != null) {
            state(keyspace).delete(CHANGES_KEY);
        }
    }

    private static BucketView state(Keyspace keyspace) {
        return keyspace.overlay().bucket(Layout.STATE);
    }
}
