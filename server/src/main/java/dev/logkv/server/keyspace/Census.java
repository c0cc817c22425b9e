package dev.logkv.server.keyspace;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.server.keyspace.Database.Counts;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.storage.BucketView;
import java.util.ArrayDeque;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of some slots in database 0 while commands change them. Another thread counts a
 * snapshot, and the commands add up their changes since then. That sum is an entry of the store, so
 * it is undone with a command. Not thread-safe.
 */
public final class Census implements AutoCloseable {
    /** The number of entries that one {@link #advance} reads. */
    private static final int STEP_ENTRIES = 1 << 16;

    /** On disk: never change. */
    private static final byte[] CHANGES_KEY = Text.bytes("census");

    private static final Counts ONE_KEY = new Counts(1, 0, 0);

    private record Part(Bucket bucket, Range range, Function<byte[], Counts> weight) {}

    private final Keyspace keyspace;
    private final SlotRange slots;
    private final Snapshot snapshot;
    private final ArrayDeque<Part> unread = new ArrayDeque<>();
    private Counts counted = Counts.ZERO;

    /** Begins a census, as the first write of a round. It is void if that round fails. */
    public Census(Keyspace keyspace, LogKV store, SlotRange slots) {
        this.keyspace = keyspace;
        this.slots = slots;
        Database database = keyspace.database(0);
        addPart(
                store.findBucket(Layout.KEYS),
                database.entriesBetween(slots.first(), slots.last() + 1),
                _ -> ONE_KEY);
        addPart(
                store.findBucket(Layout.EXPIRY),
                database.partitionRange(),
                key -> Database.countsOfExpiryEntry(key, slots));
        keyspace.raiseLayout();
        state(keyspace).put(CHANGES_KEY, Counts.ZERO.encode());
        snapshot = store.snapshot();
        keyspace.setCounted(slots);
    }

    /** Ends a census in a keyspace, which gets these counts for database 0. */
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
        try (Cursor cursor = snapshot.scan(part.bucket(), part.range())) {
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

    /** Returns the current counts of a complete census, or null after a flush or a swap. */
    public @Nullable Counts result() {
        byte[] changes = state(keyspace).get(CHANGES_KEY);
        return changes == null ? null : counted.plus(Counts.decode(changes));
    }

    /** An {@link #advance} that is still running may fail. */
    @Override
    public void close() {
        keyspace.setCounted(null);
        snapshot.close();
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

    private void addPart(@Nullable Bucket bucket, Range range, Function<byte[], Counts> weight) {
        if (bucket != null) {
            unread.add(new Part(bucket, range, weight));
        }
    }

    private static BucketView state(Keyspace keyspace) {
        return keyspace.overlay().bucket(Layout.STATE);
    }
}
