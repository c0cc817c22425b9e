package dev.logkv.engine.store.background;

import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.retention.LoadedFiles;
import dev.logkv.engine.store.write.ActiveSegment;
import dev.logkv.engine.store.write.Faults;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.compaction.Outcome;
import dev.logkv.engine.tree.compaction.TreeTools;
import dev.logkv.engine.tree.version.Edit;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.VersionChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Ingests the tables of a bulk load as the newest run of level 0. From there, compaction moves them
 * down without rewriting them if they overlap nothing.
 *
 * <p>The entire log must be flushed at the time of installation, because anything flushed later
 * counts as newer than the load. The log is therefore flushed twice: once while writes continue,
 * and again while writers are stalled for some milliseconds. Engine threads only.
 */
public final class LoadInstaller {

    private final CompactionContext context;
    private final FlushTask flush;
    private final ActiveSegment active;
    private final FinishedSegments finished;
    private final LoadedFiles loaded;

    /** The tables and value segments of a load, and the sequence number of all its entries. */
    public record Loaded(
            List<TableMeta> tables, List<VersionChange.AddSegment> segments, long sequence) {}

    /**
     * @param loaded retains the loaded files for consumers of the log, such as change feeds
     */
    public LoadInstaller(
            CompactionContext context,
            FlushTask flush,
            ActiveSegment active,
            FinishedSegments finished,
            LoadedFiles loaded) {
        this.context = context;
        this.flush = flush;
        this.active = active;
        this.finished = finished;
        this.loaded = loaded;
    }

    /** Returns the tools for writing tables, with sizes that fit the disk budget. */
    public TreeTools tools() throws IOException {
        return context.diskBudget().tools();
    }

    /** Returns whether the free disk space is below what writers must leave free. */
    public boolean isSpaceShort() throws IOException {
        long segment = context.state().view().segments()[0].capacity();
        return context.freeBytes() < context.diskBudget().leftByWriters(segment);
    }

    /**
     * Installs a load, which is then durable and visible.
     *
     * @param before called just before the installation, while writers are blocked; throws to abort
     *     it
     * @return false, with nothing installed and {@code before} not called, if writes or another
     *     load have reached the load's sequence number
     */
    public boolean install(Loaded load, Runnable before) throws IOException {
        if (isOvertaken(load)) {
            return false;
        }
        flush.flush();
        try {
            // Inside the try block, because endLoadStall() is needed even if this call throws.
            context.throttle().beginLoadStall();
            while (!isOvertaken(load)) {
                flush.flush();
                if (active.install(load.sequence(), new Installation(load, before))) {
                    return true;
                }
            }
            return false;
        } finally {
            context.throttle().endLoadStall();
        }
    }

    private boolean isOvertaken(Loaded load) {
        return context.state().visibleSequence() >= load.sequence();
    }

    private final class Installation implements ActiveSegment.Installation {

        private final Loaded load;
        private final Runnable before;

        /**
         * Whether the load's files are retained for consumers of the log, such as change feeds, but
         * not yet marked as complete.
         */
        private boolean isKept;

        Installation(Loaded load, Runnable before) {
            this.load = load;
            this.before = before;
        }

        @Override
        public void install(LogAnchor next) throws IOException {
            before.run();
            isKept = keepForReaders(next.number() - 1, load);
            context.tables().install(outcome(load, next), context.state(), context.reclaimer());
            complete(next);
        }

        private void complete(LogAnchor next) {
            if (isKept) {
                notifyReaders(next.number() - 1);
                isKept = false;
            }
        }

        @Override
        public boolean settle(LogAnchor next) {
            try {
                return context.scheduler().call("load", () -> completeOrRevoke(next));
            } catch (Exception e) {
                throw Faults.rethrow(e);
            }
        }

        /**
         * Resolves an interrupted installation, and returns whether the load took effect. If its
         * manifest edit is durable, the load is published. Otherwise the edit is revoked, so that
         * it cannot reappear after a crash: it would move the start of the log past the segment in
         * which writes continue.
         */
        private boolean completeOrRevoke(LogAnchor next) throws IOException {
            boolean isDurable = context.tables().version().log().equals(next);
            if (isDurable) {
                context.show();
                complete(next);
            } else {
                context.tables().withdraw();
                loaded.delete(next.number() - 1);
            }
            return isDurable;
        }
    }

    /**
     * Retains the loaded files for consumers of the log, and returns whether that succeeded. If
     * not, the consumers are told that changes are missing.
     */
    private boolean keepForReaders(long last, Loaded load) {
        List<String> names = new ArrayList<>();
        load.tables().forEach(table -> names.add(TableFiles.name(table.number())));
        load.segments().forEach(segment -> names.add(SegmentFiles.name(segment.id())));
        try {
            finished.addLoad(last);
            return loaded.begin(last, names);
        } catch (IOException | RuntimeException e) {
            return false;
        }
    }

    private void notifyReaders(long last) {
        try {
            loaded.complete(last);
        } catch (IOException e) {
            // Consumers of the log are notified of a gap, as in keepForReaders.
        }
    }

    private Outcome outcome(Loaded load, LogAnchor next) {
        List<VersionChange> changes = new ArrayList<>(load.segments());
        long run = context.tables().newNumber();
        changes.add(new VersionChange.AddRun(run, 0));
        load.tables().forEach(table -> changes.add(new VersionChange.AddTable(run, table)));
        changes.add(new VersionChange.MoveLog(next));
        return new Outcome(new Edit(changes), load.tables(), load.segments());
    }
}
