package dev.logkv.engine.backup.writer;

import dev.logkv.Backup;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.repository.Deletion;
import dev.logkv.engine.backup.repository.FileRequirement;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.writer.RetentionRule.Dated;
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
public final class Sweep {

    private Sweep() {}

    /**
     * Deletes the files that no backup needs, unless a restore is running. A restore that starts
     * later needs none of them.
     */
    public static void unneeded(Repository repository) throws IOException {
        makeRoom(repository, RetentionRule.KEEP_ALL, Set.of());
    }

    /** Returns whether a prune would remove a backup. */
    public static boolean hasExpired(Repository repository, RetentionRule rule) throws IOException {
        return !expired(repository, rule).isEmpty();
    }

    /**
     * Runs a whole prune in a repository that may be too full for any write, even for the claim of
     * the caller.
     *
     * @param storeFiles see {@link Deletion#Deletion}
     */
    public static Backup.Pruned makeRoom(
            Repository repository, RetentionRule rule, Set<String> storeFiles) throws IOException {
        repository.intactHead();
        var deletion = new Deletion(repository, storeFiles, true);
        List<Long> expired = expired(repository, rule);
        if (!repository.remove(expired)) {
            return new Backup.Pruned(0, 0, !expired.isEmpty());
        }
        try (var job = new Job(repository.objects(), ProgressCounter.none())) {
            plan(job, repository, deletion);
            job.finish();
        }
        return new Backup.Pruned(expired.size(), deletion.bytes(), false);
    }

    /**
     * Adds the remedy to the failure of a repository that is still full after a prune.
     *
     * @param keptCount the number of backups that are kept even with the shortest retention
     */
    public static ObjectStore.Failure stillFull(
            Repository repository, Throwable failure, int keptCount) throws IOException {
        String remedy;
        if (repository.objects().deletionProblem() != null) {
            remedy =
                    "Nothing can be deleted, so allow deletions, or give it a larger quota or disk";
        } else if (repository.contents().backups().size() > keptCount) {
            remedy =
                    "Give it a larger quota or disk, or keep fewer backups (--backup-retention, --keep)";
        } else {
            remedy = "What it contains must be kept, so only a larger quota or disk helps";
        }
        return new ObjectStore.Failure(
                "%s. The repository is full. %s".formatted(failure.getMessage(), remedy), failure);
    }

    /**
     * Removes the writer's backups that a rule does not keep. The returned job deletes the files
     * that only the removed backups needed, and changes no backup. Does nothing while a restore
     * from a directory is running.
     *
     * @param storeFiles see {@link Deletion#Deletion}
     */
    public static Job begin(
            Repository repository,
            RetentionRule rule,
            Set<String> storeFiles,
            ProgressCounter progress)
            throws IOException {
        var job = new Job(repository.objects(), progress);
        if (repository.remove(expired(repository, rule))) {
            plan(job, repository, new Deletion(repository, storeFiles, false));
        }
        return job;
    }

    private static void plan(Job job, Repository repository, Deletion deletion) throws IOException {
        if (!repository.contents().damaged().isEmpty()) {
            // Delete no objects, because a corrupt backup may need any of them.
            job.add(repository.objects().listing());
            return;
        }
        if (repository.objects().isLocal()) {
            // Delete first, because a full disk has no room to rewrite the backups.
            job.add(deletion);
            job.finish();
        }
        // Without room for a commit, the deletion makes some for the next prune.
        var ignored = repository.tryCommit(() -> separate(repository));
        job.add(deletion);
        job.add(_ -> {
            var _ = repository.tryCommit(repository::seal);
            return null;
        });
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
    private static List<Long> expired(Repository repository, RetentionRule rule)
            throws IOException {
        RepositoryListing contents = repository.contents();
        List<Dated> backups = Dated.of(repository.kept());
        if (backups.isEmpty()) {
            return List.of();
        }
        long oldest = rule.oldestKept(backups);
        long nowMillis =
                rule instanceof RetentionRule.ByAge byAge
                        ? byAge.nowMillis()
                        : backups.getLast().endMillis();
        for (Member other : contents.roster().members()) {
            // A store that has been replaced may return, so its own retention counts too.
            var ofOther = new RetentionRule.ByAge(nowMillis, other.keptMillis());
            boolean counts = other.series() != repository.series() && other.keptMillis() > 0;
            for (Dated backup : Dated.of(contents.of(other.series()))) {
                if (counts && !ofOther.isOutdated(backup)) {
                    oldest = Math.min(oldest, backup.number());
                }
            }
        }
        Set<Long> expired = new TreeSet<>();
        for (Dated backup : backups) {
            if (backup.number() < oldest) {
                expired.add(backup.number());
            }
            if (rule.isOutdated(backup)) {
                expired.addAll(
                        contents.damaged().headMap(Math.min(oldest, backup.number())).keySet());
            }
        }
        return List.copyOf(expired);
    }
}
