package dev.logkv.engine.store.background;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.fs.FileSweep;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.store.read.Pin;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Verifies the checksums of a store's tables and value segments, in slices. Corruption in cold or
 * deleted data fails every backup, but no read or compaction would find it. A <i>pass</i> verifies
 * the files that exist when it starts, and skips any that are deleted before it reaches them. Not
 * thread-safe.
 */
final class Scrub {

    /**
     * The part of a table or value segment that the pass has yet to verify.
     *
     * @param isGuess whether the offset is arbitrary, rather than the start of a checksummed part
     */
    private record Remainder(
            boolean isTable, long number, long fileBytes, long from, boolean isGuess) {
        Remainder at(long offset, boolean guessed) {
            return new Remainder(isTable, number, fileBytes, offset, guessed);
        }
    }

    /** Verifies an entire file, and throws {@link LogKVException.Corruption} if it is corrupt. */
    private interface Examination {
        void run() throws IOException;
    }

    private final CompactionContext context;
    private final Consumer<LogKVException.Io> unreadable;
    private final Deque<Remainder> pass = new ArrayDeque<>();

    /**
     * @param unreadable receives the error for a file that cannot be read. It is not thrown,
     *     because a task's retries would make the store read-only
     */
    Scrub(CompactionContext context, Consumer<LogKVException.Io> unreadable) {
        this.context = context;
        this.unreadable = unreadable;
    }

    /**
     * Begins a pass.
     *
     * @param start the starting position, as a fraction of all bytes, less than 1. The pass wraps
     *     around to cover the bytes before it
     */
    void begin(double start) {
        Version version = context.state().view().version();
        for (Run run : version.runs()) {
            for (TableMeta table : run.tables()) {
                pass.add(
                        new Remainder(
                                true, table.number(), table.properties().fileBytes(), 0, false));
            }
        }
        for (SegmentMeta segment : version.segments()) {
            pass.add(new Remainder(false, segment.id(), segment.fileBytes(), 0, false));
        }
        long skipped = (long) (start * pass.stream().mapToLong(Remainder::fileBytes).sum());
        while (skipped > 0) {
            Remainder file = pass.remove();
            pass.add(file);
            if (skipped < file.fileBytes()) {
                pass.addFirst(file.at(skipped, true));
            }
            skipped -= file.fileBytes();
        }
    }

    boolean isDone() {
        return pass.isEmpty();
    }

    /** Verifies about this many bytes, and returns how many it has read. */
    long verify(long bytes) {
        try (Pin pin = context.state().pin()) {
            View view = pin.view();
            long done = 0;
            while (done < bytes && !isDone() && !context.health().isClosed()) {
                done += verify(view, pass.remove(), bytes - done);
            }
            return done;
        }
    }

    private long verify(View view, Remainder remainder, long bytes) {
        if (remainder.isTable()) {
            Table table = view.table(remainder.number());
            return table == null
                    ? 0
                    : sweep(table.name(), table.sweep(), remainder, bytes, table::checkSums);
        }
        ValueSegment segment = view.valueSegment(remainder.number());
        return segment == null
                ? 0
                : sweep(segment.name(), segment.sweep(), remainder, bytes, segment::checkRecords);
    }

    /**
     * Verifies part of a file, queues the rest, and returns the number of bytes covered. After a
     * mismatch or an error, examines the whole file instead.
     */
    private long sweep(
            String name,
            FileSweep sweep,
            Remainder remainder,
            long bytes,
            Examination examination) {
        try (StoreFile file = context.directory().open(name)) {
            long from = remainder.isGuess() ? sweep.startAfter(remainder.from()) : remainder.from();
            long reached = sweep.verify(file, from, from + bytes);
            if (reached != FileSweep.MISMATCH) {
                if (reached < remainder.fileBytes()) {
                    pass.addFirst(remainder.at(reached, false));
                }
                return reached - remainder.from();
            }
        } catch (LogKVException.Corruption | IOException | InternalError ignored) {
            // The full check below distinguishes corruption, unreadable pages and transient errors.
        }
        try {
            try {
                examination.run();
            } finally {
                // Throw any pending I/O error, so that an unreadable page is not reported as
                // corruption.
                MappedReads.settle();
            }
        } catch (LogKVException.Corruption cause) {
            context.health().reportCorruption(cause);
        } catch (IOException | InternalError e) {
            unreadable.accept(new LogKVException.Io("cannot read " + name + " to verify it", e));
        }
        return remainder.fileBytes();
    }
}
