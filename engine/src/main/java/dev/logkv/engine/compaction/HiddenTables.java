package dev.logkv.engine.compaction;

import dev.logkv.LogKVException;
import dev.logkv.engine.compaction.Plan.TableOfRun;
import dev.logkv.engine.entry.RangeDeletion;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Finds tables that no reader can see, because a range tombstone in a newer run covers them
 * entirely. They can be dropped without a compaction. A compaction needs free space before it
 * reclaims any, and a drop does not, so deleting a range or a bucket frees space even on a full
 * disk.
 */
public final class HiddenTables {

    private HiddenTables() {}

    /**
     * Returns the hidden tables of a version.
     *
     * @param oldestSnapshot sequence number of the oldest snapshot, or the newest visible sequence
     *     number if there is none
     */
    public static List<TableOfRun> of(Version version, OpenFiles files, long oldestSnapshot) {
        Set<TableOfRun> hidden = new LinkedHashSet<>();
        for (Run run : version.runs()) {
            for (TableMeta table : run.tables()) {
                if (table.properties().rangeDeletions() > 0) {
                    for (RangeDeletion deletion : deletionsOf(run, table, files::table)) {
                        if (deletion.sequence() <= oldestSnapshot) {
                            add(hidden, version.olderThan(run.id()), deletion);
                        }
                    }
                }
            }
        }
        return List.copyOf(hidden);
    }

    /**
     * Returns a table's range tombstones, or none if it is unreadable. The read or compaction that
     * needs the table reports the error.
     */
    static List<RangeDeletion> deletionsOf(Run run, TableMeta table, LongFunction<Table> tables) {
        try {
            return new TableInput(run.id(), table, tables.apply(table.number())).rangeDeletions();
        } catch (LogKVException.Corruption | UncheckedIOException | InternalError e) {
            return List.of();
        }
    }

    private static void add(Set<TableOfRun> hidden, List<Run> older, RangeDeletion deletion) {
        for (Run run : older) {
            for (TableMeta table : run.overlapping(deletion.from(), deletion.to())) {
                if (deletion.sequence() > table.properties().sequenceMax()
                        && deletion.from().compareTo(table.first()) <= 0
                        && deletion.to().compareTo(table.last()) > 0) {
                    hidden.add(new TableOfRun(run.id(), table.number()));
                }
            }
        }
    }
}
