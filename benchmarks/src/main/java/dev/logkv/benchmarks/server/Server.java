package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server process with its directory and loopback port. It can be restarted. Not thread-safe. */
public final class Server {

    public static final String HOST = "127.0.0.1";

    private static final InetAddress ADDRESS = InetAddress.ofLiteral(HOST);

    /** The unit of the times in {@code /proc/PID/stat}, which is fixed on Linux. */
    public static final double TICKS_PER_SECOND = 100;

    public static final Duration START_POLL = Duration.ofMillis(5);
    private static final Duration IDLE_WINDOW = Duration.ofMillis(100);

    /** Timers may use this much CPU time in an idle window. */
    private static final long IDLE_TICKS_MAX = 1;

    private final Sandbox sandbox;
    private final ServerKind kind;
    private final List<String> command;
    private final Path directory;
    private final int port;
    private Sandbox.@Nullable Child child;

    private Server(
            Sandbox sandbox, ServerKind kind, List<String> command, Path directory, int port) {
        this.sandbox = sandbox;
        this.kind = kind;
        this.command = command;
        this.directory = directory;
        this.port = port;
    }

    /** Reserves a new directory. */
    public static Server create(
            Sandbox sandbox, ServerKind kind, List<String> program, boolean sync, int port)
            throws IOException {
        Path directory = sandbox.newDirectory();
        var command = new ArrayList<>(program);
        command.addAll(kind.arguments(directory, port, sync));
        return new Server(sandbox, kind, command, directory, port);
    }

    public static InetSocketAddress address(int port) {
        return new InetSocketAddress(ADDRESS, port);
    }

    public static String url(int port) {
        return "http://" + HOST + ":" + port;
    }

    ServerKind kind() {
        return kind;
    }

    public Path directory() {
        return directory;
    }

    public int port() {
        return port;
    }

    /** Adds arguments for every later start. */
    public void addArguments(String... arguments) {
        command.addAll(List.of(arguments));
    }

    public long pid() {
        return child().process().pid();
    }

    /** Starts the process with further arguments. */
    public void launch(String... arguments) throws IOException {
        child =
                sandbox.start(
                        kind.title(),
                        Stream.concat(command.stream(), Stream.of(arguments)).toList());
    }

    /** Starts the process with further arguments, and waits until it answers PING. */
    public void start(String... arguments) throws IOException, InterruptedException {
        long began = System.nanoTime();
        launch(arguments);
        while (true) {
            checkAlive();
            try (Connection connection = connect()) {
                connection.expect("PONG", "PING");
                return;
            } catch (IOException e) {
                if (System.nanoTime() - began > sandbox.timeout().toNanos()) {
                    throw child().failure("did not start (" + e.getMessage() + ")");
                }
            }
            Thread.sleep(START_POLL);
        }
    }

    /** Sends SIGTERM and waits for the exit. */
    public void stop() throws IOException, InterruptedException {
        checkAlive();
        child().process().destroy();
        if (!child().process().waitFor(sandbox.timeout())) {
            throw child().failure("did not stop after SIGTERM");
        }
    }

    /** Sends SIGKILL, if the server was started, and waits for the exit. */
    public void kill() {
        if (child != null) {
            child.kill();
        }
    }

    /** Throws an exception with the exit code and last output if the process has ended. */
    public void checkAlive() throws IOException {
        child().checkAlive();
    }

    public Connection connect() throws IOException {
        return Connection.open(address(port), sandbox.timeout());
    }

    /** Suspends the server and its children, so that they use no CPU or disk. */
    void suspend() throws IOException, InterruptedException {
        signal("STOP");
    }

    void resume() throws IOException, InterruptedException {
        checkAlive();
        signal("CONT");
    }

    /** Waits until background work has ended; returns false if the limit came first. */
    public boolean settle(Duration limit) throws IOException, InterruptedException {
        long began = System.nanoTime();
        while (System.nanoTime() - began < limit.toNanos()) {
            long before = cpuTicks();
            Thread.sleep(IDLE_WINDOW);
            if (cpuTicks() - before <= IDLE_TICKS_MAX) {
                return true;
            }
        }
        return false;
    }

    /** Returns the user and system time of all threads and children, such as an AOF rewrite. */
    double cpuSeconds() throws IOException {
        return cpuTicks() / TICKS_PER_SECOND;
    }

    public static double cpuSeconds(List<Server> servers) throws IOException {
        double seconds = 0;
        for (Server server : servers) {
            seconds += server.cpuSeconds();
        }
        return seconds;
    }

    /** Returns the resident memory outside the page cache. */
    public long anonymousBytes() throws IOException {
        return status("RssAnon") * 1024;
    }

    /** Returns a number from {@code /proc/PID/status}. */
    public long status(String field) throws IOException {
        return child().status(field);
    }

    public long openFiles() throws IOException {
        try (Stream<Path> descriptors = Files.list(proc(pid(), "fd"))) {
            return descriptors.count();
        }
    }

    /** Returns the disk space of the directory, where files may come and go. */
    public long diskBytes() throws IOException, InterruptedException {
        String script = "du -sk \"$0\" 2>/dev/null || :";
        List<String> du = List.of("sh", "-c", script, directory.toString());
        return Long.parseLong("0" + sandbox.run(du, sandbox.timeout()).split("\t")[0]) * 1024;
    }

    /** Returns the sum of utime, stime, cutime and cstime in a {@code /proc/PID/stat}. */
    public static long parseCpuTicks(String stat) {
        return parseTicks(stat, 4);
    }

    /** Sums the first CPU times of a {@code stat} file: user, system, and the same of children. */
    public static long parseTicks(String stat, int count) {
        // The second field is the program's name, which may contain spaces and parentheses.
        String[] fromThird = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return Arrays.stream(fromThird, 11, 11 + count).mapToLong(Long::parseLong).sum();
    }

    private long cpuTicks() throws IOException {
        return child().cpuTicks();
    }

    private void signal(String name) throws IOException, InterruptedException {
        // A process may end between the listing and the signal.
        var kill = new ArrayList<>(List.of("sh", "-c", "kill -s $0 \"$@\" || :", name));
        child().processes().forEach(process -> kill.add(Long.toString(process.pid())));
        sandbox.run(kill, sandbox.timeout());
    }

    public Sandbox.Child child() {
        return Objects.requireNonNull(child, "not started");
    }

    public static Path proc(long pid, String file) {
        return Path.of("/proc", Long.toString(pid), file);
    }
}
