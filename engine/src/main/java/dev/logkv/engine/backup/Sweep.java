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
 * Deletes from a repository what is of no use. The file of a backup goes before those that it
 * needs, so a crash leaves whole backups, and files that the next sweep finds. Engine threads only,
 * with the repository locked.
 */
final class Sweep {

    private Sweep() {}

    /**
     * Checks that a directory has backups, or nothing.
     *
     * @throws IllegalArgumentException if it has anything else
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

    /** Deletes what an interrupted backup has not finished, and returns what is there. */
    static Contents unfinished(Directory directory) throws IOException {
        for (String name : directory.list()) {
            if (RepositoryFiles.isUnfinished(name) && RepositoryFiles.isOwn(name)) {
                directory.delete(name);
            }
        }
        return Contents.of(directory);
    }

    /**
     * Deletes the files that no backup needs, unless a restore is running. One that begins later
     * needs none of them.
     */
    static void unneeded(Directory directory) throws IOException {
        Directory.Exclusion exclusion = directory.exclude();
        if (exclusion != null) {
            exclusion.close();
            deleteUnneeded(directory);
        }
    }

    /**
     * Returns how long the deleted files were. Does nothing while a backup cannot be read, because
     * what that one needs is unknown.
     */
    private static long deleteUnneeded(Directory directory) throws IOException {
        Contents contents = Contents.of(directory);
        if (!contents.damaged().isEmpty()) {
            return 0;
        }
        Set<String> named = new HashSet<>();
        contents.backups().forEach(backup -> named.addAll(backup.allNames()));
        long bytes = deleteAllBut(named, directory); // a full device has room after that
        return bytes + deleteAllBut(separate(contents, directory), directory);
    }

    /**
     * Takes out of backups what joined them to others that are gone. Otherwise they would name
     * files that are deleted, and later perhaps others of the same name.
     *
     * @return the names of the files that are needed
     */
    private static Set<String> separate(Contents contents, Directory directory) throws IOException {
        Set<String> needed = new HashSet<>(Need.ofAll(contents.backups()).keySet());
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
     * Deletes all but the newest backups of each series, and what only the others needed. Deletes
     * nothing while a restore is running.
     */
    static Backup.Pruned prune(Directory directory, int keep) throws IOException {
        List<Long> expired = expired(Contents.of(directory), keep);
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

    /** A backup that cannot be read is not among those that are kept, but goes only when older. */
    private static List<Long> expired(Contents contents, int keep) {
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
