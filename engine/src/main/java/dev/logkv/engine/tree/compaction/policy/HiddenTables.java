package dev.logkv.engine.tree.compaction.policy;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.tree.compaction.Plan.TableOfRun;
import dev.logkv.engine.tree.compaction.RunLookup;
import dev.logkv.engine.tree.compaction.Stripes;
import dev.logkv.engine.tree.compaction.Tree;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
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
                        && !Tree.overlapsAny(older, table)) {
                    hidden.add(new TableOfRun(run.id(), table.number()));
                } else if (table.properties().rangeDeletions() > 0) {
                    for (Run below : older) {
                        for (TableMeta covered : below.overlapping(table.first(), table.last())) {
                            if (hides(run, table, covered, subject.tables(), stripes)) {
                                hidden.add(new TableOfRun(below.id(), covered.number()));
                            }
                        }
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
     * Returns whether one range tombstone of a table covers all of an older table, with no snapshot
     * in between. A lookup of the first key rules out most tables without listing the tombstones.
     */
    private static boolean hides(
            Run run,
            TableMeta table,
            TableMeta older,
            LongFunction<Table> tables,
            Stripes stripes) {
        int stripe = stripes.of(older.properties().sequenceMin());
        if (stripe == stripes.count()
                || table.first().compareTo(older.first()) > 0
                || table.last().compareTo(older.last()) <= 0) {
            return false;
        }
        long snapshot = stripes.end(stripe);
        long newerThan = older.properties().sequenceMax();
        try {
            BucketKey first = older.first();
            if (tables.apply(table.number())
                            .rangeDeletions()
                            .covering(first.bucket(), first.key(), snapshot)
                    <= newerThan) {
                return false;
            }
        } catch (LogKVException.Corruption | UncheckedIOException | InternalError ignored) {
            return false;
        }
        return RunLookup.deletionsOf(run, table, tables).stream()
                .anyMatch(deletion ->
                        deletion.sequence() > newerThan
                                && deletion.sequence() <= snapshot
                                && deletion.from().compareTo(older.first()) <= 0
                                && deletion.to().compareTo(older.last()) > 0);
    }
}
