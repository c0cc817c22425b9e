package dev.logkv.engine.backup;

import dev.logkv.Backup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Prunes old backups and deletes unreferenced files from a repository. A {@code .backup} file is
 * deleted before the files that it references. A crash therefore leaves only complete backups, plus
 * garbage that the next sweep deletes. Engine threads only, with the repository locked.
 */
final class Sweep {

    private Sweep() {}

    /**
     * Checks that a directory is empty or is a repository.
     *
     * @throws IllegalArgumentException if it is neither
     */
    static void checkOwn(Directory directory) throws IOException {
        List<String> names = directory.list();
        boolean isOwn =
                names.isEmpty()
                        ? directory.isEmpty()
                        : names.stream().anyMatch(RepositoryFiles::isOwn);
        if (!isOwn) {
            throw new IllegalArgumentException(
                    directory.path() + " is not empty, and has no backups; use a new directory");
        }
    }

    /**
     * Deletes the temporary files of an interrupted backup, and returns the repository's contents.
     */
    static RepositoryListing unfinished(Directory directory) throws IOException {
        for (String name : directory.list()) {
            if (RepositoryFiles.isUnfinished(name) && RepositoryFiles.isOwn(name)) {
                directory.delete(name);
            }
        }
        return RepositoryListing.of(directory);
    }

    /**
     * Deletes the files that no backup needs, unless a restore is running. A restore that starts
     * later needs none of them.
     */
    static void unneeded(Directory directory) throws IOException {
        Directory.Exclusion exclusion = directory.exclude();
        if (exclusion != null) {
            exclusion.close();
            deleteUnneeded(directory);
        }
    }

    /**
     * Deletes unneeded files and returns their total size. Does nothing while any backup file is
     * corrupt, because that backup's needs are unknown.
     */
    private static long deleteUnneeded(Directory directory) throws IOException {
        RepositoryListing contents = RepositoryListing.of(directory);
        if (!contents.damaged().isEmpty()) {
            return 0;
        }
        Set<String> named = new HashSet<>();
        contents.backups().forEach(backup -> named.addAll(backup.allNames()));
        long bytes = deleteAllBut(named, directory); // first, to free space on a full disk
        return bytes + deleteAllBut(separate(contents, directory), directory);
    }

    /**
     * Rewrites backups to remove the parts that connected them to deleted ones. Otherwise they
     * would reference deleted files, whose names may later be reused.
     *
     * @return the names of the files that are still needed
     */
    private static Set<String> separate(RepositoryListing contents, Directory directory)
            throws IOException {
        Set<String> needed = new HashSet<>(FileRequirement.ofAll(contents.backups()).keySet());
        for (StoredBackup backup : contents.backups()) {
            StoredBackup separated = backup.fromFirstOf(needed);
            if (separated.parts().size() < backup.parts().size()) {
                BackupWriter.write(directory, separated);
            }
            needed.addAll(separated.allNames());
        }
        return needed;
    }

    private static long deleteAllBut(Set<String> needed, Directory directory) throws IOException {
        long bytes = 0;
        for (String name : directory.list()) {
            if (RepositoryFiles.isStored(name) && !needed.contains(name)) {
                try (StoreFile file = directory.open(name)) {
                    bytes += file.size();
                }
                directory.delete(name);
            }
        }
        return bytes;
    }

    /**
     * Deletes all but the newest {@code keep} backups of each series, and the files that only the
     * deleted ones needed. Deletes nothing while a restore is running.
     */
    static Backup.Pruned prune(Directory directory, int keep) throws IOException {
        List<Long> expired = expired(RepositoryListing.of(directory), keep);
        try (Directory.Exclusion exclusion = directory.exclude()) {
            if (exclusion == null) {
                return new Backup.Pruned(0, 0, !expired.isEmpty());
            }
            for (long number : expired) {
                directory.delete(RepositoryFiles.backupName(number));
            }
        }
        directory.sync();
        return new Backup.Pruned(expired.size(), deleteUnneeded(directory));
    }

    /**
     * A corrupt backup does not count toward {@code keep}, and expires only once it is older than
     * the kept ones.
     */
    private static List<Long> expired(RepositoryListing contents, int keep) {
        Set<Long> expired = new TreeSet<>();
        for (Series series : Series.all(contents.backups())) {
            long oldest = series.oldestKept(keep);
            series.backups().stream()
                    .map(StoredBackup::number)
                    .filter(number -> number < oldest)
                    .forEach(expired::add);
            expired.addAll(contents.damaged().headMap(oldest).keySet());
        }
        return List.copyOf(expired);
    }
}
