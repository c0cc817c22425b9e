package dev.logkv.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.server.client.BlockingClient;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints the rates of backups and restores, with the candidates taking turns: {@code ./dev suite
 * s3-speed -Dlogkv.effort=full}.
 */
@InSuite("s3-speed")
class S3SpeedTest {
    private static final int MEGABYTES = Effort.of(100, 5_000);
    private static final int ROUNDS = Effort.of(1, 3);
    private static final int WRITES = Effort.of(20_000, 500_000);
    private static final String LAUNCHER = System.getProperty("logkv.root") + "/logkv";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    private S3Site site;

    @BeforeEach
    void start() throws Exception {
        // The launcher builds on first use, which needs the user's environment.
        assertThat(
                        new ProcessBuilder(LAUNCHER, "backups", S3Site.BUCKET, "--help")
                                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                                .start()
                                .waitFor())
                .isZero();
        site = new S3Site(root);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    @Test
    void transfer_besideRclone() throws Exception {
        var random = new SplittableRandom(1);
        try (LogKV db = LogKV.open(root.resolve("store"))) {
            db.load(load -> {
                byte[] value = new byte[480];
                for (long key = 0; key < MEGABYTES * 2_000L; key++) {
                    random.nextBytes(value);
                    load.put(ByteBuffer.allocate(8).putLong(key).array(), value);
                }
            });
            System.out.println("store of " + db.stats().diskBytes() + " bytes");
        }
        String key = "--backup-key-file=" + site.keyFile();
        for (int round = 0; round < ROUNDS; round++) {
            transfer(
                    "LogKV",
                    logkv("backup", "store", S3Site.BUCKET),
                    logkv("restore", S3Site.BUCKET, "copy"));
            transfer(
                    "rclone",
                    S3Site.rclone("copy", "store", "s3:backups"),
                    S3Site.rclone("copy", "s3:backups", "copy"));
            transfer(
                    "LogKV, encrypted",
                    logkv("backup", "store", S3Site.BUCKET, key),
                    logkv("restore", S3Site.BUCKET, "copy", key));
        }
    }

    private void transfer(String name, List<String> upload, List<String> download)
            throws Exception {
        double up = seconds(upload);
        site.run(List.of("sync", "-f", "."));
        double down = seconds(download);
        // LogKV syncs what it restores, and rclone does not.
        double durable = down + seconds(List.of("sync", "-f", "."));
        System.out.printf(
                Locale.ROOT,
                "%s: up %.0f MB/s, down %.0f MB/s, down and synced %.0f MB/s\n",
                name,
                MEGABYTES / up,
                MEGABYTES / down,
                MEGABYTES / durable);
        site.run(List.of("sh", "-ec", "cd store; for f in *.table; do cmp $f ../copy/$f; done"));
        site.delete(root.resolve("copy"));
        site.run(S3Site.rclone("purge", "s3:backups"));
        site.run(S3Site.rclone("mkdir", "s3:backups"));
    }

    @Test
    void writer_withAndWithoutABackup() throws Exception {
        int plain = S3Site.freePort();
        int followed = S3Site.freePort();
        Process alone = site.serve(logkv("serve", "plain", "--port=" + plain));
        Process server =
                site.serve(
                        logkv(
                                "serve",
                                "followed",
                                "--port=" + followed,
                                "--backup=" + S3Site.BUCKET,
                                "--backup-key-file=" + site.keyFile()));
        for (int pipeline : List.of(16, 1)) {
            for (int round = 0; round <= ROUNDS; round++) {
                System.out.printf(
                        Locale.ROOT,
                        "pipeline %d%s: %s without, %s with a backup\n",
                        pipeline,
                        round == 0 ? ", warm-up" : "",
                        rate(alone, plain, pipeline),
                        rate(server, followed, pipeline));
            }
        }
        assertThat(site.output(server)).doesNotContain("failing");
    }

    private String rate(Process server, int port, int pipeline) throws Exception {
        double own = cpuMicros(server);
        double storage = cpuMicros(site.server());
        int writes = pipeline == 1 ? WRITES : 4 * WRITES;
        double rate =
                writes
                        / seconds(
                                List.of(
                                        "redis-benchmark -q -h 127.0.0.1 -p %s -t set -d 100 -r 1000000 -n %s -P %s"
                                                .formatted(port, writes, pipeline)
                                                .split(" ")));
        // Its remaining uploads must not slow the other server.
        long ended = System.nanoTime();
        try (BlockingClient client = NumberedWrites.connect(port)) {
            S3Site.await(
                    "the backup",
                    () -> {
                        Matcher lag =
                                Pattern.compile("backup_lag_seconds:(.*)")
                                        .matcher(client.call("INFO", "persistence"));
                        return !lag.find()
                                || Double.parseDouble(lag.group(1)) * 1e9
                                        < System.nanoTime() - ended;
                    });
        }
        return String.format(
                Locale.ROOT,
                "%.0f SET/s (CPU us each: server %.1f, storage %.1f)",
                rate,
                (cpuMicros(server) - own) / writes,
                (cpuMicros(site.server()) - storage) / writes);
    }

    private static double cpuMicros(Process process) {
        return process.info().totalCpuDuration().orElseThrow().toNanos() / 1e3;
    }

    private static List<String> logkv(String... arguments) {
        return Stream.concat(
                        Stream.of(
                                "env",
                                "JAVA_HOME=" + System.getProperty("java.home"),
                                "LOGKV_JAVA_OPTIONS=-Xmx256m",
                                LAUNCHER),
                        Stream.of(arguments))
                .toList();
    }

    private double seconds(List<String> command) throws Exception {
        long began = System.nanoTime();
        site.run(command);
        return (System.nanoTime() - began) / 1e9;
    }
}
