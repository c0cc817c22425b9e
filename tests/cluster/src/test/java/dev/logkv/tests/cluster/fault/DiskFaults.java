package dev.logkv.tests.cluster.fault;

import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.Directories;
import dev.logkv.tests.cluster.harness.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Disks that fill up, or lose or corrupt data. */
final class DiskFaults {
    private DiskFaults() {}

    /** A node may exit on a full disk. It is then started again, as by a service manager. */
    static void fill(Stage stage) {
        TestNode node = stage.victim();
        long freeBytes = stage.pick(List.of(0L, 0L, 1L << 20, 16L << 20));
        stage.note("leave " + freeBytes + " bytes on the disk of " + node);
        stage.sandbox().fillDisk(node, freeBytes);
        stage.holdLonger();
        stage.note("free the disk of " + node);
        stage.sandbox().freeDisk(node);
        long freed = stage.workload().now();
        Await.until(() -> {
            if (!node.isRunning()) {
                stage.restart(List.of(node));
            }
            stage.workload().assertProgressSince(freed);
            stage.cluster().assertSettled();
            node.call("PING");
        });
    }

    static void wipe(Stage stage) {
        wipe(stage, stage.victim());
    }

    static void wipe(Stage stage, TestNode node) {
        stage.note("wipe " + node);
        node.wipe();
        stage.outlast();
        stage.join(node);
    }

    /**
     * Simulates a power loss of one node or all: the Raft logs survive, and the stores return to an
     * earlier state. A single node may go back to any state, since it can copy a snapshot. If all
     * go back, they keep what they have synced, which a purge of the Raft log relies on.
     */
    static void loseTail(Stage stage) {
        List<TestNode> nodes =
                stage.random().nextInt(3) == 0
                        ? stage.cluster().runningNodes()
                        : List.of(stage.victim());
        Path copies = stage.cluster().scratch().resolve("copies");
        var earlier = new ArrayList<EarlierStore>();
        for (TestNode node : nodes) {
            node.pause();
            for (int shard : shardsOf(stage, node)) {
                earlier.add(
                        EarlierStore.copy(node.store(shard), copies.resolve(node + "-" + shard)));
            }
            node.resume();
        }
        stage.awaitProgress();
        nodes.forEach(TestNode::kill);
        earlier.removeIf(store -> nodes.size() > 1 && store.isBehindPurge());
        stage.note("SIGKILL " + nodes + ", and set back " + earlier.size() + " stores");
        earlier.forEach(EarlierStore::putBack);
        nodes.forEach(TestNode::noteDataLoss);
        Directories.delete(copies);
        stage.restart(nodes);
    }

    /** Overwrites bytes near the start of a file, in a store whose node is down. */
    static void corrupt(Stage stage) {
        int shard = stage.anyShard();
        TestNode node = stage.pick(stage.replicas(shard));
        node.kill();
        node.noteDataLoss();
        try {
            Path file =
                    stage.pick(
                            Directories.walk(node.store(shard)).stream()
                                    .filter(path -> path.toFile().isFile())
                                    .filter(path -> path.toFile().length() > 0)
                                    .toList());
            long offset = stage.random().nextLong(Math.min(Files.size(file), 64 << 10));
            stage.note("SIGKILL " + node + ", and corrupt " + file + " at " + offset);
            byte[] noise = new byte[(int) Math.min(16, Files.size(file) - offset)];
            stage.random().nextBytes(noise);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(noise), offset);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        stage.restart(List.of(node));
    }

    private static int[] shardsOf(Stage stage, TestNode node) {
        return IntStream.range(0, stage.shards())
                .filter(shard -> Files.isDirectory(node.store(shard)))
                .toArray();
    }

    /** A copy of a paused node's store, and the first index that its Raft log had then. */
    private record EarlierStore(Path store, Path copy, long logStart) {
        static EarlierStore copy(Path store, Path copy) {
            Directories.copy(store, copy);
            return new EarlierStore(store, copy, logStartOf(store));
        }

        boolean isBehindPurge() {
            return logStart != logStartOf(store);
        }

        void putBack() {
            Directories.delete(store);
            Directories.copy(copy, store);
        }

        /** Ratis names a segment {@code log_FIRST-LAST} or {@code log_inprogress_FIRST}. */
        private static long logStartOf(Path store) {
            try {
                return Directories.walk(store.resolveSibling("raft")).stream()
                        .map(path -> path.getFileName().toString())
                        .filter(name -> name.startsWith("log_"))
                        .mapToLong(name -> Long.parseLong(name.replaceFirst("\\D*(\\d+).*", "$1")))
                        .min()
                        .orElse(-1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
