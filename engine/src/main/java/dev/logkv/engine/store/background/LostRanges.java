package dev.logkv.engine.store.background;

import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.table.CorruptTable;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.tree.compaction.CorruptSegment;
import dev.logkv.engine.tree.compaction.RunLookup;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the key ranges that must be deleted before the corrupt files of a version can be removed.
 * Each range is within one bucket. Methods throw {@link dev.logkv.LogKVException.Corruption} if the
 * bucket catalog is corrupt. Not thread-safe.
 */
final class LostRanges {

    private final Version version;
    private final LongFunction<Table> tables;
    private @Nullable FlushedCatalog catalog;

    LostRanges(Version version, LongFunction<Table> tables) {
        this.version = version;
        this.tables = tables;
    }

    /**
     * Returns the unreadable key ranges of a corrupt table, except those that were already deleted
     * at the sequence number {@code snapshot}.
     */
    List<KeySpan> of(CorruptTable table, Run run, TableMeta meta, long snapshot) {
        RunLookup newer = RunLookup.above(run, version, tables);
        return table.lost(meta.first()).stream()
                .flatMap(span -> newer.undeleted(span, snapshot).stream())
                .flatMap(span -> catalog().split(span, snapshot).stream())
                .toList();
    }

    /** Returns the keys whose current values are corrupt. */
    List<KeySpan> of(CorruptSegment segment) {
        return segment.currentKeys(new RunLookup(version.runs(), tables)).stream()
                .flatMap(key -> catalog().split(KeySpan.closed(key, key), Long.MAX_VALUE).stream())
                .toList();
    }

    FlushedCatalog catalog() {
        if (catalog == null) {
            catalog = new FlushedCatalog(version, tables);
        }
        return catalog;
    }
}
