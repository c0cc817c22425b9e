package dev.logkv.server.lane;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.keyspace.UndoRecord;
import dev.logkv.server.node.Failures;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NotCommittedException;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.Postponed.Reason;
import dev.logkv.server.spi.Write;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import dev.logkv.server.storage.Spill;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a command atomic when its writes need several commits. Each commit also stores a record
 * with the values that it replaces, and the final commit of the command's {@link Round} deletes all
 * records. Records that a round finds at its start are thus those of an unfinished command, after a
 * crash, a failover or a failed commit. They are undone, newest first, before anything is read.
 *
 * <p>The command waits for these commits, so no other command of its lane sees the intermediate
 * states. Followers do see those states, and therefore serve no reads while there is a record.
 */
final class UndoLog implements Spill {
    /** The key prefix of undo records. Part of the disk format: never change. */
    private static final byte[] PREFIX = Objects.requireNonNull(UndoRecord.KEYS.from());

    /** An undo record is complete once its old values reach this size. */
    private static final int RECORD_BYTES = 256 << 10;

    /** A partial commit is complete once its new writes reach this size. */
    private static final int PART_BYTES = 1 << 20;

    private final Workspace work;
    private final Backend backend;
    private final @Nullable Evictor evictor;
    private final Overlay overlay;
    private long recordCount;

    /** The size of the records, which is about the disk space that undoing them takes. */
    private long recordBytes;

    /** The size of the round's commits so far. */
    private long partBytes;

    private boolean needsRecovery = true;
    private @Nullable Throwable failure;

    UndoLog(Workspace work, @Nullable Evictor evictor) {
        this.work = work;
        this.evictor = evictor;
        backend = work.backend();
        overlay = work.keyspace().overlay();
    }

    /** Undoes any unfinished command, except on a follower. May wait for the disk. */
    void beginRound() {
        failure = null;
        partBytes = 0;
        if (backend.isFollower()) {
            distrust();
        } else if (needsRecovery && backend.store() != null) {
            needsRecovery = false;
            undoTo(0);
            if (failure != null) {
                overlay.refuse(unfinishedBuckets()::contains, fail(failure));
            }
        }
    }

    /** Adds the deletion of the records to the round's writes, or throws if it must not commit. */
    void endRound() {
        boolean hasSpilled = recordCount > 0;
        recordCount = 0;
        recordBytes = 0;
        if (failure != null) {
            throw new CompletionException(failure);
        }
        if (hasSpilled) {
            // Check for records in the next round, in case the commit of this deletion fails.
            distrust();
            overlay.begin();
            try {
                overlay.bucket(Layout.STATE).deleteRange(Range.prefix(PREFIX));
            } finally {
                overlay.release();
            }
        }
    }

    /** Makes the next round look for leftover undo records, and undo them. */
    void distrust() {
        needsRecovery = true;
    }

    /** Returns whether the round's data has only a part of some command's writes. */
    boolean hasRecords() {
        return overlay.bucket(Layout.STATE).contains(key(0));
    }

    /**
     * Returns whether a bucket's writes may be committed in parts. Only Redis data qualifies: an
     * embedding application may use its own buckets at any time, and every command reads the state
     * bucket.
     */
    @Override
    public boolean accepts(String bucket) {
        return Database.BUCKETS.contains(bucket);
    }

    @Override
    public long position() {
        return recordCount;
    }

    @Override
    public void write(String bucket, List<Write> writes, long firstNewId) {
        Bucket stored = store().findBucket(bucket);
        long partBytesMax = Math.min(PART_BYTES, backend.committer().bytesMax() / 4);
        for (int from = 0, to = 0; from < writes.size(); from = to) {
            var replaced = new ArrayList<Write>();
            long newBytes = 0;
            for (long bytes = 0;
                    to < writes.size() && bytes < RECORD_BYTES && newBytes < partBytesMax;
                    to++) {
                newBytes += writes.get(to).bytes();
                byte[] key = writes.get(to).key();
                byte[] value =
                        stored == null || Layout.idOf(bucket, key) >= firstNewId
                                ? null
                                : stored.get(key);
                replaced.add(new Write(key, value, Write.NO_DEADLINE, 0));
                bytes += value == null ? 0 : value.length;
            }
            append(bucket, writes.subList(from, to), new UndoRecord(bucket, replaced).encode());
        }
    }

    @Override
    public void undoTo(long position) {
        if (failure == null) {
            try {
                CacheOnly.suspend(() -> undoStored(position));
                recordCount = position;
            } catch (RuntimeException | Error e) {
                overlay.refuse(this::accepts, fail(e));
            }
        }
    }

    private void append(String bucket, List<Write> writes, byte[] record) {
        // Commit a large undo record separately, before its writes, to limit each commit's memory.
        boolean isLarge = record.length > backend.committer().bytesMax() / 2;
        Overlay state = newState();
        Layout.raise(state, Layout.SECOND_VERSION);
        state.bucket(Layout.STATE).put(key(recordCount), record);
        recordBytes += record.length;
        commitNew(effects(state, bucket, isLarge ? List.of() : writes, true));
        recordCount++;
        if (isLarge) {
            commitNew(effects(newState(), bucket, writes, true));
        }
    }

    private void commitNew(Effects part) {
        partBytes += part.bytes();
        if (!backend.committer().hasRoomFor(part.bytes() + recordBytes)
                && (evictor == null || !evictor.expectsRoomFor(partBytes))) {
            if (overlay.budget().mayPostpone()) {
                // Retry on the event loop, where the command may fit into one commit without undo
                // records.
                throw new Postponed(Reason.LOOP);
            }
            throw CommandException.abort(
                    "DISKFULL the disk has no room for a change of this size; nothing was changed. Smaller deletes still work");
        }
        try {

            commit(part);
        } catch (RuntimeException | Error e) {
            CommandException error = fail(e);
            overlay.refuse(this::accepts, error);
            throw error;
        }
    }

    /**
     * Undoes the stored records from the newest down to {@code position}. It uses point reads, not
     * a scan, so that corruption elsewhere in the store cannot make it fail.
     */
    private void undoStored(long position) {
        Bucket state = store().findBucket(Layout.STATE);
        if (state == null) {
            return;
        }
        long end = position;
        while (state.read(key(end), _ -> true) != null) {
            end++;
        }
        if (end > recordCount) {
            // The records are from an earlier round, whose changes to the rank trees can no longer
            // be rolled back. Drop the trees.
            work.ranks().drop(Range.all());
        }
        for (long number = end - 1; number >= position; number--) {
            UndoRecord record = UndoRecord.decode(Objects.requireNonNull(state.get(key(number))));
            Overlay changes = newState();
            changes.bucket(Layout.STATE).delete(key(number));
            commit(effects(changes, record.bucket(), record.writes(), false));
        }
    }

    /**
     * Returns the buckets that have undo records. Other buckets are safe to read before the undo.
     */
    private Set<String> unfinishedBuckets() {
        var names = new HashSet<String>();
        try (Scan scan = overlay.bucket(Layout.STATE).scan(Range.prefix(PREFIX))) {
            while (scan.next()) {
                names.add(UndoRecord.bucketOf(scan.valueStart(LogKV.BUCKET_NAME_BYTES_MAX)));
            }
            return names;
        } catch (RuntimeException _) {
            return Set.copyOf(Database.BUCKETS); // the undo has reported the same failure
        }
    }

    private void commit(Effects effects) {
        if (evictor != null) {
            evictor.count(effects);
        }
        backend.committer().commitPart(effects);
        work.statistics().reportProgress();
    }

    private Overlay newState() {
        var state = new Overlay(store(), Long.MAX_VALUE);
        state.begin();
        return state;
    }

    /** Combines the state bucket's changes and another bucket's writes into one commit. */
    private static Effects effects(
            Overlay state, String bucket, List<Write> writes, boolean grows) {
        long bytes = state.bytes() + 3L * bucket.length();
        for (Write write : writes) {
            bytes += write.bytes();
        }
        var changes = new ArrayList<>(state.drain().buckets());
        if (!writes.isEmpty()) {
            changes.addFirst(new Effects.Changes(bucket, List.of(), writes));
        }
        return new Effects(changes, bytes, grows, false);
    }

    /** Fails the round, and returns the command's error. The next round undoes any stored parts. */
    private CommandException fail(Throwable cause) {
        distrust();
        failure = Failures.unwrap(cause);
        return failure instanceof NotCommittedException
                ? CommandException.abort("TRYAGAIN the command was not applied")
                : work.failures().ofCommand(failure);
    }

    private LogKV store() {
        return Objects.requireNonNull(backend.store());
    }

    private static byte[] key(long number) {
        return Bytes.concat(PREFIX, Bytes.ofLong(number));
    }
}
