package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.store.checkpoint.StoredState;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Tells a new backup which of the store's files it may share without reading them. */
public interface UnchangedFiles {

    /**
     * Returns backed-up files that equal the store's files of the same name.
     *
     * @param previous the backup whose log the store continues, or null
     */
    List<StoredFile> find(StoredState state, @Nullable StoredBackup previous) throws IOException;

    /**
     * Selects the previous backup's files that the store's manifest still describes in the same
     * way. Selects none if the encryption key has changed, because all files must then be uploaded
     * again.
     */
    static UnchangedFiles byManifest(ObjectStore objects) {
        return (state, previous) -> {
            if (previous == null || !hasCurrentKey(previous.files(), objects)) {
                return List.of();
            }
            Map<String, Object> now = descriptions(state.version());
            Map<String, Object> before = descriptions(previous.version());
            before.entrySet().retainAll(now.entrySet());
            return previous.files().stream()
                    .filter(file -> before.containsKey(RepositoryFiles.storeName(file.name())))
                    .toList();
        };
    }

    /** Returns the immutable facts that a version has about each of its files, by file name. */
    private static Map<String, Object> descriptions(Version version) {
        Map<String, Object> all = new HashMap<>();
        version.runs().stream()
                .flatMap(run -> run.tables().stream())
                .forEach(table -> all.put(TableFiles.name(table.number()), table.properties()));
        version.segments()
                .forEach(segment -> all.put(SegmentFiles.name(segment.id()), segment.fileBytes()));
        return all;
    }

    /**
     * Checks one chunk's digest, which depends on the key. All files of a backup have the same key.
     */
    private static boolean hasCurrentKey(List<StoredFile> files, ObjectStore objects)
            throws IOException {
        StoredFile file =
                files.stream().min(Comparator.comparingLong(StoredFile::bytes)).orElse(null);
        if (!objects.isEncrypted() || file == null) {
            return true;
        }
        Chunk chunk = file.chunks().getLast();
        try {
            return objects.digest(objects.read(chunk.name(file.name()))).equals(chunk.digest());
        } catch (LogKVException.Corruption unreadable) {
            return false;
        }
    }
}
