package dev.logkv.engine.log;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The writer of the write-ahead log. It appends records to the active segment, rolls to new
 * segments, fsyncs them and tracks the durable position.
 *
 * <p>A caller first <em>starts</em> a record with {@link #startOperation} or {@link #startBatch},
 * and then appends it in one of two ways:
 *
 * <ul>
 *   <li><em>Buffered</em>: the record is copied into the page cache, where it survives a process
 *       crash. A burst of records goes through the mapping, and other records use write calls; see
 *       {@link BurstDetector}.
 *   <li><em>Staged</em>: the record is collected in a buffer, which {@link #writeStaged} writes to
 *       the file. Synced writes use this path. An mmap write followed by an fsync is much slower,
 *       because each fsync write-protects the page and writes back its whole folio (the kernel's
 *       unit of cached pages).
 * </ul>
 *
 * <p>Invariant: records reach the file in sequence number order. Nothing is buffered while a record
 * is staged, so a process crash never leaves a hole.
 *
 * <p>Each record stores the durable position, and so <em>witnesses</em> that the log was synced up
 * to there. Recovery needs a witness to tell corruption from a torn tail. A <em>mark</em> is a
 * record without operations that serves only as a witness.
 *
 * <p>Appends and rolls require the store's write lock. {@link #fsync} may be called by one engine
 * thread at a time, with or without that lock.
 */
public final class Log {

    private static final byte[] NO_OPERATIONS = {};

    /**
     * Largest backward clock step that does not cause a roll, in milliseconds. Small corrections
     * are common; a record then gets its predecessor's timestamp.
     */
    private static final long CLOCK_STEP_MILLIS_MAX = 1_000;

    private static final VarHandle END_POSITION;

    static {
        try {
            END_POSITION =
                    MethodHandles.lookup().findVarHandle(Log.class, "endPosition", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final RecordEncoder encoder = new RecordEncoder();
    private final BurstDetector bursts = new BurstDetector();
    private final SyncWatch syncWatch = new SyncWatch();

    /** The maximum total size of staged records, excluding the zero terminator after the last. */
    private final long stageBytes;

    /** The staging buffer; null while nothing is staged. */
    private @Nullable MemorySegment stage;

    private final Queue<Segment> sealedUnsynced = new ConcurrentLinkedQueue<>();

    private volatile Segment active;
    private volatile long durablePosition;

    /**
     * Log position up to which records with operations are in the page cache. Marks after it need
     * no fsync. Written under the write lock.
     */
    @SuppressWarnings("UnusedVariable") // read through END_POSITION
    private long endPosition;

    /** End position of the log when it was opened. */
    private final long openedPosition;

    /**
     * The greatest durable position that has been stored in a record's header. Guarded by the write
     * lock.
     */
    private long witnessedPosition;

    private long nextSequence;
    private long stagedFrom;
    private int stagedBytes;

    /**
     * Creates a writer that continues a recovered log.
     *
     * @param segmentBytesMax maximum segment size; 0 for a read-only log
     */
    public Log(RecoveredLog recovered, long segmentBytesMax) {
        active = recovered.segments().getLast();
        stageBytes =
                segmentBytesMax == 0 ? 0 : stageBytes(Math.max(active.capacity(), segmentBytesMax));
        nextSequence = recovered.nextSequence();
        endPosition = recovered.operationsPosition();
        openedPosition = recovered.endPosition();
        durablePosition = recovered.endPosition();
        witnessedPosition = recovered.witnessedPosition();
    }

    /**
     * Returns the maximum total size of staged records: the segment size, clamped between the
     * longest record that can be staged and the size of a staging buffer.
     */
    private static long stageBytes(long segmentBytes) {
        return Math.clamp(segmentBytes, RecordEncoder.CHUNK_BYTES_MAX, StageBuffers.BYTES);
    }

    /** Starts a record with one operation. Call {@link #hasRoom} and {@link #append} next. */
    public void startOperation(byte kind, int bucket, byte[] key, byte[] value, long expiryMillis) {
        encoder.startOperation(kind, bucket, key, value, expiryMillis);
    }

    /** Starts a record of already encoded operations. */
    public void startBatch(byte[] operations, int length) {
        encoder.startBatch(operations, length);
    }

    /**
     * Returns whether the started record, followed by a mark, fits in the active segment. Returns
     * false after the clock was set back, because timestamps never decrease within a segment.
     */
    public boolean hasRoom(long nowMillis) {
        Segment segment = active;
        return !isClockSetBack(segment, nowMillis)
                && segment.hasRoom(
                        encoder.recordBytes() + RecordFormat.HEADER_BYTES, nextSequence, nowMillis);
    }

    private static boolean isClockSetBack(Segment segment, long nowMillis) {
        return segment.lastMillis() - nowMillis > CLOCK_STEP_MILLIS_MAX;
    }

    /** Returns the segment capacity needed for the started record and a mark. */
    public long capacityNeeded() {
        return SegmentHeader.BYTES + encoder.recordBytes() + RecordFormat.HEADER_BYTES;
    }

    /**
     * Appends the started record, buffered.
     *
     * @param operations the number of operations in the record
     * @return the offset of its first operation in the active segment; the operations end at {@link
     *     Segment#usedBytes}
     */
    public long append(int operations, long nowMillis) throws IOException {
        long offset = appendBuffered(nowMillis);
        nextSequence += operations;
        END_POSITION.setRelease(this, active.endPosition());
        return offset + RecordFormat.HEADER_BYTES;
    }

    /** Rescans the active segment to find its end, after an error has aborted {@link #append}. */
    public void rescanEnd() throws IOException {
        assert stagedBytes == 0 : "the scan would miss the staged records";
        nextSequence = active.settle();
        END_POSITION.setRelease(this, active.endPosition());
    }

    private long appendBuffered(long nowMillis) throws IOException {
        Segment segment = active;
        long durable = durablePosition;
        long end = segment.endPosition() + encoder.recordBytes();
        boolean isMapped = !segment.takesCalls() || bursts.isBurst(end, durable, nowMillis);
        long offset =
                segment.append(
                        encoder,
                        isMapped ? segment.bytes() : null,
                        segment.usedBytes(),
                        nextSequence,
                        nowMillis,
                        durable);
        witnessed(durable);
        return offset;
    }

    private void witnessed(long durable) {
        if (active.isInReach(durable)) {
            witnessedPosition = durable;
        }
    }

    /**
     * Stages the started record. If it is too long to stage or no buffer can be allocated, it is
     * written immediately, after the records staged before it. Engine threads only, unless {@link
     * #takesSynced} is true.
     *
     * @return the same offset as {@link #append}; the bytes are readable after {@link #writeStaged}
     */
    public long stage(int operations, long nowMillis) throws IOException {
        if (encoder.recordBytes() > stageBytes - stagedBytes) {
            writeStaged();
        }
        MemorySegment buffer = stage == null ? StageBuffers.take() : stage;
        stage = buffer;
        if (buffer == null || !encoder.fitsOneChunk()) {
            writeStaged();
            return append(operations, nowMillis);
        }
        Segment segment = active;
        if (stagedBytes == 0) {
            stagedFrom = segment.usedBytes();
        }
        int recordBytes = (int) encoder.recordBytes();
        long durable = durablePosition;
        long offset =
                segment.append(encoder, buffer, stagedBytes, nextSequence, nowMillis, durable);
        witnessed(durable);
        stagedBytes += recordBytes;
        nextSequence += operations;
        return offset + RecordFormat.HEADER_BYTES;
    }

    /**
     * Finds out why an mmap write of the started record has failed, by writing one zero to each of
     * its pages with write calls. Unlike the memory fault, a call throws an exception with the
     * reason. The log does not change. Engine threads only.
     */
    public void tryRoom() throws IOException {
        active.tryRoom(encoder.recordBytes());
    }

    /**
     * A saved end of the log, to which {@link #rollBack} can roll back.
     *
     * @param segment the active segment
     * @param usedBytes the end offset of its last record
     * @param checksum the checksum of the segment's last record
     * @param operationsPosition the end position of the last record with operations
     */
    public record End(
            Segment segment,
            long usedBytes,
            int checksum,
            long nextSequence,
            long operationsPosition,
            long witnessedPosition) {}

    /** Returns the current end of the log. Requires that nothing is staged. */
    public End end() {
        assert stagedBytes == 0 : "records are still staged";
        return new End(
                active,
                active.usedBytes(),
                active.lastChecksum(),
                nextSequence,
                (long) END_POSITION.getAcquire(this),
                witnessedPosition);
    }

    /**
     * Rolls back the records staged after {@code end} in the same segment, whether or not they were
     * written, and makes the rollback durable. None of them may have been synced or made visible.
     * Engine threads only.
     *
     * @throws IOException if the rollback fails; the log must not be written to again
     */
    public void rollBack(End end) throws IOException {
        if (end.segment() != active) {
            throw new IllegalStateException("cannot roll back across a segment boundary");
        }
        assert end.nextSequence() <= nextSequence : "the rollback target is beyond the end";
        assert durablePosition <= active.header().basePosition() + end.usedBytes()
                : "rolling back durable records";
        active.rollBack(end.usedBytes(), end.checksum());
        endStage();
        nextSequence = end.nextSequence();
        witnessedPosition = end.witnessedPosition();
        END_POSITION.setRelease(this, end.operationsPosition());
        fsync();
    }

    /** Writes the staged records to the file. Engine threads only. */
    public void writeStaged() throws IOException {
        MemorySegment buffer = stage;
        if (buffer != null && stagedBytes > 0) {
            active.write(stagedFrom, buffer, stagedBytes);
            END_POSITION.setRelease(this, active.endPosition());
        }
        endStage();
    }

    /**
     * Returns whether a short record could be written with {@link #writeSynced}. Everything before
     * it must be durable, including marks; otherwise a power failure could leave a hole.
     */
    public boolean mayTakeSynced() {
        return active.endPosition() == durablePosition && active.takesSynced(0);
    }

    /** Returns whether the started record can be staged and written with {@link #writeSynced}. */
    public boolean takesSynced() {
        return mayTakeSynced() && active.takesSynced(encoder.recordBytes());
    }

    /**
     * Writes the staged record and makes it durable in one call. May be called on any thread.
     *
     * @return false if there was no memory to stage the record; the caller must then {@link #fsync}
     */
    public boolean writeSynced() throws IOException {
        MemorySegment buffer = stage;
        if (buffer == null || stagedBytes == 0) {
            return false;
        }
        active.writeSynced(stagedFrom, buffer, stagedBytes);
        endStage();
        // Advance the durable position before the end position, so that the record never appears
        // unsynced to other threads.
        isDurableTo(active.endPosition());
        END_POSITION.setRelease(this, active.endPosition());
        return true;
    }

    private void endStage() {
        if (stage != null) {
            StageBuffers.give(stage);
        }
        stage = null;
        stagedBytes = 0;
    }

    /** Returns the current end of the log. Requires the write lock. */
    public LogEnd presentEnd() {
        return new LogEnd(active.usedBytes(), nextSequence, active.lastMillis());
    }

    /**
     * Returns whether some operations are durable, but no later record states so yet. If those
     * operations were corrupted, recovery would mistake them for a torn tail.
     */
    public boolean lacksWitness() {
        return durablePosition > witnessedPosition
                && (long) END_POSITION.getAcquire(this) > witnessedPosition;
    }

    /**
     * Appends a buffered mark. A mark is a record without operations that only stores the durable
     * position; it needs no fsync itself. The mark is skipped if {@link #lacksWitness} is false, or
     * if the segment cannot take it, as when the segment's age overflows a record's time field.
     *
     * @return whether the mark was appended
     */
    public boolean appendMark(long nowMillis) throws IOException {
        assert stagedBytes == 0 : "the mark would overtake the staged records";
        encoder.startBatch(NO_OPERATIONS, 0);
        boolean wanted =
                lacksWitness() && active.hasRoom(encoder.recordBytes(), nextSequence, nowMillis);
        if (wanted) {
            appendBuffered(nowMillis);
        }
        return wanted;
    }

    /** Returns the anchor (number and start) that the next segment gets if the log rolls now. */
    public LogAnchor next() {
        return new LogAnchor(
                active.header().number() + 1,
                nextSequence,
                active.endPosition(),
                active.header().number(),
                active.usedBytes(),
                active.lastChecksum());
    }

    /**
     * Returns the anchor of the first segment after a {@linkplain LogAnchor#isAfterLoad bulk load}.
     *
     * @param firstSequence greater than the sequence numbers of the loaded entries
     */
    public LogAnchor nextAfterLoad(long firstSequence) {
        LogAnchor next = next();
        return new LogAnchor(
                next.number(),
                firstSequence,
                next.basePosition(),
                0,
                next.previousBytes(),
                next.previousChecksum());
    }

    /**
     * Seals the active segment and continues in a blank one. Requires that nothing is staged.
     *
     * @param next the anchor of the new segment
     * @return the new active segment
     */
    public Segment roll(BlankSegment blank, LogAnchor next, long nowMillis) {
        Segment sealed = active;
        if (stagedBytes > 0) {
            throw new IllegalStateException(
                    "cannot roll: " + stagedBytes + " bytes are still staged");
        }
        if (blank.number() != next.number() || next.number() != sealed.header().number() + 1) {
            throw new IllegalStateException(
                    "segment %s cannot follow %s"
                            .formatted(blank.number(), sealed.header().number()));
        }
        assert next.firstSequence() >= nextSequence : "sequence numbers must not decrease";
        assert next.basePosition() == sealed.endPosition() : "log positions must be contiguous";
        assert durablePosition <= sealed.endPosition() : "more is durable than was written";
        SegmentHeader header =
                next.header(
                        sealed.header().storeId(),
                        isClockSetBack(sealed, nowMillis)
                                ? nowMillis
                                : Math.max(nowMillis, sealed.lastMillis()),
                        blank.capacity());
        Segment started = Segment.start(blank, header);
        // Order matters: if fsync() sees the new segment, it must also find the sealed one.
        sealedUnsynced.add(sealed);
        active = started;
        nextSequence = next.firstSequence();
        END_POSITION.setRelease(this, started.endPosition());
        return started;
    }

    /**
     * Fsyncs every record that was buffered, or staged and written, before this call. After a
     * failure the log must not be written to again: the kernel reports a failed write-back only
     * once, and does not retry it.
     */
    public void fsync() throws IOException {
        long target = (long) END_POSITION.getAcquire(this);
        Segment newest = active;
        List<Segment> older = new ArrayList<>();
        for (Segment sealed : sealedUnsynced) {
            if (sealed.header().number() < newest.header().number()) {
                older.add(sealed);
            }
        }
        for (Segment sealed : older) {
            fsyncSealed(sealed);
        }
        newest.fsync();
        isDurableTo(target);
    }

    /**
     * Advances the durable position, and wakes the log's readers. The position never moves back,
     * although an fsync may finish after a later {@link #writeSynced}.
     */
    private void isDurableTo(long position) {
        synchronized (this) {
            durablePosition = Math.max(durablePosition, position);
        }
        syncWatch.wakeReaders();
    }

    /**
     * Fsyncs a sealed segment unless it is already durable. After a failure the log must not be
     * written to again, as with {@link #fsync}.
     */
    public void fsyncSealed(Segment sealed) throws IOException {
        synchronized (sealedUnsynced) {
            if (sealedUnsynced.contains(sealed)) {
                sealed.fsyncLast();
                sealedUnsynced.remove(sealed);
            }
        }
    }

    /**
     * Stops tracking a sealed segment whose data is durable elsewhere. It is not synced any more
     * and may be closed when this returns. Waits for an fsync of it that is in progress.
     */
    public void release(Segment sealed) {
        synchronized (sealedUnsynced) {
            sealedUnsynced.remove(sealed);
        }
    }

    /** Returns the watch that is notified when the durable position advances. */
    public SyncWatch syncWatch() {
        return syncWatch;
    }

    /** Returns the segment that receives appends. */
    public Segment active() {
        return active;
    }

    /** Returns the sequence number of the next operation. */
    public long nextSequence() {
        return nextSequence;
    }

    /** Returns how many bytes were appended since the log was opened. */
    public long appendedBytes() {
        return Math.max(0, (long) END_POSITION.getAcquire(this) - openedPosition);
    }

    /** Returns the log position up to which the log is durable; always the end of a record. */
    public long durablePosition() {
        return durablePosition;
    }

    /** Returns how many bytes of the log are not durable yet. */
    public long unsyncedBytes() {
        return Math.max(0, (long) END_POSITION.getAcquire(this) - durablePosition);
    }
}
