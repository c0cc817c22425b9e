package dev.logkv.engine.tree;

import dev.logkv.engine.compaction.Outcome;
import dev.logkv.engine.compaction.TreeTools;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.retention.LoadedFiles;
import dev.logkv.engine.table.TableFiles;
import dev.logkv.engine.version.Edit;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.VersionChange;
import dev.logkv.engine.write.ActiveSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the tables of bulk loads part of the store: as the newest run of level 0, from which merges
 * move them down as they are if they overlap nothing.
 *
 * <p>All of the log has to be in tables at that moment, since what is flushed later counts as
 * newer. So the log is flushed once while others write, and once more, for some milliseconds, while
 * they wait. Engine threads only.
 */
public final class LoadInstaller {

    private final CompactionContext context;
    private final FlushTask flush;
    private final ActiveSegment active;
    private final FinishedSegments finished;
    private final LoadedFiles loaded;

    /** What is to be installed. */
    public record Loaded(
            List<TableMeta> tables, List<VersionChange.AddSegment> segments, long sequence) {}

    /**
     * @param loaded keeps what was loaded for those who read the log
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

    /** Returns what tables are written with that fit the room on the device. */
    public TreeTools tools() throws IOException {
        return context.diskBudget().tools();
    }

    /** Returns whether others need the space that is left. */
    public boolean isSpaceShort() throws IOException {
        long segment = context.state().view().segments()[0].capacity();
        return context.freeBytes() < context.diskBudget().leftByWriters(segment);
    }

    /**
     * Installs a load. Durable and visible when this returns.
     *
     * @param before called right before that, while nobody writes; throws to give up
     */
    public void install(Loaded load, Runnable before) throws IOException {
        flush.flush();
        context.throttle().beginSilence();
        try {
            do {
                flush.flush();
            } while (!active.install(load.sequence(), next -> install(load, next, before)));
        } finally {
            context.throttle().endSilence();
        }
    }

    private void install(Loaded load, LogAnchor next, Runnable before) throws IOException {
        before.run();
        long last = next.number() - 1;
        boolean isKept = keepForReaders(last, load);
        try {
            context.tables().install(outcome(load, next), context.state(), context.reclaimer());
        } catch (Throwable t) {
            withdraw(next, t);
            throw t;
        }
        if (isKept) {
            tellReaders(last);
        }
    }

    /**
     * The log goes on where it is, so the edit must not come back: it has the log begin after that.
     * Where that is not certain, nothing may be written any more.
     */
    private void withdraw(LogAnchor next, Throwable failure) {
        try {
            if (context.tables().version().log().equals(next)) {
                throw new IllegalStateException("it could not be shown to readers");
            }
            context.tables().withdraw();
            loaded.delete(next.number() - 1);
        } catch (Throwable t) {
            failure.addSuppressed(t);
            context.health()
                    .poison("a bulk load was stored in part: open the store again", failure);
        }
    }

    /** Without this, whoever follows the log is told that something is missing. */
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

    private void tellReaders(long last) {
        try {
            loaded.complete(last);
        } catch (IOException e) {
            // as above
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
