package dev.logkv.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.cli.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loads a server that the launcher has started with its defaults in a memory cgroup: {@code ./dev
 * suite memory}.
 */
@InSuite("memory")
class MemoryLimitTest {
    private static final int LIMIT_MIB = Integer.getInteger("logkv.memory.mib", 256);
    private static final int SECONDS_FULL = 600;
    private static final long SECONDS =
            Budget.seconds() > 0 ? Budget.seconds() : Effort.of(20, SECONDS_FULL);

    /** Further flags of the server, separated by commas. */
    private static final String FLAGS = System.getProperty("logkv.memory.flags", "");

    private static final Path ROOT =
            Path.of(System.getProperty("logkv.root", "..")).toAbsolutePath();
    private static final String LAUNCHER = ROOT.resolve("logkv").toString();
    private static final long POLL_NANOS = 20_000_000;

    @TempDir Path temp;

    private final AtomicLong peakKibibytes = new AtomicLong();

    @Test
    void server_withScriptsAndMoreDataThanMemory_survives() throws Exception {
        // Any build must run outside the limit.
        assertThat(start(List.of(LAUNCHER, "serve", "--help")).waitFor()).as(log()).isZero();
        int port = Ports.free();
        Files.writeString(
                temp.resolve("logkv.conf"), "dir store\nscripts yes\nhttp-port 0\nport " + port);
        var command =
                new ArrayList<>(
                        List.of(
                                ROOT.resolve("benchmarks/limited.sh").toString(),
                                String.valueOf(LIMIT_MIB),
                                LAUNCHER,
                                "serve",
                                "--config=logkv.conf"));
        Stream.of(FLAGS.split(",")).filter(flag -> !flag.isEmpty()).forEach(command::add);
        if (FLAGS.contains("--cluster-init")) {
            command.add("--raft-port=" + Ports.free());
        }
        Process group = start(command);
        Runnable kill = () -> group.descendants().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(new Thread(kill));
        try {
            while (!log().contains("ready for")) {
                assertThat(group.isAlive()).as(log()).isTrue();
                LockSupport.parkNanos(POLL_NANOS);
            }
            ProcessHandle server = group.children().findFirst().orElseThrow();
            Thread.ofPlatform().daemon().start(() -> sample(server));
            load(server, port);
            server.destroy();
            assertThat(group.waitFor()).isZero();
        } finally {
            kill.run();
            group.waitFor();
            log().lines()
                    .filter(line -> !line.contains("had no effects"))
                    .forEach(System.out::println);
            System.out.println(
                    "peak of anonymous memory: "
                            + (peakKibibytes.get() >> 10)
                            + " of "
                            + LIMIT_MIB
                            + " MiB; store of "
                            + storeMebibytes()
                            + " MiB");
        }
        assertThat(log()).doesNotContain(" ERROR ", "OutOfMemory", "may kill the server");
        if (SECONDS >= SECONDS_FULL) {
            assertThat(storeMebibytes()).isGreaterThan(LIMIT_MIB);
        }
    }

    /** Keeps the server at half a core. */
    private static void load(ProcessHandle server, int port) throws IOException {
        long start = System.nanoTime();
        long startCpu = cpuNanos(server);
        try (var load = new MemoryLoad(port)) {
            while (System.nanoTime() - start < Duration.ofSeconds(SECONDS).toNanos()) {
                load.step();
                LockSupport.parkNanos(
                        2 * (cpuNanos(server) - startCpu) - (System.nanoTime() - start));
            }
            System.out.println(load);
        }
    }

    private static long cpuNanos(ProcessHandle server) {
        return server.info().totalCpuDuration().orElseThrow().toNanos();
    }

    /** The cgroup's own peak says nothing, because the page cache always fills it. */
    private void sample(ProcessHandle server) {
        try {
            while (server.isAlive()) {
                for (String line :
                        Files.readAllLines(Path.of("/proc/" + server.pid() + "/status"))) {
                    if (line.startsWith("RssAnon:")) {
                        peakKibibytes.accumulateAndGet(
                                Long.parseLong(line.replaceAll("\\D", "")), Math::max);
                    }
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        } catch (IOException _) {
            // The server has ended.
        }
    }

    private long storeMebibytes() throws IOException {
        try (Stream<Path> files = Files.walk(temp)) {
            return files.filter(file -> file.startsWith(temp.resolve("store")))
                            .mapToLong(file -> file.toFile().length())
                            .sum()
                    >> 20;
        }
    }

    private Process start(List<String> command) throws IOException {
        var builder = new ProcessBuilder(command).directory(temp.toFile());
        builder.environment()
                .keySet()
                .removeIf(name ->
                        name.matches("LOGKV_(?!CGROUP|JDK_DIRS|JAVA_OPTIONS).*|JAVA_TOOL_OPTIONS"));
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        return builder.redirectErrorStream(true)
                .redirectOutput(temp.resolve("log").toFile())
                .start();
    }

    private String log() throws IOException {
        return Files.readString(temp.resolve("log"));
    }
}
