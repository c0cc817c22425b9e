package dev.logkv.engine.write;

import dev.logkv.engine.entry.SegmentId;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.read.PointReads;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.read.View;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.Signal;
import dev.logkv.engine.task.Task;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Releases what no reader can reach any more: memtables that were flushed or built again, segments
 * and tables that no version lists. Each waits here until no view with it is pinned, and until the
 * {@link PointReads} that were under way have ended; then its memory is freed, its mapping closed
 * and its file deleted or recycled, in that order, so that the device gets its space back.
 */
public final class Reclaimer implements Task {

    private static final long RETRY_MILLIS = 20;

    /** Something that new readers do not see. */
    private sealed interface Retired {

        /**
         * An index, and the segment under it if that is not part of the log any more. A view may
         * have the segment under another index, one that was built again since.
         *
         * @param stays whether tables point to values in the segment
         */
        record Index(Memtable memtable, List<Segment> segment, boolean stays) implements Retired {}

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

    /** One at a time: what two release at once would be closed twice. */
    private final ReentrantLock releasing = new ReentrantLock();

    /**
     * What no view holds, and waits for the reads of a ticket to end. Guarded by {@link
     * #releasing}.
     */
    private List<Retired> ending = List.of();

    private long ticket;

    /** Guarded by this. A set: after an error the same things come again. */
    private final Set<Retired> retired = new LinkedHashSet<>();

    /**
     * @param spaceWait told when something was released
     * @param signal has this run
     * @param ownsFiles whether to delete what is released, or to leave that to another process
     */
    public Reclaimer(
            Directory directory,
            ReadState state,
            PointReads reads,
            Log log,
            FinishedSegments finished,
            SpaceWait spaceWait,
            Scheduler scheduler,
            Signal signal,
            boolean ownsFiles) {
        this.directory = directory;
        this.state = state;
        this.reads = reads;
        this.log = log;
        this.finished = finished;
        this.spaceWait = spaceWait;
        this.scheduler = scheduler;
        this.signal = signal;
        this.ownsFiles = ownsFiles;
    }

    /** Takes an index that was built again, over a segment that stays. */
    public void retire(Memtable memtable) {
        add(new Retired.Index(memtable, List.of(), true));
    }

    /**
     * Takes a segment that is in tables, and its index. No later view may have it; the present one
     * may still.
     *
     * @param stays whether tables point to values in it, so that only the log is done with it
     */
    public void retire(Memtable memtable, Segment segment, boolean stays) {
        add(new Retired.Index(memtable, List.of(segment), stays));
    }

    /** Takes a segment that no table points to any more; the present view may still. */
    public void retire(ValueSegment segment) {
        add(new Retired.Values(segment));
    }

    /** Takes a table that no version lists any more; the present view may still. */
    public void retire(OpenTable table) {
        add(new Retired.File(table));
    }

    private synchronized void add(Retired unneeded) {
        retired.add(unneeded);
        signal.send();
    }

    /**
     * Releases what nobody reads at once, on the calling thread, so that the device has its space
     * back before more is taken. Engine threads only. What fails is left to the task, which is
     * signalled already, and fails with it.
     */
    public void releaseNow() {
        try {
            run();
        } catch (IOException e) {
            // the task meets it again
        }
    }

    @Override
    public long run() throws IOException {
        releasing.lock();
        try {
            return Math.min(releaseUnreachable(), tidyLog());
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
        if (ending.isEmpty()) {
            ending = waiting().stream().filter(candidate -> !isReachable(candidate)).toList();
            ticket = reads.ticket();
        }
        if (ending.isEmpty()) {
            return Scheduler.UNTIL_WOKEN;
        }
        if (!reads.await(ticket)) {
            return RETRY_MILLIS;
        }
        List<Retired> unreachable = ending;
        ending = List.of(); // what fails now is found again
        boolean isBusy = false;
        for (Retired candidate : unreachable) {
            try {
                release(candidate);
                forget(candidate);
            } catch (IllegalStateException e) {
                isBusy = true; // a native call is in the mapping at this moment
            }
        }
        spaceWait.freed();
        return isBusy ? RETRY_MILLIS : releaseUnreachable(); // what came since
    }

    private synchronized List<Retired> waiting() {
        return List.copyOf(retired);
    }

    private synchronized void forget(Retired released) {
        retired.remove(released);
    }

    private boolean isReachable(Retired candidate) {
        for (View view : state.liveViews()) {
            boolean holds =
                    switch (candidate) {
                        case Retired.Index index ->
                                view.holds(index.memtable())
                                        || index.segment().stream().anyMatch(view::holds);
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
            case Retired.Index index -> {
                index.memtable().close();
                for (Segment segment : index.segment()) {
                    forceIfHeld(segment);
                    log.release(segment);
                    segment.closeFile(); // a force of it may begin at any moment
                    if (!index.stays()) {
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
        if (ownsFiles) {
            directory.deleteIfPresent(name);
        }
    }

    /** Makes a segment durable for somebody who has begun to hold it since the flush. */
    private void forceIfHeld(Segment segment) {
        try {
            if (finished.isHeldNow()) {
                log.forceSealed(segment);
            }
        } catch (IOException e) {
            // All of it is in tables. If power is lost now, its reader is told that it is damaged.
        }
    }

    /**
     * Releases everything, whoever may be reading. When the store is closed. A file that cannot be
     * deleted stays until the store is opened again.
     */
    public void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        for (Retired candidate : waiting()) {
            cleanup.run(
                    () -> {
                        release(candidate);
                        forget(candidate);
                    });
        }
        cleanup.finish();
    }

    /** Returns how many bytes of files wait for readers to let go of them. */
    public long waitingBytes() {
        long bytes = finished.heldBytes();
        for (Retired candidate : waiting()) {
            bytes +=
                    switch (candidate) {
                        case Retired.Index index ->
                                index.stays()
                                        ? 0
                                        : index.segment().stream()
                                                .mapToLong(Segment::capacity)
                                                .sum();
                        case Retired.File file -> file.table().table().properties().fileBytes();
                        case Retired.Values values -> values.segment().fileBytes();
                    };
        }
        return bytes;
    }
}
