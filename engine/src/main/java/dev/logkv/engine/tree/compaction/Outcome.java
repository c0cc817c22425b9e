package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.tree.version.Edit;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.VersionChange;
import java.util.List;

/**
 * The result of a flush or a compaction step: a version edit and the files that it adds. The files
 * are already synced, but the directory must be synced before the edit is installed. If the edit is
 * not installed, the files must be deleted.
 *
 * @param edit the edit that produces the new version
 * @param tables the new tables, in key order; empty if tables were only moved or dropped
 * @param segments the new value segments
 */
public record Outcome(Edit edit, List<TableMeta> tables, List<VersionChange.AddSegment> segments) {

    /** The result of a step that has found nothing to change. */
    public static final Outcome NONE = new Outcome(new Edit(List.of()), List.of(), List.of());

    public Outcome {
        tables = List.copyOf(tables);
        segments = List.copyOf(segments);
    }
}
