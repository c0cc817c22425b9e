package dev.logkv.engine.backup.writer;

import dev.logkv.Backup;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.Series;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.repository.Deletion;
import dev.logkv.engine.backup.repository.FileRequirement;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Prunes old backups and deletes unreferenced files from a repository. A backup is removed from the
 * catalog before the files that it references. A crash therefore leaves only complete backups, plus
 * garbage that the next sweep deletes. A repository without room for that commit is the exception;
 * see {@link Repository#remove}. Engine threads only, with the repository locked.
 */
public final class Sweep {
    private final Repository repository;
    private final Deletion deletion;
    private final Job job;
    private int removedCount;
    private boolean isDeferred;

    private Sweep(Repository repository, Set<String> storeFiles, ProgressCounter progress) {
        this.repository = repository;
        this.deletion = new Deletion(repository, storeFiles);
        this.job = new Job(repository.objects(), progress);
    }

    /**
     * Deletes the files that no backup needs, unless a restore is running. A restore that starts
     * later needs none of them.
     */
    public static void unneeded(Repository repository) throws IOException {
        prune(repository, new RetentionRule.ByCount(Integer.MAX_VALUE));
    }

    /** Returns whether a prune would remove a backup. */
    public static boolean hasExpired(Repository repository, RetentionRule rule) throws IOException {
        return !expired(repository.contents(), rule).isEmpty();
    }

    /** Runs a whole prune; see {@link #begin}. */
    public static Backup.Pruned prune(Repository repository, RetentionRule rule)
            throws IOException {
        var sweep = new Sweep(repository, Set.of(), ProgressCounter.none());
        try (Job job = sweep.begin(rule)) {
            job.finish();
        }
        return new Backup.Pruned(sweep.removedCount, sweep.deletion.bytes(), sweep.isDeferred);
    }

    /**
     * Removes the backups of each series that a rule does not keep. The returned job deletes the
     * files that only the removed backups needed, and changes no backup. Does nothing while a
     * restore from a directory is running.
     *
     * @param storeFiles see {@link Deletion#Deletion}
     */
    public static Job begin(
            Repository repository,
            RetentionRule rule,
            Set<String> storeFiles,
            ProgressCounter progress)
            throws IOException {
        return new Sweep(repository, storeFiles, progress).begin(rule);
    }

    private Job begin(RetentionRule rule) throws IOException {
        List<Long> expired = expired(repository.contents(), rule);
        if (!repository.remove(expired)) {
            isDeferred = !expired.isEmpty();
            return job;
        }
        removedCount = expired.size();
        if (!repository.contents().damaged().isEmpty()) {
            // Delete no objects, because a corrupt backup may need any of them.
            job.add(repository.objects().listing());
            return job;
        }
        if (repository.objects().isLocal()) {
            // Delete first, because a full disk has no room to rewrite the backups.
            job.add(deletion);
            job.finish();
        }
        try {
            separate(repository);
        } catch (ObjectStore.Failure e) {
            if (!ObjectStore.isFull(e)) {
                throw e;
            } // otherwise the deletion makes room for the next prune to do it
        }
        job.add(deletion);
        return job;
    }

    /**
     * Rewrites backups to remove the leading log parts that only connected them to deleted backups.
     */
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
     * Returns the numbers of the backups to remove. An unreadable backup may only lack its
     * encryption key, and its time is unknown. It is therefore removed only if it precedes the kept
     * backups, and a later backup is outdated.
     */
    private static List<Long> expired(RepositoryListing contents, RetentionRule rule) {
        Set<Long> expired = new TreeSet<>();
        for (Series series : Series.all(contents.backups())) {
            List<RetentionRule.Dated> backups = RetentionRule.Dated.of(series);
            long oldest = rule.oldestKept(backups);
            for (RetentionRule.Dated backup : backups) {
                if (backup.number() < oldest) {
                    expired.add(backup.number());
                }
                if (rule.isOutdated(backup)) {
                    expired.addAll(
                            contents.damaged().headMap(Math.min(oldest, backup.number())).keySet());
                }
            }
        }
        return List.copyOf(expired);
    }
}
