package dev.logkv.engine.backup;

import dev.logkv.Backup;
import dev.logkv.engine.fs.Directory;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Prunes old backups and deletes unreferenced files from a repository. A backup is removed from the
 * catalog before the files that it references. A crash therefore leaves only complete backups, plus
 * garbage that the next sweep deletes. Engine threads only, with the repository locked.
 */
final class Sweep {

    /** The slow rest of a prune, which changes no backup. */
    interface Deletion {
        Backup.Pruned finish(ProgressCounter progress) throws IOException;
    }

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
     * Deletes the temporary files of an interrupted writer, and makes its other changes durable.
     */
    static void unfinished(Directory directory) throws IOException {
        new DirectoryStorage(directory)
                .delete(
                        directory.list().stream()
                                .filter(
                                        name ->
                                                RepositoryFiles.isUnfinished(name)
                                                        && RepositoryFiles.isOwn(name))
                                .toList());
    }

    /**
     * Deletes the files that no backup needs, unless a restore is running. A restore that starts
     * later needs none of them.
     */
    static void unneeded(Repository repository) throws IOException {
        prune(repository, Integer.MAX_VALUE, Long.MAX_VALUE).finish(ProgressCounter.none());
    }

    /**
     * Removes all but the newest {@code keep} backups of each series. The result deletes the files
     * that only those needed. Does nothing while a restore from a directory is running.
     *
     * @param sinceMillis the backups from the first that reaches this time are kept too
     */
    static Deletion prune(Repository repository, int keep, long sinceMillis) throws IOException {
        List<Long> expired = expired(repository.contents(), keep, sinceMillis);
        if (!repository.remove(expired)) {
            return ignored -> new Backup.Pruned(0, 0, !expired.isEmpty());
        }
        if (!repository.contents().damaged().isEmpty()) {
            // What a corrupt backup needs is unknown.
            return progress -> {
                repository.objects().refresh(progress);
                return new Backup.Pruned(expired.size(), 0);
            };
        }
        // A full disk needs space before backups can be rewritten.
        long bytes =
                repository.objects().isLocal()
                        ? repository.deleteUnreferenced(ProgressCounter.none())
                        : 0;
        separate(repository);
        return progress ->
                new Backup.Pruned(expired.size(), bytes + repository.deleteUnreferenced(progress));
    }

    /** Rewrites backups to remove the parts that connected them to deleted ones. */
    private static void separate(Repository repository) throws IOException {
        List<StoredBackup> backups = repository.contents().backups();
        Set<String> needed = new HashSet<>();
        FileRequirement.usersOf(backups).keySet().forEach(file -> needed.add(file.name()));
        for (StoredBackup backup : backups) {
            StoredBackup separated = backup.fromFirstOf(needed);
            if (separated.parts().size() < backup.parts().size()) {
                repository.commit(separated);
            }
            separated.references().forEach(file -> needed.add(file.name()));
        }
    }

    /**
     * A corrupt backup does not count toward {@code keep}, and expires only once it is older than
     * the kept ones. It may only lack its key, and its time is unknown, so it expires by age only
     * once a later one has.
     */
    private static List<Long> expired(RepositoryListing contents, int keep, long sinceMillis) {
        Set<Long> expired = new TreeSet<>();
        for (Series series : Series.all(contents.backups())) {
            long oldest =
                    series.backups().stream()
                            .filter(backup -> backup.knownMillis() >= sinceMillis)
                            .mapToLong(StoredBackup::number)
                            .reduce(series.oldestKept(keep), Math::min);
            series.backups().stream()
                    .map(StoredBackup::number)
                    .filter(number -> number < oldest)
                    .forEach(expired::add);
            long outdated =
                    series.backups().stream()
                            .filter(backup -> backup.knownMillis() < sinceMillis)
                            .mapToLong(StoredBackup::number)
                            .max()
                            .orElse(0);
            expired.addAll(contents.damaged().headMap(Math.min(oldest, outdated)).keySet());
        }
        return List.copyOf(expired);
    }
}
