package dev.logkv.tests.cluster.harness;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.ClusterStatus;
import dev.logkv.testkit.Reply;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** A node's directory and address, and the process that runs it. One thread controls it. */
public final class TestNode {
    private final String name;
    private final Host host;
    private final Path log;
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final List<String> jvmOptions = new ArrayList<>();
    private final List<Long> dataLossNanos = new CopyOnWriteArrayList<>();
    private volatile Process process;
    private volatile boolean isPaused;

    /** The id as of the last start. */
    private volatile String id = "";

    TestNode(String name, Host host, Path log) {
        this.name = name;
        this.host = host;
        this.log = log;
        set("bind", host.address()).set("port", host.port()).set("raftPort", host.raftPort());
        settings.putAll(host.settings());
    }

    /** Sets one of {@link NodeMain}'s settings, for all later starts. */
    public TestNode set(String setting, Object value) {
        settings.put(setting, value.toString());
        return this;
    }

    /** Adds an option of the JVM, for all later starts. */
    public TestNode jvmOption(String option) {
        jvmOptions.add(option);
        return this;
    }

    /** Founds a cluster and waits until the node serves. */
    public TestNode found(int shards) {
        return launch("init=" + shards).awaitServing();
    }

    /** Joins a member's cluster and waits until the node serves, perhaps without replicas yet. */
    public TestNode join(TestNode member) {
        return launchJoining(member).awaitServing();
    }

    /** Makes this a standalone server, for all later starts. */
    public TestNode standalone() {
        settings.remove("raftPort");
        return this;
    }

    /** Starts a member again and waits until it serves. */
    public TestNode restart() {
        return launch().awaitServing();
    }

    /** Starts to join a member's cluster, without waiting. */
    public TestNode launchJoining(TestNode member) {
        return launch("join=" + member.host.address() + "," + member.host.port());
    }

    /** Starts the process without waiting, with more settings as {@code name=value}. */
    public TestNode launch(String... more) {
        assertThat(isRunning()).as("%s is running", this).isFalse();
        var arguments = new ArrayList<>(List.of(directory().toString()));
        settings.forEach((setting, value) -> arguments.add(setting + "=" + value));
        arguments.addAll(List.of(more));
        var command = new ArrayList<>(host.around());
        command.addAll(NodeCommand.of(jvmOptions, arguments));
        note("start " + arguments);
        try {
            process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                            .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        isPaused = false;
        return this;
    }

    /**
     * Waits until the node answers commands.
     *
     * @throws IllegalStateException with the end of its log, if it exits first
     */
    public TestNode awaitServing() {
        id =
                Await.value(() -> {
                    if (!isRunning()) {
                        throw new IllegalStateException(this + " has exited:\n" + logTail());
                    }
                    Reply reply =
                            settings.containsKey("raftPort")
                                    ? call("CLUSTER", "MYID")
                                    : call("PING");
                    assertThat(reply.isError()).as("%s replies %s", this, reply).isFalse();
                    return reply.text();
                });
        return this;
    }

    /** Waits until the process exits by itself, and returns its exit code. */
    public int awaitExit() {
        Await.until(() -> assertThat(isRunning()).as("%s is running", this).isFalse());
        return process.exitValue();
    }

    /** Sends SIGKILL, if the node runs, and waits for the exit. */
    public void kill() {
        if (isRunning()) {
            process.toHandle().destroyForcibly();
            process.onExit().join();
            note("SIGKILL");
        }
    }

    /** Sends SIGTERM, waits for the exit and returns the exit code. */
    public int terminate() {
        note("SIGTERM");
        process.toHandle().destroy();
        return awaitExit();
    }

    /** Sends SIGSTOP. */
    public void pause() {
        isPaused = true;
        signal("STOP");
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal("CONT");
        isPaused = false;
    }

    /** Sends SIGQUIT, on which the JVM logs the stacks of its threads. */
    public void dumpThreads() {
        signal("QUIT");
    }

    /** Kills the node and deletes its directory. */
    public void wipe() {
        kill();
        Directories.delete(directory());
        noteDataLoss();
    }

    /** Records that the test has deleted, set back or corrupted data of this stopped node. */
    public void noteDataLoss() {
        dataLossNanos.add(System.nanoTime());
    }

    /** Returns the number of data losses before a {@link System#nanoTime}. Thread-safe. */
    public long dataLossesBefore(long nanos) {
        return dataLossNanos.stream().filter(loss -> nanos - loss > 0).count();
    }

    /** Sets the node's clock ahead of the real one, within moments and for all later starts. */
    public void setClockOffset(Duration offset) {
        set("clockOffset", offset.toMillis());
        note("clock offset " + offset);
        try {
            if (isRunning()) {
                process.getOutputStream().write((offset.toMillis() + "\n").getBytes(UTF_8));
                process.getOutputStream().flush();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens a connection, which the caller closes. */
    public RespClient connect() {
        return connect(Duration.ofSeconds(30));
    }

    /** Opens a connection with a timeout for each read. */
    public RespClient connect(Duration timeout) {
        return connect(address(), timeout);
    }

    /** Opens a connection to an address, and authenticates with this node's password, if any. */
    public RespClient connect(InetSocketAddress address, Duration timeout) {
        var connection = new RespClient(address, timeout);
        String password = host.settings().getOrDefault("password", "");
        try {
            if (!password.isEmpty()) {
                Reply reply = connection.ask("AUTH", password);
                if (reply.isError()) {
                    throw new UncheckedIOException(new IOException(address + ": " + reply.text()));
                }
            }
            return connection;
        } catch (UncheckedIOException e) {
            connection.close();
            throw e;
        }
    }

    /** Runs a command on a new connection to this node. */
    public Reply call(Object... arguments) {
        try (RespClient connection = connect()) {
            return connection.ask(arguments);
        }
    }

    /** Runs a command whose arguments are separated by spaces, and returns its reply as text. */
    public String run(String command) {
        return call((Object[]) command.split(" ")).toString();
    }

    public ClusterStatus status() {
        return ClusterStatus.parse(call("CLUSTER", "STATUS").toString());
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    public boolean isPaused() {
        return isPaused;
    }

    public String id() {
        return id;
    }

    public long pid() {
        return process.pid();
    }

    public Host host() {
        return host;
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(host.address(), host.port());
    }

    public Path directory() {
        return host.directory();
    }

    /** Returns the directory of a shard's store. */
    public Path store(int shard) {
        return directory().resolve("shards/" + shard + "/store");
    }

    /** Returns the output of all processes of this node so far. */
    public String log() {
        try {
            return Files.exists(log) ? Files.readString(log, ISO_8859_1) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name;
    }

    private String logTail() {
        String all = log();
        return all.substring(Math.max(0, all.length() - 4_000));
    }

    private void signal(String signal) {
        note("SIG" + signal);
        Programs.run("sh", "-c", "kill -" + signal + " " + pid());
    }

    private void note(String event) {
        try {
            Files.writeString(
                    log,
                    "== " + Instant.now() + " " + event + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
