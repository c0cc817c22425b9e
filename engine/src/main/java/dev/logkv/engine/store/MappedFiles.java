package dev.logkv.engine.store;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileStamp;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.StoredManifest;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a table or value segment of a read-only store was replaced by another file with the
 * same name. A plain copy of a store has the same store id, but assigns the same numbers to
 * different files. Not thread-safe.
 */
final class MappedFiles {

    private final Directory directory;
    private final Map<String, Object> known = new HashMap<>();
    private final Set<String> listed = new HashSet<>();

    MappedFiles(Directory directory) {
        this.directory = directory;
    }

    /**
     * Records the files of a version before they are opened.
     *
     * @throws dev.logkv.LogKVException.Corruption if a known name refers to another file
     */
    void check(Version version) throws IOException {
        listed.clear();
        for (Run run : version.runs()) {
            for (TableMeta table : run.tables()) {
                String name = TableFiles.name(table.number());
                check(name, directory.stamp(name));
            }
        }
        for (SegmentMeta segment : version.segments()) {
            String name = SegmentFiles.name(segment.id());
            FileStamp stamp = directory.stamp(name);
            // Compare only the file's identity, not its modification time, which can change long
            // after a write through a mapping.
            check(name, stamp == null ? null : stamp.key());
        }
    }

    private void check(String name, @Nullable Object found) {
        listed.add(name);
        if (found != null && !known.computeIfAbsent(name, ignored -> found).equals(found)) {
            throw StoredManifest.replaced(name);
        }
    }

    /**
     * Forgets the files of earlier versions. Call it once the last checked version is visible to
     * readers.
     */
    void forgetUnlisted() {
        known.keySet().retainAll(listed);
    }
}
