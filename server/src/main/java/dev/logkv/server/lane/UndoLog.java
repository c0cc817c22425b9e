package dev.logkv.server.lane;

import dev.logkv.Bucket;
import dev.logkv.CacheOnly;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.node.Failures;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NotCommittedException;
import dev.logkv.server.spi.Postponed;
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
 * Makes a command atomic whose writes take several commits. Each commit also stores a record with
 * the values that it replaces, and the round's own commit deletes all records. Records that a round
 * finds at its start are thus those of an unfinished command, after a crash, a failover or a failed
 * commit. They are undone, newest first, before anything is read.
 *
 * <p>The command waits for these commits, so no other of its lane sees the state between them.
 * Followers do, and therefore serve no reads while there is a record.
 */
final class UndoLog implements Spill {
    /** On disk: never change. */
    private static final byte[] PREFIX = Text.bytes("undo");

    /** A record ends after the old value with which it reaches this size. */
    private static final int RECORD_BYTES = 256 << 10;

    /** A commit also ends after the write with which it reaches this size. */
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

    /** Undoes any unfinished command, unless the lane follows. It may wait for the disk. */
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
            distrust(); // the commit may fail
            overlay.begin();
            try {
                overlay.bucket(Layout.STATE).deleteRange(Range.prefix(PREFIX));
            } finally {
                overlay.release();
            }
        }
    }

    /** Learns that the store may have records that this lane does not know. */
    void distrust() {
        needsRecovery = true;
    }

    /** Returns whether the round's data has only a part of some command's writes. */
    boolean hasRecords() {
        return overlay.bucket(Layout.STATE).contains(key(0));
    }

    /**
     * An application that embeds the server may use its buckets at any time, and every command
     * reads the state.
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
        // An old and a new value that are both large would need too much memory in one commit.
        boolean isLarge = record.length > backend.committer().bytesMax() / 2;
        Overlay state = newState();
        Layout.raise(state);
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
                throw new Postponed(); // on the event loop, it may fit into one commit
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

    /** Only point reads, so that corruption elsewhere in the store does not stop the lane. */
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
            work.ranks().drop(Range.all()); // no journal has the changes of an earlier round
        }
        for (long number = end - 1; number >= position; number--) {
            UndoRecord record = UndoRecord.decode(Objects.requireNonNull(state.get(key(number))));
            Overlay changes = newState();
            changes.bucket(Layout.STATE).delete(key(number));
            commit(effects(changes, record.bucket(), record.writes(), false));
        }
    }

    /** Returns the buckets that the records name. The others can be read before the undo. */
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

    /** Returns the changes of the state together with some writes to a bucket. */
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

    /** Fails the round. The next one finds out what was stored. */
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
