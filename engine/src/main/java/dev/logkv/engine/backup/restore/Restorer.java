package dev.logkv.engine.backup.restore;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.repository.ClusterChoice;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.RepositoryPaths;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.store.admin.CallerProgress;
import dev.logkv.engine.tree.version.StoreIds;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and restores backups, retrying during outages of the object store. It chooses the plan of a
 * restore, and falls back to other plans that reach the same state if files are corrupt. If none
 * does, it finds the last point that the intact log reaches. Thread-safe.
 *
 * @param hasAnswered whether the object store has answered a read of this or a related handle
 * @param lossLimit null if a restore may never end early
 */
public record Restorer(
        InstantSource clock,
        AtomicBoolean hasAnswered,
        @Nullable LossLimit lossLimit,
        ClusterChoice choice) {

    /** See {@link Backup#allowingLoss}. */
    record LossLimit(Duration most, Consumer<String> warnings) {}

    /**
     * The arguments of one restore. {@code losses} collects warnings about lost writes, which are
     * later delivered on the caller's thread.
     */
    private record Request(
            RepositoryPaths places,
            Path target,
            RestorePoint point,
            int line,
            ProgressListener listener,
            long beganNanos,
            List<String> losses) {}

    /** Work that changes no backup. */
    public interface Reading<T> {
        T run(RepositoryPaths from, ProgressListener listener) throws IOException;
    }

    /**
     * A plan that ends early, before a missing or corrupt part of the log. {@code millis} is the
     * time of its last write.
     */
    private record Shorter(RestorePlan plan, long millis, LogKVException.Corruption loss) {}

    /**
     * The maximum number of attempts at a restore. Readers cannot lock an object store, so a
     * restore starts over if concurrent pruning has deleted objects that it needs.
     */
    private static final int ATTEMPTS_MAX = 3;

    public Restorer(InstantSource clock) {
        this(clock, new AtomicBoolean(), null, ClusterChoice.NONE);
    }

    public Restorer choosing(ClusterChoice other) {
        return new Restorer(clock, hasAnswered, lossLimit, other);
    }

    public Restorer allowingLoss(Duration most, Consumer<String> warnings) {
        return new Restorer(clock, hasAnswered, new LossLimit(most, warnings), choice);
    }

    /** Like {@link RepositoryPaths#call}, but through a {@link PatientStorage}. */
    public <T> T read(
            RepositoryPaths places, String name, ProgressListener listener, Reading<T> work) {
        return places.call(name, listener, told -> work.run(patient(places, told), told));
    }

    public Backup.Restored restore(
            RepositoryPaths places,
            Path target,
            RestorePoint point,
            int line,
            ProgressListener listener) {
        long began = System.nanoTime();
        List<String> losses = new ArrayList<>();
        Reading<Backup.Restored> work =
                (from, told) ->
                        attempt(new Request(from, target, point, line, told, began, losses));
        Backup.Restored restored = read(places, "restore from", listener, work);
        if (lossLimit != null) {
            losses.forEach(lossLimit.warnings);
        }
        return restored;
    }

    private RepositoryPaths patient(RepositoryPaths places, CallerProgress progress) {
        return places.through(storage ->
                new PatientStorage(storage, places.scheduler(), hasAnswered, progress::isAborted));
    }

    private Backup.Restored attempt(Request request) throws IOException {
        checkTarget(request.places, request.target);
        try (Repository repository = request.places.openShared()) {
            for (int attempt = 1; ; attempt++) {
                Map<String, LogKVException.Corruption> lost = new LinkedHashMap<>();
                List<RestorePlan> plans = plans(request, repository, lost);
                for (RestorePlan plan : plans) {
                    try {
                        if (!plan.needsAny(lost.keySet())) {
                            return run(request, repository, plan);
                        }
                    } catch (LogKVException.Corruption problem) {
                        lost.put(problem.file(), problem);
                    }
                }
                lost.values().forEach(Restorer::checkKey);
                long generation = repository.generation();
                repository.reload();
                if (attempt == ATTEMPTS_MAX || repository.generation() == generation) {
                    return runShorter(request, repository, plans, lost);
                }
            }
        }
    }

    private List<RestorePlan> plans(
            Request request, Repository repository, Map<String, LogKVException.Corruption> lost)
            throws IOException {
        try {
            return RestorePlan.all(
                    repository,
                    choice.applyTo(repository.contents()),
                    request.point,
                    request.line,
                    clock.millis(),
                    lost);
        } catch (LogKVException.Corruption problem) {
            checkKey(problem);
            throw problem;
        }
    }

    private static void checkKey(LogKVException.Corruption problem) {
        if (problem.problem().contains(ObjectStore.MISSING_KEY)) {
            throw new IllegalArgumentException(
                    "cannot read " + problem.file() + ": " + problem.problem());
        }
    }

    /**
     * Restores the last state before a missing or corrupt part of the log, if {@code lossLimit}
     * allows that. Otherwise throws an exception that names the last restorable point, if there is
     * one.
     */
    private Backup.Restored runShorter(
            Request request,
            Repository repository,
            List<RestorePlan> plans,
            Map<String, LogKVException.Corruption> lost)
            throws IOException {
        Shorter shorter = shorter(repository, plans, lost);
        if (shorter == null) {
            throw refusal(
                    lost.values().iterator().next(),
                    "verify the backups to see which ones are intact");
        }
        long wantedMillis =
                switch (request.point) {
                    case RestorePoint.AtTime(long millis) ->
                            Math.min(millis, plans.getFirst().log().getLast().lastMillis());
                    case RestorePoint.Newest() -> plans.getFirst().log().getLast().lastMillis();
                    case RestorePoint.OfBackup ignored -> Long.MAX_VALUE;
                    case RestorePoint.AtSequence ignored -> Long.MAX_VALUE;
                };
        Instant time = Instant.ofEpochMilli(shorter.millis);
        // A write in the very millisecond of a requested time is not before it.
        boolean isExact =
                request.point instanceof RestorePoint.AtTime(long millis)
                        && millis <= shorter.millis;
        if (!isExact
                && (lossLimit == null
                        || wantedMillis - lossLimit.most.toMillis() > shorter.millis)) {
            throw refusal(shorter.loss, advice(repository, shorter, request.line, clock.millis()));
        }
        try {
            Backup.Restored restored = run(request, repository, shorter.plan);
            request.losses.add(
                    "the restore from %s ends early, at %s, and lacks any writes from then until %s: %s"
                            .formatted(
                                    request.places.site().text(),
                                    time,
                                    Instant.ofEpochMilli(wantedMillis),
                                    shorter.loss.getMessage()));
            return restored;
        } catch (LogKVException.Corruption problem) {
            throw refusal(problem, "verify the backups to see which ones are intact");
        }
    }

    private static String advice(Repository repository, Shorter shorter, int line, long nowMillis)
            throws IOException {
        RepositoryListing contents = repository.contents();
        boolean hasTime =
                (line != RestorePoint.ANY_LINE || !contents.isDisputed())
                        && new TimeSearch(
                                        repository,
                                        contents,
                                        shorter.millis,
                                        nowMillis,
                                        new HashMap<>())
                                .isKnown(line);
        return "the last point that can be restored is %s--sequence %s --line %s"
                .formatted(
                        hasTime
                                ? "--until %s, or ".formatted(Instant.ofEpochMilli(shorter.millis))
                                : "",
                        shorter.plan.sequence(),
                        contents.timeline(shorter.plan.backup()).line());
    }

    /** Adds the last point that can be restored to the loss that ends the newest backup early. */
    static void advise(
            Repository repository, Map<String, LogKVException.Corruption> lost, long nowMillis)
            throws IOException {
        RepositoryListing contents = repository.contents();
        List<RestorePlan> plans =
                contents.current()
                        .map(last -> RestorePlan.toEndOf(last, contents))
                        .orElse(List.of());
        Shorter shorter =
                plans.stream().allMatch(plan -> plan.needsAny(lost.keySet()))
                        ? shorter(repository, plans, lost)
                        : null;
        if (shorter != null) {
            String advice = advice(repository, shorter, RestorePoint.ANY_LINE, nowMillis);
            lost.computeIfPresent(
                    shorter.loss.file(),
                    (name, loss) ->
                            new LogKVException.Corruption(
                                    name, loss.offset(), loss.problem() + "; " + advice));
        }
    }

    /**
     * Returns the first plan with intact tables, cut off at the first missing or corrupt part of
     * its log. Returns null if no plan has both intact tables and such a part.
     */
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

    private Backup.Restored run(Request request, Repository repository, RestorePlan plan)
            throws IOException {
        long nowMillis = clock.millis();
        RepositoryListing contents = repository.contents();
        boolean isRollback =
                contents.current()
                        .filter(last ->
                                last.equals(plan.backup()) && last.sequence() == plan.sequence())
                        .isEmpty();
        int stamp = contents.roster().stamp() + choice.laterStamps();
        LogEnd end =
                new StoreRestore(
                                request.places.fileSystem(),
                                repository,
                                plan,
                                contents.feedsFrom(plan.backup()),
                                nowMillis,
                                request.listener)
                        .run(
                                request.target,
                                StoreIds.restoredBranch(
                                        nowMillis, stamp, plan.sequence(), isRollback),
                                () -> markHold(request, plan));
        return new Backup.Restored(
                request.target,
                plan.backup().number(),
                end.nextSequence() - 1,
                Instant.ofEpochMilli(Math.max(end.millis(), plan.log().getLast().createdMillis())),
                StoreRestore.bytes(plan),
                Duration.ofNanos(System.nanoTime() - request.beganNanos));
    }

    /** Makes the restored store keep its log as the original did, once it is backed up. */
    private void markHold(Request request, RestorePlan plan) throws IOException {
        if (plan.backup().heldBytes() > 0) {
            request.places.hold(request.target).mark(plan.backup().heldBytes(), clock.millis());
        }
    }

    /** Checks that a store can be restored into a directory. */
    private static void checkTarget(RepositoryPaths places, Path target) throws IOException {
        FileSystem fileSystem = places.fileSystem();
        if (places.site() instanceof RepositorySite.Local(Path path)
                && fileSystem.realPath(target).startsWith(fileSystem.realPath(path))) {
            throw new IllegalArgumentException(
                    "cannot restore to %s, which is inside the backup directory".formatted(target));
        }
        if (fileSystem.isDirectory(target)) {
            try (Directory directory = fileSystem.openDirectoryForReading(target)) {
                StoreRestore.checkEmpty(directory);
            }
        }
    }
}
