package dev.logkv.tests.cluster.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ChildJvm;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.testkit.ClusterStatus;
import dev.logkv.testkit.RespClient;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.NodeMain;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** A third node joins over a {@link SlowLink}, while the other two serve a {@link FullLoad}. */
@InSuite("copy")
class SlowCopyTest {
    private static final int MEGABYTES = Effort.of(100, 2_000);
    private static final int MEGABITS = 100;
    private static final long MEMORY_BYTES = 256 << 20;

    /** Leaves time for obsolete data, and for the writes that share the link. */
    private static final long SECONDS_MAX = 60 + 4L * MEGABYTES * Byte.SIZE / MEGABITS;

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

    @Test
    void join_overASlowLinkUnderFullLoad_catchesUp() throws IOException {

        var command = new ArrayList<>(SlowLink.UNSHARE);
        command.addAll(
                ChildJvm.command(
                        System.getProperty("java.class.path"),
                        SlowCopyTest.class,
                        List.of("-XX:-UsePerfData")));

        Process run = new ProcessBuilder(command).redirectErrorStream(true).start();
        run.getInputStream().transferTo(System.out);

        assertThat(run.onExit().join().exitValue()).isZero();
    }

    /** Runs in namespaces of its own, until standard input ends at the latest. */
    public static void main(String[] arguments) {
        Thread.ofPlatform().daemon().start(() -> NodeMain.haltAfterInput(_ -> {}));
        Await.setTimeout(Duration.ofMinutes(5));
        try (var cluster = new TestCluster(new SlowLink(MEGABITS, 2)::newHost)) {
            try {
                run(cluster);
            } finally {
                cluster.keepLogs("slow-copy");
            }
        }
    }

    private static void run(TestCluster cluster) {
        int keys = Math.toIntExact(MEGABYTES * 1_000_000L / FullLoad.VALUE_BYTES);
        TestNode founder = newNode(cluster).found(1);
        cluster.awaitSettled();
        FullLoad.fill(founder, keys);
        System.out.printf(Locale.ROOT, "wrote %,d keys\n", keys);
        newNode(cluster).join(founder);
        cluster.awaitSettled();

        try (var load = new FullLoad(cluster, keys)) {
            TestNode newcomer = newNode(cluster).join(founder);
            awaitCaughtUp(newcomer, load);
            newcomer.log()
                    .lines()
                    .filter(line -> line.contains("a snapshot"))
                    .forEach(System.out::println);
        }
        // A follower may not have applied the last writes yet.
        Await.until(() ->
                assertThat(cluster.nodes().stream().map(SlowCopyTest::digest).distinct())
                        .hasSize(1));
    }

    /** Checksums and digests of gigabytes need the optimizing compiler. */
    private static TestNode newNode(TestCluster cluster) {
        return cluster.newNode()
                .set("memoryBytes", MEMORY_BYTES)
                .jvmOption("-XX:TieredStopAtLevel=4");
    }

    private static List<String> digest(TestNode node) {
        try (RespClient connection = node.connect(Duration.ofSeconds(SECONDS_MAX))) {
            return connection.ask("CLUSTER", "DIGEST").elements().getFirst().texts();
        }
    }

    /** Prints the progress until the node votes and is ready. */
    private static void awaitCaughtUp(TestNode newcomer, FullLoad load) {
        long start = System.nanoTime();
        long requestsBefore = load.requests();
        ClusterStatus status;
        do {
            LockSupport.parkNanos(REPORT_INTERVAL.toNanos());
            long seconds = Math.max(1, Duration.ofNanos(System.nanoTime() - start).toSeconds());
            status = newcomer.status();
            System.out.printf(
                    Locale.ROOT,
                    "%d s, %,d requests/s so far, term %s: %s\n",
                    seconds,
                    (load.requests() - requestsBefore) / seconds,
                    status.shards().getFirst().get("term"),
                    status.copies(0).stream().map(SlowCopyTest::describe).toList());
            assertThat(seconds)
                    .as("the seconds since the join\n%s", status)
                    .isLessThan(SECONDS_MAX);
        } while (!status.isSettled() || !status.cluster().flag("ready"));
    }

    private static String describe(ClusterStatus.Line copy) {
        return "%s at %s with %s MB"
                .formatted(copy.get("role"), copy.get("applied"), copy.number("bytes") / 1_000_000);
    }
}
