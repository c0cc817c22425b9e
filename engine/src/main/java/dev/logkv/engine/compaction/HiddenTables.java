package dev.logkv.engine.compaction;

import dev.logkv.LogKVException;
import dev.logkv.engine.compaction.Plan.TableOfRun;
import dev.logkv.engine.entry.RangeDeletion;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableProperties;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Finds tables that no reader can see: a range tombstone in a newer run covers them entirely, or
 * all their entries have expired. They can be dropped without a compaction. A compaction needs free
 * space before it reclaims any, and a drop does not, so deleting a range or a bucket frees space
 * even on a full disk.
 */
public final class HiddenTables {

    private HiddenTables() {}

    /** Returns the hidden tables of a store. */
    static List<TableOfRun> of(GarbageSurvey.Subject subject) {
        Version version = subject.version();
        Stripes stripes = new Stripes(subject.snapshots());
        Set<TableOfRun> hidden = new LinkedHashSet<>();
        for (Run run : version.runs()) {
            List<Run> older = version.olderThan(run.id());
            for (TableMeta table : run.tables()) {
                if (isAllExpired(table.properties(), subject.nowMillis())
                        && !Picker.overlapsAny(older, table)) {
                    hidden.add(new TableOfRun(run.id(), table.number()));
                } else if (table.properties().rangeDeletions() > 0) {
                    for (RangeDeletion deletion : deletionsOf(run, table, subject.tables())) {
                        add(hidden, older, deletion, stripes);
                    }
                }
            }
        }
        return List.copyOf(hidden);
    }

    private static boolean isAllExpired(TableProperties table, long nowMillis) {
        return table.entries() > 0
                && table.expiring() == table.entries()
                && table.rangeDeletions() == 0
                && table.expiryMaxMillis() <= nowMillis;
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

    private static void add(
            Set<TableOfRun> hidden, List<Run> older, RangeDeletion deletion, Stripes stripes) {
        int stripe = stripes.of(deletion.sequence());
        for (Run run : older) {
            for (TableMeta table : run.overlapping(deletion.from(), deletion.to())) {
                if (deletion.sequence() > table.properties().sequenceMax()
                        && stripe < stripes.count()
                        && stripe == stripes.of(table.properties().sequenceMin())
                        && deletion.from().compareTo(table.first()) <= 0
                        && deletion.to().compareTo(table.last()) > 0) {
                    hidden.add(new TableOfRun(run.id(), table.number()));
                }
            }
        }
    }
}
