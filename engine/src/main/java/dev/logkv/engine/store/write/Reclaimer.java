package dev.logkv.engine.store.write;

import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.base.task.Task;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.store.read.PointReads;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.read.View;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The background task that releases obsolete memtables, segments and tables once no reader can
 * reach them. Thread-safe.
 *
 * <p>A memtable is retired when it is flushed or rebuilt, and a file when no version lists it. A
 * retired object waits until no pinned view contains it and the {@link PointReads} that were in
 * progress have ended. Then its memory is freed, its mapping is closed, and its file is deleted or
 * recycled, in that order, so that the disk space is reclaimed.
 */
public final class Reclaimer implements Task {

    private static final long RETRY_MILLIS = 20;

    /** The interval between attempts to delete a file that another program has open. */
    private static final long DISCARD_RETRY_MILLIS = 1_000;

    /** An object that new readers no longer see. */
    private sealed interface Retired {

        /**
         * A retired memtable, together with its segment if the segment is no longer part of the
         * log. A view may still contain the segment with a different, rebuilt memtable.
         *
         * @param stays whether tables point to values in the segment
         */
        record FormerMemtable(Memtable memtable, List<Segment> segment, boolean stays)
                implements Retired {}

        record File(OpenTable table) implements Retired {}

        record Values(ValueSegment segment) implements Retired {}
    }

    private final Directory directory;
    private final ReadState state;
    private final PointReads reads;
    private final Log log;
    private final FinishedSegments finished;
    private final SpaceWait spaceWait;
    private final Scheduler scheduler;
    private final Signal signal;
    private final boolean ownsFiles;

    /** Serializes releases, so that nothing is closed twice. */
    private final ReentrantLock releasing = new ReentrantLock();

    /**
     * Retired objects that no view contains any more, but that a point read may still be using.
     * They are released when all point reads older than {@link #ticket} have ended. Guarded by
     * {@link #releasing}.
     */
    private List<Retired> ending = List.of();

    private long ticket;

    /** The size of the files whose deletion is deferred. */
    private volatile long deferredBytes;

    /**
     * The objects that await release. It is a set because a retry after an error retires the same
     * objects again. Guarded by this.
     */
    private final Set<Retired> retired = new LinkedHashSet<>();

    /**
     * Creates the task.
     *
     * @param spaceWait notified after each release
     * @param signal wakes this task
     * @param ownsFiles whether to delete released files; false if another process owns them
     */
    public Reclaimer(
            Directory directory,
            ReadState state,
            Log log,
            FinishedSegments finished,
            SpaceWait spaceWait,
            Scheduler scheduler,
            Signal signal,
            boolean ownsFiles) {
        this.directory = directory;
        this.state = state;
        this.reads = state.readers().pointReads();
        this.log = log;
        this.finished = finished;
        this.spaceWait = spaceWait;
        this.scheduler = scheduler;
        this.signal = signal;
        this.ownsFiles = ownsFiles;
    }

    /** Retires a memtable that was replaced by a rebuilt one. Its segment stays in use. */
    public void retire(Memtable memtable) {
        add(new Retired.FormerMemtable(memtable, List.of(), true));
    }

    /**
     * Retires a flushed segment and its memtable. The current view may still contain them, but no
     * later view may.
     *
     * @param stays whether tables point to values in the segment, so that it stays in the value log
     */
    public void retire(Memtable memtable, Segment segment, boolean stays) {
        add(new Retired.FormerMemtable(memtable, List.of(segment), stays));
    }

    /** Retires a value segment that no table points to. The current view may still contain it. */
    public void retire(ValueSegment segment) {
        add(new Retired.Values(segment));
    }

    /** Retires a table that no version lists. The current view may still contain it. */
    public void retire(OpenTable table) {
        add(new Retired.File(table));
    }

    private synchronized void add(Retired unneeded) {
        retired.add(unneeded);
        signal.send();
    }

    /**
     * Releases unreachable objects on the calling thread, to reclaim disk space before more is
     * used. Engine threads only. An I/O failure is left to the task, which is already signalled and
     * will report it.
     */
    public void releaseNow() {
        try {
            run();
        } catch (IOException e) {
            // The task retries and reports the failure.
        }
    }

    @Override
    public long run() throws IOException {
        releasing.lock();
        try {
            long wait = Math.min(releaseUnreachable(), tidyLog());
            deferredBytes = directory.retryDiscards();
            return deferredBytes > 0 ? Math.min(wait, DISCARD_RETRY_MILLIS) : wait;
        } finally {
            releasing.unlock();
        }
    }

    private long tidyLog() throws IOException {
        long next = finished.tidy(scheduler.millis());
        return next == FinishedSegments.NEVER
                ? Scheduler.UNTIL_WOKEN
                : Math.max(1, next - scheduler.millis());
    }

    private long releaseUnreachable() throws IOException {
        assert releasing.isHeldByCurrentThread() : "requires the release lock";
        if (ending.isEmpty()) {
            List<Retired> waiting = waiting();
            Set<View> live = waiting.isEmpty() ? Set.of() : state.readers().liveViews();
            ending = waiting.stream().filter(candidate -> !isReachable(candidate, live)).toList();
            ticket = reads.ticket();
        }
        if (ending.isEmpty()) {
            return Scheduler.UNTIL_WOKEN;
        }
        if (!reads.await(ticket)) {
            return RETRY_MILLIS;
        }
        List<Retired> unreachable = ending;
        ending = List.of(); // failed releases are found again by the next run
        boolean isBusy = false;
        for (Retired candidate : unreachable) {
            try {
                release(candidate);
                forget(candidate);
            } catch (IllegalStateException e) {
                isBusy = true; // a native call is using the mapping
            }
        }
        spaceWait.freed();
        // Unless a mapping is busy, continue with the objects that were retired meanwhile.
        return isBusy ? RETRY_MILLIS : releaseUnreachable();
    }

    private synchronized List<Retired> waiting() {
        return List.copyOf(retired);
    }

    private synchronized void forget(Retired released) {
        retired.remove(released);
    }

    private static boolean isReachable(Retired candidate, Set<View> live) {
        for (View view : live) {
            boolean holds =
                    switch (candidate) {
                        case Retired.FormerMemtable former ->
                                view.holds(former.memtable())
                                        || former.segment().stream().anyMatch(view::holds);
                        case Retired.File file -> view.holds(file.table().table());
                        case Retired.Values values -> view.holds(values.segment());
                    };
            if (holds) {
                return true;
            }
        }
        return false;
    }

    private void release(Retired candidate) throws IOException {
        switch (candidate) {
            case Retired.FormerMemtable former -> {
                former.memtable().close();
                for (Segment segment : former.segment()) {
                    fsyncIfHeld(segment);
                    log.release(segment);
                    // Disable fsyncs before unmapping, since another thread may be about to start
                    // one.
                    segment.closeFile();
                    if (!former.stays()) {
                        segment.close();
                        finish(segment.header().number(), segment.name(), segment.capacity());
                    }
                }
            }
            case Retired.File file -> {
                file.table().close();
                delete(file.table().table().name());
            }
            case Retired.Values values -> {
                ValueSegment segment = values.segment();
                segment.close();
                if (SegmentId.isOfLog(segment.id())) {
                    finish(segment.id(), segment.name(), segment.fileBytes());
                } else {
                    delete(segment.name());
                }
            }
        }
    }

    private void finish(long number, String name, long bytes) throws IOException {
        if (ownsFiles) {
            finished.add(number, name, bytes, scheduler.millis());
        }
    }

    private void delete(String name) throws IOException {
        if (ownsFiles && directory.list().contains(name)) {
            directory.discard(name);
        }
    }

    /**
     * Fsyncs a flushed segment if a hold retains the log for a change feed or a backup. The flush
     * may have skipped the fsync if the hold did not exist yet.
     */
    private void fsyncIfHeld(Segment segment) {
        try {
            if (finished.isHeldNow()) {
                log.fsyncSealed(segment);
            }
        } catch (IOException e) {
            // Ignored, because the store's data is safe in tables. At worst, the change feed or
            // backup finds the segment corrupt after a power loss.
        }
    }

    /**
     * Releases all retired objects, regardless of readers. Call it when the store closes. A file
     * that cannot be deleted stays until the next open.
     */
    public void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        for (Retired candidate : waiting()) {
            cleanup.run(() -> {
                release(candidate);
                forget(candidate);
            });
        }
        cleanup.finish();
    }

    /**
     * Returns the size in bytes of the obsolete files that are kept for readers, change feeds,
     * backups or other programs.
     */
    public long waitingBytes() {
        long bytes = finished.heldBytes() + deferredBytes;
        for (Retired candidate : waiting()) {
            bytes +=
                    switch (candidate) {
                        case Retired.FormerMemtable former ->
                                former.stays()
                                        ? 0
                                        : former.segment().stream()
                                                .mapToLong(Segment::capacity)
                                                .sum();
                        case Retired.File file -> file.table().table().properties().fileBytes();
                        case Retired.Values values -> values.segment().fileBytes();
                    };
        }
        return bytes;
    }
}
