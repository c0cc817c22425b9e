package dev.logkv.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ChildJvm;
import dev.logkv.cli.Main;
import dev.logkv.cli.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** An S3 server on loopback, and processes that can reach only that one. Closing ends them all. */
final class S3Site implements AutoCloseable {
    static final String BUCKET = "s3://backups";

    // In the form that Garage requires.
    private static final String KEY_ID = "GK" + "1".repeat(24);
    private static final String SECRET = "2".repeat(64);

    /** The servers. Garage ignores conditional writes. */
    enum Kind {
        SEAWEEDFS,
        MINIO,
        GARAGE
    }

    private final Path root;
    private final int port = freePort();
    private final List<Process> processes = new ArrayList<>();
    private final Process server;

    S3Site(Path root) throws Exception {
        this(root, Kind.SEAWEEDFS);
    }

    S3Site(Path root, Kind kind) throws Exception {
        this.root = root;
        Files.writeString(keyFile(), "5e".repeat(32));
        Files.createDirectory(data());
        server =
                start(
                        switch (kind) {
                            case SEAWEEDFS -> seaweedFs();
                            case MINIO -> minio();
                            case GARAGE -> garage();
                        });
        try {
            if (kind == Kind.GARAGE) {
                setUpGarage();
            }
            await(
                    "the bucket",
                    () ->
                            start(
                                                    rclone(
                                                            "mkdir",
                                                            "s3:backups",
                                                            "--low-level-retries=1",
                                                            "--retries=1"))
                                            .waitFor()
                                    == 0);
        } catch (Throwable failure) {
            close();
            throw failure;
        }
    }

    private List<String> seaweedFs() throws IOException {
        var command =
                new ArrayList<>(
                        List.of(
                                "weed",
                                "server",
                                "-s3",
                                "-dir=" + data(),
                                "-ip=127.0.0.1",
                                "-ip.bind=127.0.0.1",
                                "-master.telemetry=false",
                                "-master.peers=none",
                                "-master.volumeSizeLimitMB=4000",
                                "-volume.max=100",
                                "-s3.port.iceberg=0",
                                "-s3.localSocket=" + root.resolve("s3.sock"),
                                "-filer.localSocket=" + root.resolve("filer.sock")));
        for (String part : List.of("master", "volume", "filer", "s3")) {
            command.add("-" + part + ".port=" + (part.equals("s3") ? port : freePort()));
            command.add("-" + part + ".port.grpc=" + freePort());
        }
        return command;
    }

    private List<String> minio() {
        return List.of(
                "env",
                "MINIO_ROOT_USER=" + KEY_ID,
                "MINIO_ROOT_PASSWORD=" + SECRET,
                "MINIO_BROWSER=off",
                "MINIO_UPDATE=off",
                "minio",
                "server",
                "--address=127.0.0.1:" + port,
                data().toString());
    }

    private List<String> garage() throws IOException {
        Files.writeString(
                root.resolve("garage.toml"),
                """
                metadata_dir = "%1$s/meta"
                data_dir = "%1$s/data"
                replication_factor = 1
                rpc_bind_addr = "127.0.0.1:%2$s"
                rpc_public_addr = "127.0.0.1:%2$s"
                rpc_secret = "%3$s"
                [s3_api]
                s3_region = "us-east-1"
                api_bind_addr = "127.0.0.1:%4$s"
                """
                        .formatted(data(), freePort(), SECRET, port));
        return garage("server");
    }

    private static List<String> garage(String arguments) {
        return List.of(("garage -c garage.toml " + arguments).split(" "));
    }

    private void setUpGarage() throws Exception {
        await("Garage", () -> start(garage("status")).waitFor() == 0);
        String node = run(garage("node id --quiet")).substring(0, 16);
        run(garage("layout assign -z zone -c 10G " + node));
        run(garage("layout apply --version 1"));
        run(garage("key import --yes " + KEY_ID + " " + SECRET));
        run(garage("key allow --create-bucket " + KEY_ID));
    }

    /** The ports that were handed out, and may not be bound yet. */
    private static final Set<Integer> USED = new HashSet<>();

    static int freePort() throws IOException {
        int free = Ports.free();
        return USED.add(free) ? free : freePort();
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(300);
        while (!condition.call()) {
            assertThat(end - System.nanoTime()).as("time left to wait for %s", what).isPositive();
            LockSupport.parkNanos(200_000_000);
        }
    }

    Process server() {
        return server;
    }

    Path keyFile() {
        return root.resolve("backup.key");
    }

    /** Returns the directory in which the server keeps all objects. */
    Path data() {
        return root.resolve("server");
    }

    /** Freezes or thaws the server, so that requests hang. */
    void freeze(boolean isFrozen) throws Exception {
        run(List.of("sh", "-c", "kill -" + (isFrozen ? "STOP " : "CONT ") + server.pid()));
    }

    static List<String> rclone(Object... arguments) {
        return Stream.concat(Stream.of("rclone", "--config="), Stream.of(arguments))
                .map(String::valueOf)
                .toList();
    }

    static List<String> logkv(List<String> jvmOptions, Object... arguments) {
        return ChildJvm.command(
                System.getProperty("java.class.path"),
                Main.class,
                Stream.concat(
                                Stream.of("-Xmx256m", "--sun-misc-unsafe-memory-access=allow"),
                                jvmOptions.stream())
                        .toList(),
                Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(List<String> command) throws Exception {
        Process process = start(command);
        assertThat(process.waitFor()).as(output(process)).isZero();
        return output(process);
    }

    /** Starts a LogKV server, and waits until it is ready. */
    Process serve(List<String> command) throws Exception {
        Process process = start(command);
        await("a server", () -> !process.isAlive() || output(process).contains("ready for"));
        assertThat(output(process)).contains("ready for");
        return process;
    }

    Process start(List<String> command) throws IOException {
        var builder =
                new ProcessBuilder(command)
                        .directory(root.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log(processes.size()).toFile());
        Map<String, String> variables = builder.environment();
        variables.keySet().retainAll(Set.of("PATH"));
        String endpoint = "http://127.0.0.1:" + port;
        variables.putAll(
                Map.of(
                        "HOME",
                        root.toString(),
                        "LC_ALL",
                        "C.UTF-8",
                        "AWS_ENDPOINT_URL",
                        endpoint,
                        "AWS_ACCESS_KEY_ID",
                        KEY_ID,
                        "AWS_SECRET_ACCESS_KEY",
                        SECRET,
                        "AWS_EC2_METADATA_DISABLED",
                        "true"));
        Map.of(
                        "TYPE",
                        "s3",
                        "PROVIDER",
                        "Other",
                        "ENDPOINT",
                        endpoint,
                        "ACCESS_KEY_ID",
                        KEY_ID,
                        "SECRET_ACCESS_KEY",
                        SECRET)
                .forEach((name, value) -> variables.put("RCLONE_CONFIG_S3_" + name, value));
        Process process = builder.start();
        processes.add(process);
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        return process;
    }

    String output(Process process) throws IOException {
        return Files.readString(log(processes.indexOf(process)), StandardCharsets.ISO_8859_1);
    }

    private Path log(int number) {
        return root.resolve("process" + number + ".log");
    }

    void delete(Path directory) throws Exception {
        run(List.of("rm", "-r", directory.toString()));
    }

    @Override
    public void close() {
        processes.reversed().forEach(process -> process.destroyForcibly().onExit().join());
    }
}
