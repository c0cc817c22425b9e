package dev.logkv.engine.tree.compaction.policy;

import dev.logkv.engine.tree.compaction.Plan.TableOfRun;
import dev.logkv.engine.tree.compaction.Relocation;
import dev.logkv.engine.tree.compaction.Tree;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.List;
import java.util.Map;

/**
 * The garbage of a store, as measured by the {@link GarbageSurvey}. It excludes values that no
 * table points to any more, because the version records their size exactly.
 *
 * @param tables the garbage of the tables that have been sampled, by table number
 * @param hidden the {@link HiddenTables}
 * @param logBytes the garbage in the unflushed log
 * @param nextExpiryMillis when expiry next adds to the garbage, or {@link #NEVER}
 * @param isCurrent whether all tables were measured after the last write, flush or expiry
 */
public record Garbage(
        Map<Long, TableGarbage> tables,
        List<TableOfRun> hidden,
        long logBytes,
        long nextExpiryMillis,
        boolean isCurrent) {

    public static final long NEVER = Long.MAX_VALUE;

    TableGarbage of(TableMeta table) {
        return tables.getOrDefault(table.number(), TableGarbage.NONE);
    }

    /**
     * Returns the bytes that flushes and compactions can reclaim. Tables that have not been sampled
     * yet count like the average of the others.
     */
    public long reclaimableBytes(Version version) {
        double garbage = 0;
        long sampled = 0;
        long all = 0;
        for (TableMeta table : new Tree(version).tables()) {
            long bytes = GarbageSurvey.weightOf(table);
            garbage += of(table).total();
            sampled += tables.containsKey(table.number()) ? bytes : 0;
            all += bytes;
        }
        return (long) (garbage * all / Math.max(1, sampled))
                + version.segments().stream().mapToLong(Relocation::reclaimable).sum()
                + logBytes;
    }
}
