package dev.logkv.engine.tool;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.tree.version.LiveManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The flushed log that a store keeps for one backup repository.
 *
 * @param repository its path or URL, or a hash of a long one
 * @param keptBytes the size of the kept files
 * @param moved when a backup last released a part of the log, or else when the hold began
 */
public record BackupHold(String repository, long keptBytes, Instant moved) {

    /** Returns the holds of a store, which may be open in any process. */
    public static List<BackupHold> of(Path store) throws IOException {
        var found = new ArrayList<BackupHold>();
        try (Directory directory = new DiskFileSystem().openDirectoryForReading(store)) {
            long logBegins =
                    LiveManifest.read(directory, stored -> stored).version().log().number();
            var holds = new Holds(directory);
            for (String name : holds.names()) {
                Hold hold = name.startsWith(Hold.BACKUP_PREFIX) ? holds.readIfIntact(name) : null;
                if (hold != null && !hold.isMarker()) {
                    found.add(
                            new BackupHold(
                                    name.substring(Hold.BACKUP_PREFIX.length()),
                                    LogFiles.of(directory).bytes(hold.from().segment(), logBegins),
                                    Instant.ofEpochMilli(hold.movedMillis())));
                }
            }
        }
        return found;
    }
}
