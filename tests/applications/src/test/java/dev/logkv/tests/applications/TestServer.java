package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A new server for each test, and the programs that use it. After a failure, their logs are kept in
 * {@code target/cluster-failures}.
 */
final class TestServer implements BeforeEachCallback, AfterEachCallback {
    private static final String PROPERTY = "logkv.applications.server";
    private static final Kind KIND =
            Kind.valueOf(System.getProperty(PROPERTY, "standalone").toUpperCase(Locale.ROOT));

    /** Spring Session sets these classes when it starts, but not after a server's restart. */
    private static final String EVENTS = "Egx";

    private final List<Program> programs = new ArrayList<>();
    private TestCluster cluster;
    private TestNode node;
    private Program redis;

    /** The values of the property. */
    private enum Kind {
        STANDALONE,
        /** A cluster of one node, which clients use without cluster support. */
        CLUSTER,
        /** The reference, to tell a faulty scenario from a faulty server. */
        REDIS
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        cluster = new TestCluster();
        node = cluster.newNode();
        if (KIND == Kind.CLUSTER) {
            node.found(1);
            cluster.awaitSettled();
        } else {
            node.standalone().set("notify", EVENTS);
            start();
        }
    }

    int port() {
        return node.host().port();
    }

    String url() {
        return "redis://127.0.0.1:" + port();
    }

    /** Sends SIGKILL, and starts the server again on its directory and port. */
    void killAndRestart() {
        if (KIND == Kind.REDIS) {
            redis.kill();
        } else {
            node.kill();
        }
        start();
    }

    /** Starts a program in a directory, with the server's port in the variable {@code PORT}. */
    Program launch(Path directory, Object... command) {
        ProcessBuilder builder = Program.command(command).directory(directory.toFile());
        builder.environment().put("PORT", Integer.toString(port()));
        builder.environment().put("LC_ALL", "C.UTF-8");
        programs.add(new Program(builder, cluster.logs()));
        return programs.getLast();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        programs.reversed().forEach(Program::kill);
        cluster.afterEach(context);
    }

    private void start() {
        if (KIND == Kind.REDIS) {
            Program.require("redis-server", "redis-server", "--version");
            String options =
                    "--bind 127.0.0.1 --appendonly yes --appendfsync always --notify-keyspace-events "
                            + EVENTS;
            redis =
                    launch(
                            cluster.scratch(),
                            (Object[])
                                    ("redis-server --port " + port() + " " + options).split(" "));
        } else {
            node.restart();
        }
        Await.until(() -> assertThat(node.run("EXISTS key")).isEqualTo(":0"));
    }
}
