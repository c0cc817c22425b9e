package dev.logkv.cli.feed;

import dev.logkv.Change;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.Overwrites;
import dev.logkv.engine.serving.ServingBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Collects the lines of a batch file into batches, and writes each atomically. Handles one file.
 * Not thread-safe.
 */
final class BatchWriter {

    private final LogKV db;
    private final Durability durability;

    /** The replication state, or null if the batches do not come from a change feed. */
    private final @Nullable AppliedChanges applied;

    private final List<Change> changes = new ArrayList<>();

    /** A pending operation that must be alone in its batch. */
    private @Nullable BatchLine alone;

    /**
     * Whether writes to the buckets reserved for Redis keys are refused. False if the store has no
     * Redis keys, or if the input is a change feed, which replicates those buckets too.
     */
    private boolean hasRedisKeys;

    private final Map<String, BucketText> texts = new HashMap<>();
    private final Overwrites overwrites;

    private boolean hasRead;
    private long operations;
    private final AtomicLong batches = new AtomicLong();

    /**
     * Creates a writer.
     *
     * @param applied the replication state, or null if the batches do not come from a change feed
     * @param keepsExpiry whether a put without an expiry keeps the expiry of the overwritten entry
     */
    BatchWriter(
            LogKV db,
            Durability durability,
            @Nullable AppliedChanges applied,
            boolean keepsExpiry) {
        this.db = db;
        this.durability = durability;
        this.applied = applied;
        overwrites = new Overwrites(db, keepsExpiry);
        hasRedisKeys = applied == null && ReservedBuckets.areUsed(db);
    }

    /**
     * Applies all batches. Operations after the last commit line are applied as a final batch. When
     * replicating, they are discarded instead, because the input may have ended in the middle of a
     * batch.
     *
     * @param onLine called after each line is read
     * @throws BadRecordException if a line is malformed; its batch was not applied, but all earlier
     *     ones were
     */
    void run(BatchReader lines, Runnable onLine) throws IOException, BadRecordException {
        if (applied == null) {
            lines.convertWith(name -> texts.computeIfAbsent(name, this::text));
        }
        for (BatchLine line = lines.next(); line != null; line = lines.next()) {
            onLine.run();
            hasRead = true;
            switch (line) {
                case BatchLine.Clear clear when clear.isExport() && applied == null ->
                        throw BadRecordException.finalAt(
                                lines.place(),
                                "this is the export of a whole store; use 'logkv apply' for it");
                case BatchLine.Operation(Change change) when isReserved(change) ->
                        throw reserved(change, lines);
                case BatchLine.Operation(Change.DropBucket _), BatchLine.Clear _ -> {
                    checkAlone(alone != null || !changes.isEmpty() ? line : null, lines);
                    alone = line;
                    texts.clear();
                    if (line instanceof BatchLine.Clear) {
                        // A clear also drops the recorded codecs. The rest of the file holds
                        // already encoded bytes, so stop converting.
                        lines.convertWith(_ -> BucketText.RAW);
                    }
                }
                case BatchLine.Operation(Change change) -> {
                    checkAlone(alone, lines);
                    add(change);
                }
                case BatchLine.Part first -> {
                    checkAlone(alone, lines);
                    add(ValueParts.join(first, lines));
                    if (isReserved(changes.getLast())) {
                        throw reserved(changes.getLast(), lines);
                    }
                }
                case BatchLine.Commit end -> {
                    if (applied == null || applied.isNew(end, lines.place())) {
                        commit(end);
                    }
                    alone = null;
                    changes.clear();
                }
            }
        }
        if (applied == null) {
            commit(BatchLine.Commit.PLAIN);
        }
    }

    private BucketText text(String bucket) {
        return new BucketText(db, bucket, "keyHex, valueHex and so on")
                .mergingWith(overwrites.in(bucket)::value);
    }

    /**
     * Adds a change to the batch. Unless the change comes from a change feed, it first passes
     * through {@link Overwrites}, which may give it the overwritten entry's expiry.
     */
    private void add(Change change) {
        BucketText text = texts.getOrDefault(change.bucket(), BucketText.RAW);
        changes.add(
                applied == null
                        ? overwrites.in(change.bucket()).add(change, text::wasPartial)
                        : change);
    }

    private boolean isReserved(Change change) {
        return hasRedisKeys && ReservedBuckets.contains(change.bucket());
    }

    private static BadRecordException reserved(Change change, BatchReader lines) {
        return BadRecordException.finalAt(lines.place(), ReservedBuckets.refusal(change.bucket()));
    }

    /** Throws unless {@code misplaced}, an operation that should be alone in its batch, is null. */
    private static void checkAlone(@Nullable BatchLine misplaced, BatchReader lines)
            throws BadRecordException {
        if (misplaced != null) {
            throw BadRecordException.at(
                    lines.place(),
                    (misplaced instanceof BatchLine.Clear ? "clear" : "dropBucket")
                            + " must be the only operation of its batch; put commit lines around it");
        }
    }

    private void commit(BatchLine.Commit end) {
        boolean isEmpty = alone == null && changes.isEmpty();
        if (alone instanceof BatchLine.Operation(Change drop)) {
            if (applied != null && drop.bucket().equals(AppliedChanges.BUCKET)) {
                applied.detach();
            } else {
                db.dropBucket(drop.bucket());
            }
        } else if (alone != null) {
            clear();
        }
        if (applied != null) {
            changes.forEach(change -> db.bucket(change.bucket())); // create missing buckets
        }
        db.write(
                batch -> {
                    if (applied != null) {
                        ((ServingBatch) batch).allowUncheckedPuts(); // the source has checked them
                    }
                    changes.forEach(change -> Changes.add(change, db, batch));
                    if (applied != null) {
                        applied.add(end, batch);
                    }
                },
                durability);
        overwrites.committed();
        if (alone != null && durability == Durability.SYNC) {
            db.sync();
        }
        if (!isEmpty) {
            operations += alone == null ? changes.size() : 1;
            batches.incrementAndGet();
        }
    }

    private void clear() {
        if (applied != null) {
            applied.checkReplaceable();
            applied.beginSnapshot();
        } else {
            // Drop the replication state first, because the deletions below invalidate it.
            db.dropBucket(AppliedChanges.BUCKET);
        }
        db.bucketNames().stream()
                .filter(name -> !name.equals(AppliedChanges.BUCKET))
                .forEach(db::dropBucket);
        db.deleteRange(Range.all());
        hasRedisKeys = false;
    }

    /**
     * Returns why the store is an incomplete copy of the change feed's source after {@link #run}.
     * Returns null if nothing is known to be missing, or if the input is not a change feed.
     */
    @Nullable String incompleteness() {
        if (applied != null && alone instanceof BatchLine.Clear) {
            return "the input ends after the first line of a snapshot, which was not applied";
        }
        return applied == null ? null : applied.incompleteness();
    }

    /**
     * Returns whether {@link #run} got an empty change feed for a store that is not yet a replica.
     */
    boolean hasBegunNoCopy() {
        return applied != null && !hasRead && !applied.isCopy();
    }

    /** Returns whether {@link #run} skipped a last batch that had no commit line. */
    boolean hasCutBatch() {
        return applied != null && (alone != null || !changes.isEmpty());
    }

    /** Returns how many operations were applied. */
    long operations() {
        return operations;
    }

    /** Returns how many batches were applied. May be called by any thread. */
    long batches() {
        return batches.get();
    }
}
