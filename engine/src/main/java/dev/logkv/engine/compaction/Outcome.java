package dev.logkv.engine.compaction;

import dev.logkv.engine.version.Edit;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.VersionChange;
import java.util.List;

/**
 * The result of a flush or of a step of compaction. The new files are forced to the device, but the
 * directory must be synced before the edit is installed. If the edit is not installed, the files
 * must be deleted.
 *
 * @param edit leads to the new version
 * @param tables the new tables, in the order of their keys; none if tables were only moved or
 *     dropped
 * @param segments the new segments that values were moved into
 */
public record Outcome(Edit edit, List<TableMeta> tables, List<VersionChange.AddSegment> segments) {

    public Outcome {
        tables = List.copyOf(tables);
        segments = List.copyOf(segments);
    }
}
