package dev.logkv.tests.cluster.scenario;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.logkv.build.Releases;
import dev.logkv.tests.cluster.harness.Directories;
import dev.logkv.tests.cluster.harness.Host;
import dev.logkv.tests.cluster.harness.NodeMain;
import dev.logkv.tests.cluster.harness.Programs;
import dev.logkv.tests.cluster.harness.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An earlier release, which runs nodes with its own launcher and jars. */
final class Release {
    /**
     * Runs the release if the file $0 has options for it, and otherwise the appended command. The
     * release does not watch its input, so the kernel must kill it when the test's JVM dies.
     */
    private static final String CHOICE =
            """
            launcher=$1 directory=$2
            shift 2
            [ -f "$0" ] || exec "$@"
            export LOGKV_JAVA_OPTIONS='-Xmx256m -XX:TieredStopAtLevel=1'
            exec setpriv --pdeathsig KILL "$launcher" serve "$directory" $(cat "$0")
            """;

    private final Path launcher;

    /**
     * Builds the last release, or what {@code -Dlogkv.upgrade.from} names: a commit, or the
     * absolute path of a checkout. Later runs reuse the build.
     */
    Release() {
        String source = System.getProperty("logkv.upgrade.from", Releases.last());
        Path checkout = Path.of("target", "releases").resolve(source).toAbsolutePath();
        launcher = checkout.resolve("logkv");
        if (!Path.of(source).isAbsolute() && !Files.exists(launcher)) {
            Directories.delete(checkout);
            Programs.run("git", "clone", "--no-checkout", "../..", checkout);
            Programs.run("git", "-C", checkout, "checkout", "--detach", source);
        }
        Programs.run(launcher, "serve", "--cluster-init", "--help");
    }

    /** Returns a host whose node runs the current build, unless {@link #start} starts it. */
    Host newHost(Path directory) {
        Host host = Host.onLoopback(directory);
        List<String> around =
                List.of(
                        "sh",
                        "-c",
                        CHOICE,
                        optionsFile(directory).toString(),
                        launcher.toString(),
                        directory.toString());
        return new Host(
                host.address(),
                host.port(),
                directory,
                around,
                host.settings(),
                host.reservation());
    }

    /** Starts a node on this release, with more options of {@code serve}, and waits for it. */
    TestNode start(TestNode node, String options) throws IOException {
        return startWith(node, "--raft-port " + node.host().raftPort() + " " + options);
    }

    /** Like {@link #start}, without a Raft port. */
    TestNode startWith(TestNode node, String options) throws IOException {
        Path file = optionsFile(node.directory());
        Files.writeString(file, "--port " + node.host().port() + " " + options);
        try {
            return node.restart();
        } finally {
            Files.delete(file);
        }
    }

    /** Returns whether a node's process runs the current build rather than the release. */
    static boolean isUpgraded(TestNode node) {
        try {
            return Files.readString(Path.of("/proc/" + node.pid() + "/cmdline"), ISO_8859_1)
                    .contains(NodeMain.class.getName());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path optionsFile(Path directory) {
        return Path.of(directory + ".release");
    }
}
