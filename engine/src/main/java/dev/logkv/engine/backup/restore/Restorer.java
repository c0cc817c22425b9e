package dev.logkv.engine.backup.restore;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.repository.ClusterChoice;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.RepositoryPaths;
import dev.logkv.engine.backup.repository.Source;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.store.admin.CallerProgress;
import dev.logkv.engine.tree.version.StoreIds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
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
            Source target,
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
     * The maximum number of attempts at a restore. Readers cannot lock an object store, so a
     * restore starts over if concurrent pruning has deleted objects that it needs.
     */
    private static final int ATTEMPTS_MAX = 3;

    private static final String VERIFY = "verify the backups to see which ones are intact";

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

    private RepositoryPaths patient(RepositoryPaths places, CallerProgress progress) {
        return places.through(storage ->
                new PatientStorage(storage, places.scheduler(), hasAnswered, progress::isAborted));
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
                        attempt(
                                new Request(
                                        new Source(from, clock, target),
                                        point,
                                        line,
                                        told,
                                        began,
                                        losses));
        Backup.Restored restored = read(places, "restore from", listener, work);
        if (lossLimit != null) {
            losses.forEach(lossLimit.warnings);
        }
        return restored;
    }

    private Backup.Restored attempt(Request request) throws IOException {
        StoreRestore.check(request.target);
        try (Repository repository = request.target.places().open(true)) {
            for (int attempt = 1; ; attempt++) {
                Map<String, LogKVException.Corruption> lost = new LinkedHashMap<>();
                RepositoryListing contents = choice.applyTo(repository.contents());
                var inventory = new Inventory(repository, contents, clock.millis(), lost);
                List<RestorePlan> plans;
                try {
                    plans = RestorePlan.all(inventory, request.point, request.line);
                } catch (LogKVException.Corruption problem) {
                    checkKey(problem);
                    throw problem;
                }
                for (RestorePlan plan : plans) {
                    try {
                        if (inventory.has(plan)) {
                            return run(request, inventory, plan);
                        }
                    } catch (LogKVException.Corruption problem) {
                        lost.put(problem.file(), problem);
                    }
                }
                lost.values().forEach(Restorer::checkKey);
                long generation = repository.generation();
                repository.reload();
                if (attempt == ATTEMPTS_MAX || repository.generation() == generation) {
                    return runShorter(request, inventory, plans);
                }
            }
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
            Request request, Inventory inventory, List<RestorePlan> plans) throws IOException {
        Inventory.Shorter shorter = inventory.shorter(plans);
        if (shorter == null) {
            throw refusal(inventory.lost().values().iterator().next(), VERIFY);
        }
        long lastMillis = plans.getFirst().log().getLast().lastMillis();
        long wantedMillis =
                switch (request.point) {
                    case RestorePoint.AtTime(long millis) -> Math.min(millis, lastMillis);
                    case RestorePoint.Newest() -> lastMillis;
                    case RestorePoint.OfBackup _, RestorePoint.AtSequence _ -> Long.MAX_VALUE;
                };
        Instant time = Instant.ofEpochMilli(shorter.millis());
        // A write in the very millisecond of a requested time is not before it.
        boolean isExact =
                request.point instanceof RestorePoint.AtTime(long millis)
                        && millis <= shorter.millis();
        if (!isExact
                && (lossLimit == null
                        || wantedMillis - lossLimit.most.toMillis() > shorter.millis())) {
            throw refusal(shorter.loss(), inventory.advice(shorter, request.line));
        }
        try {
            Backup.Restored restored = run(request, inventory, shorter.plan());
            request.losses.add(
                    "the restore from %s ends early, at %s, and lacks any writes from then until %s: %s"
                            .formatted(
                                    request.target.places().site().text(),
                                    time,
                                    Instant.ofEpochMilli(wantedMillis),
                                    shorter.loss().getMessage()));
            return restored;
        } catch (LogKVException.Corruption problem) {
            throw refusal(problem, VERIFY);
        }
    }

    private static LogKVException.Corruption refusal(
            LogKVException.Corruption problem, String advice) {
        return Reports.advised(problem, ". Nothing was restored; " + advice);
    }

    private Backup.Restored run(Request request, Inventory inventory, RestorePlan plan)
            throws IOException {
        RepositoryListing contents = inventory.repository().contents();
        boolean isRollback =
                !contents.current().equals(Optional.of(plan.backup()))
                        || plan.backup().sequence() != plan.sequence();
        int stamp = contents.roster().stamp() + choice.laterStamps();
        UUID branch = StoreIds.restoredBranch(clock.millis(), stamp, plan.sequence(), isRollback);

        LogEnd end =
                new StoreRestore(inventory, plan, request.target, request.listener).run(branch);
        return new Backup.Restored(
                request.target.path(),
                plan.backup().number(),
                end.nextSequence() - 1,
                Instant.ofEpochMilli(Math.max(end.millis(), plan.log().getLast().createdMillis())),
                StoreRestore.bytes(plan),
                Duration.ofNanos(System.nanoTime() - request.beganNanos));
    }
}
