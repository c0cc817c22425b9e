package dev.logkv.engine.store.background;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.base.measure.Recorded;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.base.task.Task;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordVerifier;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.store.write.ActiveSegment;
import dev.logkv.engine.store.write.Answer;
import dev.logkv.engine.store.write.WritePath;
import dev.logkv.engine.tree.compaction.Flusher;
import dev.logkv.engine.tree.compaction.Outcome;
import dev.logkv.engine.tree.compaction.Retention;
import dev.logkv.engine.tree.compaction.WorkControl;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The background flush task of a store. It writes sealed (immutable) memtables, oldest first, each
 * to a sorted run at level 0. Recovery then no longer needs the memtable's log segment.
 *
 * <p>A flush may use the disk space below the free-space floor, which the log must leave free,
 * because only a flush can shorten the log.
 */
public final class FlushTask implements Task {

    /** The headroom, in segments, that holds both the next segment and a flush's table. */
    private static final int AMPLE_SEGMENTS = 3;

    private final CompactionContext context;
    private final WritePath writePath;
    private final ActiveSegment active;
    private final FinishedSegments finished;
    private final Signal signal;
    private final Signal compaction;

    /**
     * The callers that wait for a flush, each with the segment number before which all segments
     * must be flushed.
     */
    private final Waiters waiters = new Waiters();

    private final AtomicLong flushes = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();

    /**
     * @param finished the manager of flushed segments, which knows whether a change feed or backup
     *     retains them
     * @param signal wakes this task
     * @param compaction wakes the compaction task when there is a new table
     */
    public FlushTask(
            CompactionContext context,
            WritePath writePath,
            ActiveSegment active,
            FinishedSegments finished,
            Signal signal,
            Signal compaction) {
        this.context = context;
        this.writePath = writePath;
        this.active = active;
        this.finished = finished;
        this.signal = signal;
        this.compaction = compaction;
    }

    /** Blocks until all earlier writes are in tables. */
    public void flush() {
        flushBefore(active.seal());
    }

    /**
     * Like {@link #flush}, but does nothing if the unused part of the sealed segment would be
     * missed. On a nearly full disk, it may be all the space that writers have left. A change feed
     * or backup would retain it, and reach its limit early.
     */
    public void flushIfSpaceIsAmple() throws IOException {
        DiskBudget budget = context.diskBudget();
        if (budget.balance(0) >= AMPLE_SEGMENTS * budget.longestSegmentBytes()
                && !finished.isHeldNow()) {
            flush();
        }
    }

    /** Blocks until all segments before the given one are flushed. They must be sealed. */
    public void flushBefore(long segment) {
        Answer<Boolean> reached = waiters.add(segment);
        signal.send();
        reached.await(signal);
    }

    /** Calls {@link #flushAtClose} unless the log is short. */
    public void shrinkAtClose() throws IOException {
        context.show();
        if (active.isWorthShrinking()) {
            flushAtClose();
        }
    }

    /**
     * Rolls to a short segment and flushes the log on the calling thread, if there is disk space
     * for it. Call it on an engine thread, after the last write and after the tasks have stopped.
     */
    public void flushAtClose() throws IOException {
        if (active.isInDoubt() || !context.diskBudget().hasSpaceToShrink()) {
            return;
        }
        active.rollAtClose();
        writePath.endLog();
        View view = context.state().view();
        while (view.hasSealed()) {
            context.tables().settle();
            flushOldest(view, WorkControl.neverCancelled());
            view = context.state().view();
        }
    }

    @Override
    public long run() throws IOException {
        context.show();
        View view = context.state().view();
        while (view.hasSealed() && context.isWanted()) {
            if (!context.diskBudget().hasSpaceToFlush(view.oldestSegment())) {
                return awaitSpace();
            }
            WorkControl control = context.control();
            try {
                context.tables().settle();
                flushOldest(view, control);
            } catch (IOException e) {
                long logBytes = view.oldestSegment().usedBytes();
                if (context.isSpaceLow(e, Math.max(logBytes, control.writtenBytes()))) {
                    return awaitSpace();
                }
                throw e;
            }
            tell();
            view = context.state().view();
        }
        tell();
        return Scheduler.UNTIL_WOKEN;
    }

    private long awaitSpace() throws IOException {
        LogKVException.OutOfSpace reason = context.outOfSpace("a flush");
        context.throttle().fail(reason);
        context.spaceWait().exhausted();
        waiters.fail(reason);
        return CompactionContext.SPACE_RETRY_MILLIS;
    }

    private void flushOldest(View view, WorkControl control) throws IOException {
        try {
            writeOldest(view, control);
        } catch (RuntimeException | InternalError failure) {
            if (MappedReads.isFault(failure)) {
                throw new IOException(
                        "cannot read " + view.oldestSegment().name() + " to flush it", failure);
            }
            throw failure;
        }
    }

    private void writeOldest(View view, WorkControl control) throws IOException {
        Recorded event = context.measures().flush();
        Memtable memtable = view.oldestMemtable();
        Segment segment = view.oldestSegment();
        SegmentHeader next = view.segmentAfterOldest().header();
        // Pages may have been evicted. Load them now, because the flush reads in key order.
        context.directory().load(segment.name(), segment.bytes(), 0, segment.usedBytes());
        // Verify the log first, or corrupt data would get valid checksums in the new table.
        RecordVerifier.verifyAll(segment);
        Flusher.Source source =
                new Flusher.Source(
                        memtable.cursor(Long.MAX_VALUE),
                        segment.header().number(),
                        segment.bytes(),
                        segment.usedBytes(),
                        memtable.longBytes());
        Flusher flusher = context.diskBudget().tools().flusher();
        if (flusher.leavesValuesIn(source)) {
            writePath.fsyncSealed(segment); // must be durable before a table points to it
        }
        long now = context.state().readers().expiryMillis(context.expiryClock());
        Version version = context.tables().version();
        Retention retention =
                new Retention(
                        context.state().readers().sequences(),
                        now,
                        version.runs().isEmpty(),
                        RangeDeletions.of(memtable.rangeDeletions().between(0, Long.MAX_VALUE)));
        Outcome outcome =
                flusher.flush(
                        source,
                        version,
                        retention,
                        LogAnchor.at(next),
                        context.clock().millis(),
                        control);
        if (outcome != null) {
            if (finished.isHeldNow()) {
                // A change feed or backup retains this segment. Sync it before it leaves the log,
                // so that the retained log has no gap after a crash.
                writePath.fsyncSealed(segment);
            }
            context.install(outcome);
            flushes.incrementAndGet();
            long bytes = CompactionContext.bytes(outcome);
            writtenBytes.addAndGet(bytes);
            event.ended(bytes, outcome.tables().size());
        }
    }

    private void tell() {
        long begin = context.tables().version().log().number();
        waiters.reached(begin);
        compaction.send();
    }

    /** Fails all current and future callers of {@link #flush}. */
    public void abandon(Throwable reason) {
        waiters.abandon(reason);
    }

    public long flushes() {
        return flushes.get();
    }

    /** Returns the total bytes of tables and value segments that flushes have written. */
    public long writtenBytes() {
        return writtenBytes.get();
    }
}
