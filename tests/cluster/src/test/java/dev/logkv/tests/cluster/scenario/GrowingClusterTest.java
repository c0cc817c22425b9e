package dev.logkv.tests.cluster.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.Directories;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An earlier release's store becomes five nodes with eight shards, under a {@link ClientLoad}. */
@InSuite("growth")
class GrowingClusterTest {
    private static final int MEGABYTES = Effort.of(40, 2_000);
    private static final int KEYS = Math.toIntExact(MEGABYTES * 1_000_000L / FullLoad.VALUE_BYTES);
    private static final int SHARDS = 8;

    private final Release release = new Release();

    @RegisterExtension final TestCluster cluster = new TestCluster(release::newHost);

    @Test
    void store_growsToFiveNodesAndEightShards_losesNothingAndReturnsTheSpace() throws IOException {
        Await.setTimeout(Duration.ofSeconds(Effort.of(120, 600)));
        TestNode founder = release.startWith(newNode().standalone(), "");
        FullLoad.fill(founder, KEYS);
        founder.terminate();
        long dataBytes = diskBytes();
        founder.set("raftPort", founder.host().raftPort()).found(1);
        cluster.awaitSettled();
        try (var load = new ClientLoad(cluster, founder)) {
            for (int nodes = 2; nodes <= 5; nodes++) {
                step(nodes + " nodes", load, () -> newNode().join(founder));
            }
            IntStream.rangeClosed(2, SHARDS)
                    .forEach(shards -> step(shards + " shards", load, () -> cluster.split(shards)));
            step("rebalanced", load, cluster::rebalance);
            System.out.println(load.finish() + " acknowledged writes, none lost");
        }
        assertThat(cluster.nodes().stream().mapToLong(node -> node.call("DBSIZE").integer()).sum())
                .isEqualTo(KEYS);
        FullLoad.assertFilled(cluster, KEYS);
        // Each replica also has a Raft log and preallocated segments.
        long bytesMax = 3 * (dataBytes * 11 / 10 + SHARDS * (8L << 20));
        Await.until(() -> assertThat(diskBytes()).isLessThan(bytesMax));
        System.out.printf(
                Locale.ROOT,
                "%,d bytes for three copies of a store of %,d\n",
                diskBytes(),
                dataBytes);
        assertThat(cluster.assertEqualDigests()).isEqualTo(3 * SHARDS);
    }

    private TestNode newNode() {
        return cluster.newNode().set("memoryBytes", 128 << 20).jvmOption("-Xmx512m");
    }

    private void step(String name, ClientLoad load, Runnable change) {
        long start = System.nanoTime();
        change.run();
        cluster.awaitSettled();
        System.out.printf(
                Locale.ROOT,
                "%s: %.1f s, longest wait %,d ms, %,d MB on disk\n",
                name,
                (System.nanoTime() - start) / 1e9,
                load.takeLongestWait().toMillis(),
                Await.value(this::diskBytes) / 1_000_000);
    }

    /** A file with several links counts once. */
    private long diskBytes() {
        var sizes = new HashMap<Object, Long>();
        try {
            for (TestNode node : cluster.nodes()) {
                for (Path path : Directories.walk(node.directory())) {
                    var file = Files.readAttributes(path, BasicFileAttributes.class);
                    sizes.put(file.fileKey(), file.size());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
