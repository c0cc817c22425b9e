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
 * The end of the log: where records are appended, how far the log is durable, and what has to be
 * forced to bring that further.
 *
 * <p>A record is appended in one of two ways. <em>Buffered</em>: copied into the mapping; the page
 * cache has it from then on, whatever becomes of this process. <em>Staged</em>: collected in a
 * buffer, and written to the file with all that was staged before it by one call of {@link
 * #writeStaged}; storing through the mapping and forcing takes ten times as long, because each
 * force write-protects the page, and writes all of a huge one. Records are in the file in the order
 * of their sequence numbers at any time: nothing is buffered after a record that is staged, so that
 * the end of one process never leaves a hole.
 *
 * <p>Appends and rolls are for whoever holds the store's write lock. {@link #force} is for one
 * engine thread at a time, with or without that lock.
 */
public final class Log {

    private static final byte[] NO_OPERATIONS = {};

    /**
     * How far the clock may go back without a roll, in milliseconds. Small corrections are common,
     * and a record gets the time of its predecessor then.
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

    /** How much is staged at most; the zeros after the last record come on top. */
    private final long stageBytes;

    /** There is one while something is staged. */
    private @Nullable MemorySegment stage;

    private final Queue<Segment> sealedUnforced = new ConcurrentLinkedQueue<>();

    private volatile Segment active;
    private volatile long durablePosition;

    /**
     * Up to where records with operations are in the page cache; marks after them need no force.
     * Written under the write lock.
     */
    @SuppressWarnings("UnusedVariable") // read through END_POSITION
    private long endPosition;

    /** Where the log ended when it was opened. */
    private final long openedPosition;

    /** Greatest durable position that a record says. Under the write lock. */
    private long witnessedPosition;

    private long nextSequence;
    private long stagedFrom;
    private int stagedBytes;

    /**
     * Continues a log that was recovered.
     *
     * @param segmentBytesMax how long its segments may become; 0 if it is only read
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

    /** No more is ever staged than a segment takes; any record that is staged has to fit. */
    private static long stageBytes(long segmentBytes) {
        return Math.clamp(segmentBytes, RecordEncoder.WHOLE_BYTES_MAX, StageBuffers.BYTES);
    }

    /** Starts a record of one operation; {@link #hasRoom} and {@link #append} follow. */
    public void startOperation(byte kind, int bucket, byte[] key, byte[] value, long expiryMillis) {
        encoder.startOperation(kind, bucket, key, value, expiryMillis);
    }

    /** Starts a record of operations that are encoded already. */
    public void startBatch(byte[] operations, int length) {
        encoder.startBatch(operations, length);
    }

    /**
     * Returns whether the record that was started fits the active segment, with room for a mark
     * after it. Times never decrease within a segment, so it does not after the clock was set back.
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

    /** Returns the capacity that a segment needs for the record that was started, and a mark. */
    public long capacityNeeded() {
        return SegmentHeader.BYTES + encoder.recordBytes() + RecordFormat.HEADER_BYTES;
    }

    /**
     * Appends the record that was started, through the mapping.
     *
     * @param operations how many operations it has
     * @return where its operations begin in the active segment; they end at its {@link
     *     Segment#usedBytes}
     */
    public long append(int operations, long nowMillis) {
        long offset = appendMapped(nowMillis);
        nextSequence += operations;
        END_POSITION.setRelease(this, active.endPosition());
        return offset + RecordFormat.HEADER_BYTES;
    }

    /** Goes on at the end of the active segment, after an error that broke off {@link #append}. */
    public void goOn() throws IOException {
        nextSequence = active.settle();
        END_POSITION.setRelease(this, active.endPosition());
    }

    private long appendMapped(long nowMillis) {
        Segment segment = active;
        long durable = durablePosition;
        long offset =
                segment.append(
                        encoder,
                        segment.bytes(),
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
     * Stages the record that was started; one that is too long for that is written at once, with
     * all that was staged before it, and so is any where there is no memory. Engine threads only,
     * unless it {@link #takesSynced}.
     *
     * @return like {@link #append}; the bytes are there after {@link #writeStaged}
     */
    public long stage(int operations, long nowMillis) throws IOException {
        if (encoder.recordBytes() > stageBytes - stagedBytes) {
            writeStaged();
        }
        MemorySegment buffer = stage == null ? StageBuffers.take() : stage;
        stage = buffer;
        if (buffer == null || !encoder.fitsWhole()) {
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
     * Writes a zero to every page that the record which was started would go to, and changes
     * nothing by it: a call says why a page cannot be stored to. Engine threads only.
     */
    public void tryRoom() throws IOException {
        active.tryRoom(encoder.recordBytes());
    }

    /**
     * Where the log ends at some moment.
     *
     * @param segment the active one
     * @param usedBytes of it
     * @param checksum of its last record
     * @param operationsPosition end of the last record with operations
     */
    public record End(
            Segment segment,
            long usedBytes,
            int checksum,
            long nextSequence,
            long operationsPosition,
            long witnessedPosition) {}

    /** Returns where the log ends. Nothing may be staged. */
    public End end() {
        return new End(
                active,
                active.usedBytes(),
                active.lastChecksum(),
                nextSequence,
                (long) END_POSITION.getAcquire(this),
                witnessedPosition);
    }

    /**
     * Takes back what was staged since then in the same segment, written or not, and makes it
     * durable that it is gone. Nothing of it was forced or shown to anybody. Engine threads only.
     *
     * @throws IOException if that fails: the log must not be used for writing any more
     */
    public void takeBack(End end) throws IOException {
        if (end.segment() != active) {
            throw new IllegalStateException("the log goes on in another segment");
        }
        active.takeBack(end.usedBytes(), end.checksum());
        endStage();
        nextSequence = end.nextSequence();
        witnessedPosition = end.witnessedPosition();
        END_POSITION.setRelease(this, end.operationsPosition());
        force();
    }

    /** Writes what was staged to the file. Engine threads only. */
    public void writeStaged() throws IOException {
        MemorySegment buffer = stage;
        if (buffer != null && stagedBytes > 0) {
            active.write(stagedFrom, buffer, stagedBytes);
            END_POSITION.setRelease(this, active.endPosition());
        }
        endStage();
    }

    /**
     * Returns whether a short record can be written with {@link #writeSynced}. All that is before
     * it must be durable, marks too: a loss of power would leave a hole in their place.
     */
    public boolean mayTakeSynced() {
        return active.endPosition() == durablePosition && active.takesSynced(0);
    }

    /** Returns whether the record that was started can be staged, and then written that way. */
    public boolean takesSynced() {
        return mayTakeSynced() && active.takesSynced(encoder.recordBytes());
    }

    /**
     * Writes the record that was staged to the file, and makes it durable. On any thread.
     *
     * @return false if there was no memory to stage it: it has to be forced
     */
    public boolean writeSynced() throws IOException {
        MemorySegment buffer = stage;
        if (buffer == null || stagedBytes == 0) {
            return false;
        }
        active.writeSynced(stagedFrom, buffer, stagedBytes);
        endStage();
        isDurableTo(active.endPosition()); // first, or somebody would see something to force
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

    /** Returns where the log ends. Under the write lock. */
    public LogEnd presentEnd() {
        return new LogEnd(active.usedBytes(), nextSequence, active.lastMillis());
    }

    /**
     * Returns whether the log was forced since the last record said how far it is durable: damage
     * to what was forced would be taken for a torn tail.
     */
    public boolean lacksWitness() {
        return durablePosition > witnessedPosition
                && (long) END_POSITION.getAcquire(this) > witnessedPosition;
    }

    /**
     * Appends a mark, through the mapping: a record without operations, which only says how far the
     * log is durable. It needs no force of its own. Left out when no record is missing it, or when
     * its time does not fit the segment any more.
     *
     * @return whether it was appended
     */
    public boolean appendMark(long nowMillis) {
        encoder.startBatch(NO_OPERATIONS, 0);
        boolean wanted =
                lacksWitness() && active.hasRoom(encoder.recordBytes(), nextSequence, nowMillis);
        if (wanted) {
            appendMapped(nowMillis);
        }
        return wanted;
    }

    /** Returns where the log goes on if the active segment is sealed now. */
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
     * Returns where the log goes on after a {@linkplain LogAnchor#isAfterLoad bulk load}.
     *
     * @param firstSequence greater than the sequence numbers of what was loaded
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
     * Seals the active segment and continues in a blank one. Nothing may be staged.
     *
     * @param next where that is
     * @return the new active segment
     */
    public Segment roll(BlankSegment blank, LogAnchor next, long nowMillis) {
        Segment sealed = active;
        if (stagedBytes > 0) {
            throw new IllegalStateException(stagedBytes + " bytes are staged");
        }
        if (blank.number() != next.number() || next.number() != sealed.header().number() + 1) {
            throw new IllegalStateException(
                    "segment %s cannot follow %s"
                            .formatted(blank.number(), sealed.header().number()));
        }
        SegmentHeader header =
                next.header(
                        sealed.header().storeId(),
                        isClockSetBack(sealed, nowMillis)
                                ? nowMillis
                                : Math.max(nowMillis, sealed.lastMillis()),
                        blank.capacity());
        Segment started = Segment.start(blank, header);
        // In this order: force() must find the sealed one when it sees the new one.
        sealedUnforced.add(sealed);
        active = started;
        nextSequence = next.firstSequence();
        END_POSITION.setRelease(this, started.endPosition());
        return started;
    }

    /**
     * Makes everything durable that was appended, and written if it was staged, before the call.
     * When it throws, the log must not be used for writing any more: the operating system reports a
     * failed write-back once, and then forgets the bytes.
     */
    public void force() throws IOException {
        long target = (long) END_POSITION.getAcquire(this);
        Segment newest = active;
        List<Segment> older = new ArrayList<>();
        for (Segment sealed : sealedUnforced) {
            if (sealed.header().number() < newest.header().number()) {
                older.add(sealed);
            }
        }
        for (Segment sealed : older) {
            forceSealed(sealed);
        }
        newest.force();
        isDurableTo(target);
    }

    /** A force may end while a lone writer is done with a record after it. */
    private synchronized void isDurableTo(long position) {
        durablePosition = Math.max(durablePosition, position);
    }

    /**
     * Makes a sealed segment durable, if it is not. As with {@link #force}, nothing can be relied
     * on when it throws.
     */
    public void forceSealed(Segment sealed) throws IOException {
        synchronized (sealedUnforced) {
            if (sealedUnforced.contains(sealed)) {
                sealed.forceLast();
                sealedUnforced.remove(sealed);
            }
        }
    }

    /**
     * Lets go of a sealed segment that is durable elsewhere: it is not forced any more, and may be
     * closed when this returns. Waits for a force of it that is under way.
     */
    public void release(Segment sealed) {
        synchronized (sealedUnforced) {
            sealedUnforced.remove(sealed);
        }
    }

    /** Returns the segment that is appended to. */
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

    /** Returns the log position up to which the log is durable: where a record ends. */
    public long durablePosition() {
        return durablePosition;
    }

    /** Returns how many bytes of the log are not durable yet. */
    public long unsyncedBytes() {
        return Math.max(0, (long) END_POSITION.getAcquire(this) - durablePosition);
    }
}
