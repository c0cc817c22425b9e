package dev.logkv.engine.backup;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.version.StoreIds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Chooses the plan of a restore, and falls back to others that reach the same state if files are
 * corrupt. Engine threads only.
 */
record Restorer(
        RepositoryPaths places,
        InstantSource clock,
        RandomGenerator random,
        Path target,
        ProgressListener listener) {

    /**
     * An object store has no readers' lock, so a restore starts over if a sweep has deleted what it
     * needs.
     */
    private static final int ATTEMPTS_MAX = 3;

    Backup.Restored restore(RestorePoint point, int line) throws IOException {
        long began = System.nanoTime();
        places.checkTarget(target);
        try (Repository repository = places.openShared()) {
            for (int attempt = 1; ; attempt++) {
                try {
                    return restore(repository, point, line, began);
                } catch (LogKVException.Corruption problem) {
                    if (problem.problem().contains(BackupRepository.MISSING_KEY)) {
                        throw new IllegalArgumentException(
                                "cannot read " + problem.file() + ": " + problem.problem());
                    }
                    long generation = repository.generation();
                    repository.reload();
                    if (attempt == ATTEMPTS_MAX || repository.generation() == generation) {
                        throw problem;
                    }
                }
            }
        }
    }

    private Backup.Restored restore(Repository repository, RestorePoint point, int line, long began)
            throws IOException {
        RepositoryListing contents = repository.contents();
        List<RestorePlan> plans =
                RestorePlan.all(repository, contents, point, line, clock.millis());
        if (line == BackupRepository.ANY_LINE && !(point instanceof RestorePoint.OfBackup)) {
            CopyCheck.checkDefault(places, contents, plans.getFirst().backup());
        }
        Map<String, LogKVException.Corruption> lost = new LinkedHashMap<>();
        for (RestorePlan plan : plans) {
            try {
                if (!plan.needsAny(lost.keySet())) {
                    return run(repository, plan, began);
                }
            } catch (LogKVException.Corruption problem) {
                lost.put(problem.file(), problem);
            }
        }
        throw Downloads.refusal(lost.values().iterator().next());
    }

    private Backup.Restored run(Repository repository, RestorePlan plan, long began)
            throws IOException {
        long nowMillis = clock.millis();
        LogEnd end =
                new StoreRestore(
                                places.fileSystem(),
                                repository,
                                plan,
                                repository.contents().feedsFrom(plan.backup()),
                                nowMillis,
                                listener)
                        .run(
                                target,
                                StoreIds.restoredBranch(nowMillis, random),
                                () -> holdAgain(plan));
        return new Backup.Restored(
                target,
                plan.backup().number(),
                end.nextSequence() - 1,
                Instant.ofEpochMilli(Math.max(end.millis(), plan.log().getLast().createdMillis())),
                StoreRestore.bytes(plan),
                Duration.ofNanos(System.nanoTime() - began));
    }

    /**
     * Gives the restored store a hold on its log, so that later backups have no gap after the
     * restore.
     */
    private void holdAgain(RestorePlan plan) throws IOException {
        if (plan.backup().heldBytes() > 0) {
            places.hold(target).begin(plan.backup().heldBytes(), clock.millis());
        }
    }
}
