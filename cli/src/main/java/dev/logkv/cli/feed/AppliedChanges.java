package dev.logkv.cli.feed;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.FeedPosition;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.record.BadRecordException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The replication state of a copy: the source store and the last batch applied from it. The state
 * is written atomically with each batch, so repeated batches are ignored and gaps are detected. Not
 * thread-safe.
 */
public final class AppliedChanges {

    /** The bucket that stores the state. */
    public static final String BUCKET = ".applied";

    private static final byte[] KEY = "sequence".getBytes(StandardCharsets.UTF_8);
    private static final byte[] STORE_KEY = "store".getBytes(StandardCharsets.UTF_8);
    private static final byte[] POSITION_KEY = "position".getBytes(StandardCharsets.UTF_8);
    private static final byte[] PARTIAL_KEY = "partial".getBytes(StandardCharsets.UTF_8);

    // The values of PARTIAL_KEY. They are stored on disk, so they must never change.
    private static final String SNAPSHOT = "snapshot";
    private static final String LOAD = "bulk load";

    private final LogKV db;

    /** Whether the store has replication state, as opposed to only unrelated data. */
    private boolean isCopy;

    private long sequence;

    /** The ID of the store that this one copies, or null if unknown. */
    private @Nullable String store;

    /** The ID of the store that the current input comes from, once a commit line has named it. */
    private @Nullable String source;

    /** The feed position of the last batch, if it had one. */
    private @Nullable FeedPosition position;

    /** The snapshot or bulk load that is only partly applied, or null. */
    private @Nullable String partial;

    /**
     * Whether this input has begun a snapshot. Needed because the snapshot of a store at sequence
     * number 0 ends with commit 0.
     */
    private boolean hasBegunSnapshot;

    /** Whether the next commit line ends an export, and so must not write replication state. */
    private boolean isDetaching;

    AppliedChanges(LogKV db) {
        this.db = db;
        Bucket bucket = db.findBucket(BUCKET);
        this.isCopy = bucket != null;
        String stored = text(bucket, KEY);
        this.sequence = stored == null ? 0 : Long.parseLong(stored);
        this.store = text(bucket, STORE_KEY);
        this.partial = text(bucket, PARTIAL_KEY);
        String exact = text(bucket, POSITION_KEY);
        this.position = exact == null ? null : FeedPosition.parse(exact);
    }

    private static @Nullable String text(@Nullable Bucket bucket, byte[] key) {
        byte @Nullable [] value = bucket == null ? null : bucket.get(key);
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    /** Returns a message if the snapshot is of an incomplete copy, otherwise null. */
    private static @Nullable String incompleteness(LogKV db, Snapshot snapshot) {
        Bucket bucket = db.findBucket(BUCKET);
        byte @Nullable [] partial = bucket == null ? null : snapshot.get(bucket, PARTIAL_KEY);
        return partial == null
                ? null
                : "this store is an incomplete copy: 'logkv apply' has stored only a part of a "
                        + new String(partial, StandardCharsets.UTF_8);
    }

    /**
     * Refuses to export an incomplete copy. An export omits {@link #BUCKET}, so nothing in it would
     * show that data is missing.
     *
     * @throws CommandFailure if the snapshot is of an incomplete copy
     */
    public static void checkComplete(LogKV db, Snapshot snapshot) {
        String problem = incompleteness(db, snapshot);
        if (problem != null) {
            throw CommandFailure.unusable(
                    problem
                            + "; complete it first, or export single buckets to get their partial"
                            + " contents");
        }
    }

    /** Warns if the snapshot is of an incomplete copy. */
    public static void warnIfIncomplete(LogKV db, Snapshot snapshot, Streams streams) {
        String problem = incompleteness(db, snapshot);
        if (problem != null) {
            streams.say(problem);
        }
    }

    /** Returns the value of {@code changes --from} that continues this copy. */
    String last() {
        // Use the position only if it is current. Older releases update only the sequence number.
        if (position != null && position.sequence() == sequence) {
            return position.toString();
        }
        return sequence == 0 ? FeedStartConverter.ALL : Long.toString(sequence);
    }

    /** Returns a message if a snapshot or bulk load is only partly applied, otherwise null. */
    @Nullable String incompleteness() {
        return partial == null
                ? null
                : "the input ends inside a %s, so the copy is incomplete; %scontinue with 'changes --from %s'"
                        .formatted(
                                partial,
                                partial.equals(SNAPSHOT) ? "apply a complete export, or " : "",
                                last());
    }

    /**
     * Returns whether a batch has not been applied yet.
     *
     * @throws BadRecordException if earlier batches are missing, or the batch comes from a
     *     different store than the earlier ones
     */
    boolean isNew(BatchLine.Commit commit, String place) throws BadRecordException {
        source = commit.store() == null ? source : commit.store();
        boolean isPlain = commit.sequence() == 0 && !commit.isContinued();
        if (isPlain && commit.store() == null) {
            return true;
        }
        boolean isSnapshot =
                !isPlain && commit.after() == commit.sequence() && !commit.isContinued();
        if (!isSnapshot && store != null && source != null && !store.equals(source)) {
            throw BadRecordException.finalAt(
                    place,
                    "these changes come from store %s, but this is a copy of %s; start again with 'changes --from all'"
                            .formatted(source, store));
        }
        if (isPlain && lacksPiecesBefore(commit.position())) {
            throw BadRecordException.finalAt(
                    place,
                    "these changes start inside a bulk load whose earlier parts are missing; continue with 'changes --from %s'"
                            .formatted(last()));
        }
        if (isSnapshot && !SNAPSHOT.equals(partial)) {
            throw gap(place, "this line ends a snapshot whose beginning is missing");
        }
        if (!isSnapshot && commit.after() > sequence) {
            throw gap(
                    place,
                    "the changes after %s are missing; the input continues after %s"
                            .formatted(sequence, commit.after()));
        }
        return isPlain
                || isSnapshot
                || commit.sequence() > sequence
                || (commit.isContinued() && commit.sequence() == sequence);
    }

    private BadRecordException gap(String place, String problem) {
        return BadRecordException.finalAt(
                place,
                "%s; start again with 'changes --from all'%s"
                        .formatted(problem, isCopy ? "" : " and a new directory"));
    }

    /**
     * Returns whether the input starts inside a bulk load whose earlier parts have not been
     * applied. This compares feed positions, because all parts of a load have the same sequence
     * number.
     */
    private boolean lacksPiecesBefore(@Nullable FeedPosition start) {
        return start != null
                && start.isInsideLoad()
                && start.sequence() >= sequence
                && (position == null || position.compareTo(start) < 0);
    }

    /**
     * Adds the updated replication state to a batch. If writing the batch fails, this object must
     * be discarded.
     */
    public void add(BatchLine.Commit commit, Batch batch) {
        if (isDetaching) {
            isDetaching = false;
            return;
        }
        boolean endsSnapshot = hasBegunSnapshot && commit.store() != null;
        if (commit.sequence() == 0 && !commit.isContinued() && !endsSnapshot) {
            return;
        }
        hasBegunSnapshot = false;
        if (!commit.isContinued()) {
            sequence = commit.sequence();
            update(batch, KEY, null, sequence);
        }
        store = update(batch, STORE_KEY, store, source == null ? store : source);
        position = update(batch, POSITION_KEY, position, commit.position());
        partial = update(batch, PARTIAL_KEY, partial, commit.isContinued() ? LOAD : null);
    }

    /** Adds a value to a batch if it has changed, and returns it. */
    private <T> @Nullable T update(Batch batch, byte[] key, @Nullable T old, @Nullable T value) {
        if (value == null && old != null) {
            batch.delete(db.bucket(BUCKET), key);
        } else if (value != null && !value.equals(old)) {
            batch.put(db.bucket(BUCKET), key, value.toString().getBytes(StandardCharsets.UTF_8));
        }
        return value;
    }

    /**
     * Checks that a snapshot may replace the contents of the store.
     *
     * @throws IllegalArgumentException if the store has data and is not a copy
     */
    void checkReplaceable() {
        if (!isCopy && (db.first() != null || !db.bucketNames().isEmpty())) {
            throw new IllegalArgumentException(
                    "this store is not a copy, and all its data would be replaced; use a new"
                            + " directory for the copy");
        }
    }

    boolean isCopy() {
        return isCopy;
    }

    /**
     * Deletes the replication state, which makes the copy an independent store. Called for the last
     * batch of an export.
     */
    void detach() {
        db.dropBucket(BUCKET);
        isDetaching = true;
        isCopy = false;
        hasBegunSnapshot = false;
        partial = null;
        position = null;
        sequence = 0;
        store = null;
    }

    /** Records that the store is about to be emptied, and is incomplete from now on. */
    void beginSnapshot() {
        Bucket bucket = db.bucket(BUCKET);
        db.write(batch -> {
            batch.deleteRange(bucket, Range.all());
            partial = update(batch, PARTIAL_KEY, null, SNAPSHOT);
        });
        position = null;
        hasBegunSnapshot = true;
        isCopy = true;
        sequence = 0;
        store = null;
    }
}
