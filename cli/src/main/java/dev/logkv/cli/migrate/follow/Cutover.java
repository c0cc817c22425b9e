package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.cluster.Pace;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.Topology;
import dev.logkv.cli.migrate.report.Outage;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.cli.migrate.verify.SourceWrites;
import dev.logkv.cli.migrate.write.Destination;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The last step of {@code migrate --follow}. Runs verification passes ({@link Reconciler#pass})
 * until they are short, pauses the source's writes, and verifies the remaining changes in a final
 * pass. The writes stay paused only if the target is complete.
 */
public final class Cutover {

    /**
     * A pause that in effect lasts until the source is stopped. Writes after its end would be lost.
     */
    public static final Duration ENDLESS = Duration.ofDays(3650);

    /**
     * The source is paused once a verification pass takes at most this long, because few changes
     * then remain for the final pass.
     */
    private static final Duration SHORT_PASS = Duration.ofMillis(300);

    /**
     * The number of verification passes that may fail to beat the fastest pass so far. After that,
     * the source is paused as soon as a pass satisfies {@link #PAUSE_MARGIN}.
     */
    private static final int FUTILE_PASSES_MAX = 3;

    /** The minimum ratio of {@link #firstPause} to the duration of a slow verification pass. */
    private static final int PAUSE_MARGIN = 6;

    /**
     * The maximum number of cutover attempts. An attempt is repeated if the source accepted writes
     * during it, for example because the pause expired.
     */
    private static final int ATTEMPTS_MAX = 3;

    /**
     * The user's choices.
     *
     * @param pause how long writes stay paused afterwards; null if the user stops the writers
     * @param isFailoverDisabled whether the user ensures that no replica is promoted meanwhile
     */
    public record Options(@Nullable Duration pause, boolean isFailoverDisabled) {}

    private final Deployment source;
    private final Destination target;
    private final @Nullable Duration pause;
    private final boolean checksFailover;
    private final Duration timeout;

    /** Checks that the source can pause, and that this would stop the application's writes. */
    Cutover(Deployment source, Destination target, Options options, Duration timeout) {
        this.source = source;
        this.target = target;
        pause = options.pause();
        checksFailover = pause != null && !options.isFailoverDisabled();
        this.timeout = timeout;

        Refusal refusal = pause == null ? null : source.call(pauseFor(Duration.ZERO)).refusal();
        if (refusal != null) {
            throw CommandFailure.unusable(
                    "the cutover needs CLIENT PAUSE WRITE, but "
                            + refusal.reason()
                            + "; stop the writers yourself, and use --no-pause");
        }
        Optional<String> risk = failoverRisk();
        if (risk.isPresent()) {
            throw CommandFailure.usage("the source may fail over: " + risk.get());
        }
        if (pause != null && !target.databases.isAll()) {
            target.progress.warn(
                    "the cutover will pause writes to all databases of the source; if others are in use, stop the application's writers instead, and use --no-pause");
        }
    }

    void run(Reconciler reconciler, Replayer replayer, RefusedCommands refused) {
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
            converge(reconciler);
            refused.print();
            if (!target.report.hasProblems()) {
                target.progress
                        .retry(this::failoverRisk)
                        .ifPresent(risk -> target.report.add(Kind.FAILOVER, Subject.SOURCE, risk));
            }
            long startNanos = Pace.REAL.nanos();
            boolean wasIdle =
                    (pause == null || target.report.hasProblems())
                            ? verifyUnpaused(reconciler, replayer)
                            : verifyPaused(reconciler, replayer, pause);
            target.report.following =
                    new Report.Following(
                            replayer.changeCount(true),
                            reconciler.recopiedCount(),
                            reconciler.lengthCheckedCount(),
                            Pace.REAL.nanos() - startNanos,
                            refused.tallies());
            if (wasIdle) {
                return;
            }
        }
        target.report.add(Kind.NOT_IDLE, Subject.SOURCE, "it was written to during the cutover");
    }

    private Optional<String> failoverRisk() {
        return checksFailover ? Failover.riskOf(source) : Optional.empty();
    }

    private void converge(Reconciler reconciler) {
        Duration last = reconciler.pass();
        Duration shortest = last;
        for (int futile = 0; last.compareTo(SHORT_PASS) > 0; ) {
            if (futile >= FUTILE_PASSES_MAX) {
                if (last.multipliedBy(PAUSE_MARGIN).compareTo(firstPause()) <= 0) {
                    return;
                }
                target.progress.warn(
                        "the cutover is delayed, because it would pause writes for about %s; reduce the source's load"
                                .formatted(Humanize.time(last.toNanos())));
            }
            last = reconciler.pass();
            if (last.compareTo(shortest) < 0) {
                shortest = last;
            } else {
                futile++;
            }
        }
    }

    /**
     * Returns how long to pause the source for the final verification. This is capped at the
     * timeout, so that writes resume soon if this process dies.
     */
    private Duration firstPause() {
        return pause != null && pause.compareTo(timeout) < 0 ? pause : timeout;
    }

    /**
     * Runs the final pass without pausing the source, and returns whether no writes were replicated
     * meanwhile.
     *
     * <p>Keys still expire, and the replication stream shows an expiry as a deletion. A client's
     * deletions are therefore detected from the source's command statistics. The statistics cover
     * all databases, so if only some are selected, a deletion counts only if it shows in both the
     * statistics and the stream.
     */
    private boolean verifyUnpaused(Reconciler reconciler, Replayer replayer) {
        SourceWrites writes =
                target.progress.retry(() -> new SourceWrites(source, target.deployment, null));
        if (!writes.areVisible()) {
            target.report.addUnseenWrites();
        }
        long before = replayer.changeCount(true);
        boolean wasIdle = verify(reconciler, replayer, false);
        Map<String, Long> calls = target.progress.retry(writes::since);
        if (target.databases.isAll()) {
            target.report.addWrites(calls, "");
            return wasIdle;
        }
        return wasIdle
                && (replayer.changeCount(true) == before
                        || Collections.disjoint(calls.keySet(), SourceWrites.EXPIRY_COMMANDS));
    }

    private boolean verifyPaused(Reconciler reconciler, Replayer replayer, Duration duration) {
        boolean isComplete = false;
        try {
            send(pauseFor(firstPause()));
            boolean wasIdle = verify(reconciler, replayer, true);
            if (!wasIdle || target.report.hasProblems()) {
                return wasIdle;
            }
            long before = replayer.changeCount(true);
            send(pauseFor(duration));
            reconciler.catchUp();
            isComplete = replayer.changeCount(true) == before;
        } finally {
            if (!isComplete) {
                resume();
            }
        }
        if (isComplete) {
            target.progress.say(
                    "point the application at the target now. The source's writes stay paused%s; stop the source, or run CLIENT UNPAUSE on it to switch back"
                            .formatted(
                                    duration.equals(ENDLESS)
                                            ? ""
                                            : " for only " + Humanize.clock(duration.toSeconds())));
        }
        return isComplete;
    }

    /** Runs the last pass, and returns whether the source was idle meanwhile. */
    private boolean verify(Reconciler reconciler, Replayer replayer, boolean isPaused) {
        reconciler.catchUp();
        long before = replayer.changeCount(isPaused);
        reconciler.pass();
        Map<Integer, String> differences = target.progress.retry(this::compareCounts);
        reconciler.catchUp();
        boolean wasIdle = replayer.changeCount(isPaused) == before;
        if (wasIdle && !target.report.hasProblems()) {
            differences.forEach((database, how) ->
                    target.report.add(Kind.DIFFERS, Subject.database(database), how));
        }
        return wasIdle;
    }

    /**
     * Compares the key counts of both sides, and returns the differences by database. This detects
     * keys that another client has added to the target or removed from it.
     */
    private Map<Integer, String> compareCounts() {
        Map<Integer, String> differences = new TreeMap<>();
        var from = new Inventory(source);
        var to = new Inventory(target.deployment);
        Topology topology = target.deployment.refresh();
        Set<Integer> databases = target.databases.of(from, to);
        for (int database :
                from.isListComplete() && to.isListComplete() ? databases : Set.<Integer>of()) {
            int copy = target.databases.inTarget(database);
            long uncertain = from.expiringHashCount(database) + to.expiringHashCount(copy);
            long expected = from.lastingCount(database);
            long actual =
                    topology.masters().size() > 1 && to.isLogKV()
                            ? nearestPossibleCount(to, database, expected)
                            : to.lastingCount(copy);
            if (Math.abs(expected - actual) > uncertain) {
                differences.put(
                        database,
                        "the source has %s without a deadline, and the target %s"
                                .formatted(
                                        Report.count(expected, "key", "keys"),
                                        Humanize.count(actual)));
            }
        }
        if (!topology.owners().equals(target.deployment.refresh().owners())) {
            throw new Outage("a master of the target has changed", null);
        }
        return differences;
    }

    /**
     * Returns {@code expected}, clamped to the possible number of keys without an expiry time in a
     * LogKV cluster. The exact number is unknown: {@code DBSIZE} gives the exact total, but {@code
     * INFO} overcounts the expiring keys, because each node includes its follower replicas.
     */
    private long nearestPossibleCount(Inventory to, int database, long expected) {
        long expiringMax = to.expiringCount(target.databases.inTarget(database));
        long all = target.select(database) ? to.keyCount() : 0;
        return Math.clamp(expected, all - expiringMax, all);
    }

    private void resume() {
        try {
            send(Request.keyless("CLIENT", "UNPAUSE"));
            target.progress.warn(
                    "this attempt at the cutover has failed; the source accepts writes again");
        } catch (Refusal | CommandFailure e) {
            target.progress.warn(
                    "the source may still be paused; run CLIENT UNPAUSE on it: " + e.getMessage());
        }
    }

    private void send(Request request) {
        target.progress.retry(() -> source.call(request)).check();
    }

    private static Request pauseFor(Duration duration) {
        return Request.keyless("CLIENT", "PAUSE", duration.toMillis(), "WRITE");
    }
}
