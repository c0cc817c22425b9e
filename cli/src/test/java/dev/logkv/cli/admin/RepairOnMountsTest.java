package dev.logkv.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Stores and repairs on mount points, as in containers. Skipped without permission to mount. */
@EnabledOnOs(OS.LINUX)
class RepairOnMountsTest {

    @TempDir Path temp;

    private final Deque<Path> mounted = new ArrayDeque<>();

    @AfterEach
    void unmount() throws Exception {
        while (!mounted.isEmpty()) {
            assertThat(run("umount", mounted.pop().toString())).isZero();
        }
    }

    private void mount(Path at, String... arguments) throws Exception {
        Files.createDirectories(at);
        String[] command =
                Stream.concat(
                                Stream.of("mount"),
                                Stream.concat(Stream.of(arguments), Stream.of(at.toString())))
                        .toArray(String[]::new);
        assumeTrue(run(command) == 0, "may not mount");
        mounted.push(at);
    }

    private static int run(String... command) throws IOException, InterruptedException {
        try {
            return new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } catch (IOException e) {
            return -1; // there is no such command
        }
    }

    /** Without the names of Java's classes. */
    @Test
    void readOnlyVolume_isToldInWords_withThePath() throws Exception {
        Path volume = temp.resolve("volume");
        mount(volume, "-t", "tmpfs", "tmpfs");
        Path store = volume.resolve("store");
        Cli.run("put", store, "btc", "4411.99");
        assertThat(run("mount", "-o", "remount,ro", volume.toString())).isZero();

        assertThat(Cli.run("get", store, "btc").out()).isEqualTo("4411.99\n");
        assertThat(Cli.run("stats", store).exitCode()).isZero();
        for (List<Object> command :
                List.<List<Object>>of(
                        List.of("put", store, "btc", "1"),
                        List.of("verify", store),
                        List.of("repair", store, "--in-place"))) {
            Cli.Result result = Cli.run(command.toArray());
            assertThat(result.exitCode()).as("%s", command).isEqualTo(4);
            assertThat(result.err())
                    .contains(" the store in " + store + ": " + store.resolve("LOCK"))
                    .contains(": read-only file system; nothing can be written there")
                    .doesNotContain("Exception");
        }
    }

    @Test
    void fullVolume_isToldInWords_withThePath() throws Exception {
        Path volume = temp.resolve("volume");
        mount(volume, "-t", "tmpfs", "-o", "size=4k", "tmpfs");

        Cli.Result result = Cli.run("put", volume.resolve("store"), "btc", "4411.99");

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.err())
                .contains(volume.toString())
                .contains("No space left on device; free some disk space")
                .doesNotContain("Exception");
    }

    @Test
    void volume_whichIsAMountPoint_isRefusedInPlace_andRepairedElsewhere() throws Exception {
        Path volume = temp.resolve("volume");
        mount(volume, "-t", "tmpfs", "tmpfs");
        Cli.run("put", volume, "k", "v");

        assertIsRefusedInPlace(volume);
    }

    @Test
    void directoryOfALowerLayer_isRefusedInPlace_andRepairedElsewhere() throws Exception {
        Path layers = temp.resolve("layers");
        mount(layers, "-t", "tmpfs", "tmpfs");
        for (String name : List.of("lower", "upper", "work")) {
            Files.createDirectory(layers.resolve(name));
        }
        Cli.run("put", layers.resolve("lower/store"), "k", "v");
        Path root = temp.resolve("root");
        mount(
                root,
                "-t",
                "overlay",
                "-o",
                "lowerdir=%1$s/lower,upperdir=%1$s/upper,workdir=%1$s/work".formatted(layers),
                "overlay");

        assertIsRefusedInPlace(root.resolve("store"));
    }

    private void assertIsRefusedInPlace(Path store) throws IOException {
        Cli.Result result = Cli.run("repair", store, "--in-place");

        assertThat(result.exitCode()).as(result.err()).isEqualTo(4);
        assertThat(result.err()).contains("cannot be renamed", "into another directory");
        try (Stream<Path> beside = Files.list(store.resolveSibling("."))) {
            assertThat(beside.map(path -> path.getFileName().toString()))
                    .noneMatch(name -> name.endsWith(".repairing") || name.endsWith(".damaged"));
        }
        assertThat(Cli.run("get", store, "k").out()).isEqualTo("v\n");
        Path elsewhere = temp.resolve("elsewhere");
        assertThat(Cli.run("repair", store, elsewhere).exitCode()).isZero();
        assertThat(Cli.run("get", elsewhere, "k").out()).isEqualTo("v\n");
    }
}
