package dev.logkv.engine.backup;

import dev.logkv.ProgressListener;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Compares a backup's files with those of its store, in preparation for the next backup. It writes
 * nothing, so a {@link LogTail} can keep copying the log meanwhile. Engine threads only, with the
 * repository locked.
 */
final class SharedFiles {

    private SharedFiles() {}

    /** Returns the files that are intact in both directories, by their names in the store. */
    static Map<String, StoredFile> verify(
            Directory store,
            Directory repository,
            List<StoredFile> files,
            ProgressListener listener)
            throws IOException {
        FileCopier copier =
                new FileCopier(listener, files.stream().mapToLong(StoredFile::bytes).sum());
        Map<String, StoredFile> verified = new HashMap<>();
        for (StoredFile stored : files) {
            String name = RepositoryFiles.storeName(stored.name());
            try (StoreFile source = store.openIfPresent(name);
                    StoreFile copy = repository.openIfPresent(stored.name())) {
                CRC32C checksum = new CRC32C();
                if (source == null
                        || copy == null
                        || !fits(source, stored)
                        || !fits(copy, stored)) {
                    copier.skip(stored.bytes());
                } else if (copier.compare(source, stored.bytes(), copy, checksum)
                        && (int) checksum.getValue() == stored.checksum()) {
                    verified.put(name, stored);
                }
            }
        }
        return verified;
    }

    private static boolean fits(StoreFile file, StoredFile stored) throws IOException {
        return RepositoryFiles.isLog(stored.name())
                ? file.size() >= stored.bytes()
                : file.size() == stored.bytes();
    }
}
