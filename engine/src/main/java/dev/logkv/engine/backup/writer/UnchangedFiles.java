package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Source;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the files of a store that a new backup may share without reading them. */
final class UnchangedFiles {
    private UnchangedFiles() {}

    /**
     * Selects the previous backup's files that the store's manifest still describes in the same
     * way. Selects none if the encryption key has changed, because all files must then be uploaded
     * again.
     */
    static List<StoredFile> of(StoredBackup previous, Version version, ObjectStore objects)
            throws IOException {
        Map<String, Object> same = descriptions(previous.version());
        same.entrySet().retainAll(descriptions(version).entrySet());
        return hasCurrentKey(previous.files(), objects)
                ? previous.files().stream()
                        .filter(file -> same.containsKey(RepositoryFiles.storeName(file.name())))
                        .toList()
                : List.of();
    }

    /** Returns the immutable facts that a version has about each of its files, by file name. */
    private static Map<String, Object> descriptions(Version version) {
        Map<String, Object> all = new HashMap<>(Source.sizes(version));
        version.runs().stream()
                .flatMap(run -> run.tables().stream())
                .forEach(table -> all.put(TableFiles.name(table.number()), table.properties()));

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
