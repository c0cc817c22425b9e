package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.tests.cluster.harness.NodeMain;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.history.HistoryChecker;
import dev.logkv.tests.cluster.history.Operation;
import dev.logkv.tests.cluster.history.Violation;
import dev.logkv.tests.cluster.workload.Workload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Injects faults into a cluster under load. After each, every shard must accept writes and the
 * cluster must settle, with current followers. After each phase of several faults, the history and
 * the digests are checked. The seed fixes the order of the faults; their victims and timing also
 * depend on the elections.
 */
final class FaultRun implements AutoCloseable {
    /** Starts the line that is printed after each fault, and precedes its name. */
    static final String SURVIVED = "survived ";

    private static final int NODES = 3;
    private static final int PHASE_FAULTS = 10;
    private static final int VIOLATIONS_SHOWN = 5;

    /** An AOT cache for the nodes pays off from this many faults. */
    private static final int CACHE_FAULTS_MIN = 20;

    private final TestCluster cluster;
    private final Workload workload;
    private final Stage stage;
    private final Summary summary = new Summary();

    /** Takes a cluster that is running, and its sandbox or null. */
    FaultRun(TestCluster cluster, Sandbox sandbox, long seed) {
        this.cluster = cluster;
        workload = new Workload(cluster, seed);
        int shards = cluster.awaitSettled().shards().size();
        stage =
                new Stage(
                        cluster,
                        new AtomicInteger(shards),
                        workload,
                        new Random(seed),
                        sandbox,
                        this::journal,
                        summary);
        workload.writeLongLivedKeys();
    }

    /**
     * Runs in a {@link Sandbox}, until standard input ends at the latest. The arguments are the
     * number of shards, and the faults of a {@link Schedule}.
     */
    public static void main(String[] arguments) throws IOException {
        Thread.ofPlatform().daemon().start(() -> NodeMain.haltAfterInput(_ -> {}));
        long seed = Effort.seed(1);
        List<Fault> faults = Stream.of(arguments).skip(1).map(Fault::valueOf).toList();
        var schedule = new Schedule(faults, seed);
        var sandbox = new Sandbox();
        try (var cluster = new TestCluster(sandbox::newHost)) {
            try {
                cluster.startAsPeers(NODES, Integer.parseInt(arguments[0]));
                try (var run = new FaultRun(cluster, sandbox, seed)) {
                    run.assertQuietPhaseIsLinearizable();
                    if (faults.size() >= CACHE_FAULTS_MIN) {
                        cluster.cacheStartup(cluster.nodes().getFirst(), run::warmUp);
                    }
                    run.assertSurvives(schedule);
                }
            } finally {
                cluster.keepLogs("seed-" + seed + "-" + faults.getFirst());
            }
        }
    }

    /** Has one client read its own writes from the followers. No fault may precede this. */
    void assertQuietPhaseIsLinearizable() {
        try {
            workload.startQuiet();
            FollowerCheck.beforeFaults(stage);
            assertNone(finishPhase());
        } catch (RuntimeException | Error e) {
            describeFailure(e);
            throw e;
        }
    }

    void assertSurvives(Iterator<Fault> faults) {
        try {
            while (faults.hasNext()) {
                assertNone(runPhase(faults, true));
                assertThat(workload.surprises()).as("unexpected errors").isEmpty();
                assertThat(cluster.assertEqualDigests()).isEqualTo(3 * stage.shards());
                workload.assertLongLivedKeysExist();
                System.out.println("checked the history and the digests");
            }
            workload.assertFinishedPhasesUnchanged();
            assertThat(summary.late()).as("long outages despite a healthy majority").isEmpty();
        } catch (RuntimeException | Error e) {
            describeFailure(e);
            throw e;
        } finally {
            System.out.println(summary);
        }
    }

    /**
     * Injects the next few faults, and returns the violations in the clients' history. Followers
     * may be stale throughout.
     */
    List<Violation> runPhase(Iterator<Fault> faults) {
        workload.allowStaleReads();
        return runPhase(faults, false);
    }

    private List<Violation> runPhase(Iterator<Fault> faults, boolean expectsCurrentFollowers) {
        workload.start();
        stage.awaitProgress();
        for (int i = 0; i < PHASE_FAULTS && faults.hasNext(); i++) {
            Fault fault = faults.next();
            long start = System.nanoTime();
            stage.note("fault " + summary.begin(fault) + ": " + fault);
            if (fault != Fault.TERMINATE) {
                workload.allowStaleReads();
            }
            fault.inject(stage);
            long healed = System.nanoTime();
            stage.awaitProgress();
            summary.addRecovery(Duration.ofNanos(System.nanoTime() - healed));
            stage.note("writes have resumed");
            if (stage.isThorough() && stage.random().nextInt(4) == 0) {
                HealthCheck.afterFault(stage);
            }
            cluster.awaitSettled();
            if (expectsCurrentFollowers) {
                FollowerCheck.afterFault(stage);
            }
            System.out.printf(
                    Locale.ROOT,
                    "%s%s in %.1f s\n",
                    SURVIVED,
                    fault,
                    (System.nanoTime() - start) / 1e9);
        }
        if (stage.isThorough()) {
            HealthCheck.awaitHealthy(stage);
        }
        if (expectsCurrentFollowers) {
            FollowerCheck.duringHandover(stage);
        }
        return finishPhase();
    }

    @Override
    public void close() {
        workload.close();
    }

    private List<Violation> finishPhase() {
        stage.note("end of the phase");
        List<Operation> history = workload.finish();
        summary.add(history);
        return HistoryChecker.check(history);
    }

    private static void assertNone(List<Violation> violations) {
        assertThat(violations.stream().limit(VIOLATIONS_SHOWN))
                .as("the first of %s violations", violations.size())
                .isEmpty();
    }

    private void describeFailure(Throwable failure) {
        stage.note("failed: " + failure);
        cluster.runningNodes().forEach(this::describe);
        write("history.txt", workload.operations().stream().map(Operation::toString).toList());
    }

    private void warmUp() {
        cluster.awaitSettled();
        assertThat(runPhase(Collections.emptyIterator())).isEmpty();
    }

    /** Puts a node's threads into its log, and its status into the journal. */
    private void describe(TestNode node) {
        try {
            node.dumpThreads();
            stage.note(node + " says:\n" + node.status());
        } catch (UncheckedIOException | AssertionError e) {
            stage.note(node + " gives no status: " + e.getMessage());
        }
    }

    private void journal(String line) {
        write("faults.log", List.of(line));
    }

    private void write(String file, List<String> lines) {
        try {
            Files.write(
                    cluster.logs().resolve(file),
                    lines,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
