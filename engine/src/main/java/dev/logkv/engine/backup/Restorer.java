package dev.logkv.engine.backup;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.version.StoreIds;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the plan of a restore, and falls back to others that reach the same state if files are
 * corrupt. If none does, it finds the last point that the intact log reaches. Engine threads only.
 *
 * @param lossLimit null if a restore may never end early
 */
record Restorer(
        RepositoryPaths places,
        InstantSource clock,
        RandomGenerator random,
        Path target,
        @Nullable LossLimit lossLimit,
        ProgressListener listener) {

    /** See {@link Backup#allowingLoss}. */
    record LossLimit(Duration most, Consumer<String> warnings) {}

    /** A plan that ends before a loss, with the time of its last write. */
    private record Shorter(RestorePlan plan, long millis, LogKVException.Corruption loss) {}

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
                Map<String, LogKVException.Corruption> lost = new LinkedHashMap<>();
                List<RestorePlan> plans = plans(repository, point, line, lost);
                for (RestorePlan plan : plans) {
                    try {
                        if (!plan.needsAny(lost.keySet())) {
                            return run(repository, plan, began);
                        }
                    } catch (LogKVException.Corruption problem) {
                        lost.put(problem.file(), problem);
                    }
                }
                lost.values().forEach(Restorer::checkKey);
                long generation = repository.generation();
                repository.reload();
                if (attempt == ATTEMPTS_MAX || repository.generation() == generation) {
                    return runShorter(repository, plans, point, lost, began);
                }
            }
        }
    }

    private List<RestorePlan> plans(
            Repository repository,
            RestorePoint point,
            int line,
            Map<String, LogKVException.Corruption> lost)
            throws IOException {
        RepositoryListing contents = repository.contents();
        try {
            List<RestorePlan> plans =
                    RestorePlan.all(repository, contents, point, line, clock.millis(), lost);
            if (line == BackupRepository.ANY_LINE && !(point instanceof RestorePoint.OfBackup)) {
                CopyCheck.checkDefault(places, contents, plans.getFirst().backup());
            }
            return plans;
        } catch (LogKVException.Corruption problem) {
            checkKey(problem);
            throw problem;
        }
    }

    private static void checkKey(LogKVException.Corruption problem) {
        if (problem.problem().contains(BackupRepository.MISSING_KEY)) {
            throw new IllegalArgumentException(
                    "cannot read " + problem.file() + ": " + problem.problem());
        }
    }

    /** Restores the state before a loss in the log if that is allowed, and otherwise names it. */
    private Backup.Restored runShorter(
            Repository repository,
            List<RestorePlan> plans,
            RestorePoint point,
            Map<String, LogKVException.Corruption> lost,
            long began)
            throws IOException {
        Shorter shorter = shorter(repository, plans, lost);
        if (shorter == null) {
            throw refusal(
                    lost.values().iterator().next(),
                    "verify the backups to see which ones are intact");
        }
        long wantedMillis =
                switch (point) {
                    case RestorePoint.AtTime(long millis) ->
                            Math.min(millis, plans.getFirst().log().getLast().lastMillis());
                    case RestorePoint.Newest() -> plans.getFirst().log().getLast().lastMillis();
                    case RestorePoint.OfBackup _, RestorePoint.AtSequence _ -> Long.MAX_VALUE;
                };
        Instant time = Instant.ofEpochMilli(shorter.millis);
        if (lossLimit == null || wantedMillis - lossLimit.most.toMillis() > shorter.millis) {
            RepositoryListing contents = repository.contents();
            throw refusal(
                    shorter.loss,
                    "the last point that can be restored is --until %s, or --sequence %s --line %s"
                            .formatted(
                                    time,
                                    shorter.plan.sequence(),
                                    contents.timeline(shorter.plan.backup()).line()));
        }
        try {
            Backup.Restored restored = run(repository, shorter.plan, began);
            lossLimit.warnings.accept(
                    "the restore from %s ends early, at %s, and lacks any writes from then until %s: %s"
                            .formatted(
                                    places.site().text(),
                                    time,
                                    Instant.ofEpochMilli(wantedMillis),
                                    shorter.loss.getMessage()));
            return restored;
        } catch (LogKVException.Corruption problem) {
            throw refusal(problem, "verify the backups to see which ones are intact");
        }
    }

    /** Returns null if no plan has both intact tables and a loss in its log. */
    private static @Nullable Shorter shorter(
            Repository repository,
            List<RestorePlan> plans,
            Map<String, LogKVException.Corruption> lost)
            throws IOException {
        for (RestorePlan plan : plans) {
            if (plan.files().stream()
                    .flatMap(file -> file.objects().stream())
                    .anyMatch(lost::containsKey)) {
                continue;
            }
            for (int i = 0; i < plan.log().size(); i++) {
                try (Arena arena = Arena.ofConfined()) {
                    IntactLog log =
                            IntactLog.load(
                                    repository.objects(),
                                    plan.backup().storeId(),
                                    plan.log().get(i),
                                    lost,
                                    arena);
                    LogKVException.Corruption loss = log.loss();
                    if (loss != null) {
                        LogEnd end = log.endAt(plan.sequence());
                        return new Shorter(
                                plan.until(i, end.nextSequence() - 1), end.millis(), loss);
                    }
                }
            }
        }
        return null;
    }

    private static LogKVException.Corruption refusal(
            LogKVException.Corruption problem, String advice) {
        return new LogKVException.Corruption(
                problem.file(),
                problem.offset(),
                problem.problem() + ". Nothing was restored; " + advice);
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
