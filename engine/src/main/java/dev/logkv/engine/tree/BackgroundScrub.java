package dev.logkv.engine.tree;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileSweep;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.read.View;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.Signal;
import dev.logkv.engine.task.Task;
import dev.logkv.engine.version.Version;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The background task that verifies all tables and value segments at a limited rate, to find
 * corruption in data that is never read.
 *
 * <p>A <i>pass</i> covers the files that the store has at its start. It starts at a random byte, so
 * processes that are too short for a pass still cover everything over time. It proceeds in slices
 * and sleeps between them. A {@link FileSweep} does the reading, and {@link Scrub} examines a file
 * that fails it. A file that cannot be read is reported and skipped: the scrub never makes the
 * store read-only.
 */
public final class BackgroundScrub implements Task {

    /** The delay after the open, and the least time from one pass to the next. */
    private static final long PAUSE_MILLIS_MIN = 1_000;

    /** The time from one pass to the next grows with the store's uptime, up to this. */
    private static final long PAUSE_MILLIS_MAX = 3_600_000;

    /** Large enough to make wake-ups rare, and small enough not to delay a close. */
    private static final long SLICE_BYTES_MAX = 8 << 20;

    /** The part of a table or value segment that the pass has yet to verify. */
    private record Remainder(
            boolean isTable, long number, long fileBytes, long from, boolean isGuess) {
        Remainder at(long offset, boolean guessed) {
            return new Remainder(isTable, number, fileBytes, offset, guessed);
        }
    }

    private final Directory directory;
    private final ReadState state;
    private final Health health;
    private final Scheduler scheduler;
    private final InstantSource clock;
    private final Signal signal;
    private final long bytesPerSecond;
    private final long openedMillis;
    private final Deque<Remainder> pass = new ArrayDeque<>();

    private long sliceBytes;
    private long dueMillis;
    private long nextPassMillis;

    /** Whether the task sleeps without a timer, because the store has no files. */
    private volatile boolean awaitsFiles;

    /**
     * @param bytesPerSecond the rate limit, at least 1
     * @param signal wakes this task
     */
    public BackgroundScrub(CompactionContext context, long bytesPerSecond, Signal signal) {
        this.directory = context.directory();
        this.state = context.state();
        this.health = context.health();
        this.scheduler = context.scheduler();
        this.clock = context.clock();
        this.signal = signal;
        this.bytesPerSecond = bytesPerSecond;
        this.openedMillis = scheduler.millis();
        this.dueMillis = openedMillis + PAUSE_MILLIS_MIN;
        this.sliceBytes = Math.min(bytesPerSecond, SLICE_BYTES_MAX);
        context.tables().onShown(this::wakeIfWaiting);
    }

    private void wakeIfWaiting() {
        if (awaitsFiles) {
            signal.send();
        }
    }

    @Override
    public long run() {
        long now = scheduler.millis();
        if (awaitsFiles) {
            dueMillis = now + PAUSE_MILLIS_MIN;
        }
        awaitsFiles = true; // before the view is read, or a new table could be missed
        if (state.view().version().runs().isEmpty()) {
            return Scheduler.UNTIL_WOKEN;
        }
        awaitsFiles = false;
        if (now >= dueMillis) {
            if (pass.isEmpty()) {
                beginPass(now);
            }
            long bytes = Math.max(verifySlice(), sliceBytes);
            sliceBytes = Math.min(2 * sliceBytes, SLICE_BYTES_MAX);
            dueMillis = now + Math.ceilDiv(Math.max(bytes, sliceBytes) * 1000, bytesPerSecond);
            dueMillis = pass.isEmpty() ? Math.max(dueMillis, nextPassMillis) : dueMillis;
        }
        return Math.max(1, dueMillis - scheduler.millis());
    }

    private void beginPass(long now) {
        nextPassMillis = now + Math.clamp(now - openedMillis, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
        List<Remainder> files = filesOf(state.view().version());
        if (files.isEmpty()) {
            return;
        }
        long all = files.stream().mapToLong(Remainder::fileBytes).sum();
        long start = new SplittableRandom(clock.millis()).nextLong(all);
        int first = 0;
        while (start >= files.get(first).fileBytes()) {
            start -= files.get(first++).fileBytes();
        }
        pass.add(files.get(first).at(start, true));
        Collections.rotate(files, -(first + 1)); // the first file is also the last, from its start
        pass.addAll(files);
    }

    private static List<Remainder> filesOf(Version version) {
        List<Remainder> files = new ArrayList<>();
        version.runs().stream()
                .flatMap(run -> run.tables().stream())
                .forEach(
                        table ->
                                files.add(
                                        new Remainder(
                                                true,
                                                table.number(),
                                                table.properties().fileBytes(),
                                                0,
                                                false)));
        version.segments()
                .forEach(
                        segment ->
                                files.add(
                                        new Remainder(
                                                false,
                                                segment.id(),
                                                segment.fileBytes(),
                                                0,
                                                false)));
        return files;
    }

    /** Returns the number of bytes that it has read. */
    private long verifySlice() {
        View view = state.pin();
        try {
            long done = 0;
            while (done < sliceBytes && !pass.isEmpty() && !health.isClosed()) {
                done += verify(view, pass.remove(), sliceBytes - done);
            }
            return done;
        } finally {
            state.unpin(view);
        }
    }

    private long verify(View view, Remainder remainder, long bytes) {
        if (remainder.isTable()) {
            Table table = view.table(remainder.number());
            return table == null
                    ? 0
                    : sweep(table.name(), table.sweep(), remainder, bytes, table::checkSumsAgain);
        }
        ValueSegment segment = view.valueSegment(remainder.number());
        return segment == null
                ? 0
                : sweep(segment.name(), segment.sweep(), remainder, bytes, segment::checkRecords);
    }

    /** Sweeps part of a file, and puts what is left of it back into the pass. */
    private long sweep(
            String name,
            FileSweep sweep,
            Remainder remainder,
            long bytes,
            Scrub.Check examination) {
        try (StoreFile file = directory.open(name)) {
            long from = remainder.isGuess() ? sweep.startAfter(remainder.from()) : remainder.from();
            long reached = sweep.verify(file, from, from + bytes);
            if (reached != FileSweep.MISMATCH) {
                if (reached < remainder.fileBytes()) {
                    pass.addFirst(remainder.at(reached, false));
                }
                return reached - remainder.from();
            }
        } catch (LogKVException.Corruption | IOException | InternalError _) {
            // the examination tells corruption from an unreadable page and a passing failure
        }
        LogKVException.Io unreadable = Scrub.verify(name, examination, health::reportCorruption);
        if (unreadable != null) {
            health.report(new Event.TaskFailed("scrub", 1, 0, unreadable));
        }
        return remainder.fileBytes();
    }
}
