package dev.logkv.benchmarks.quiet;

import dev.logkv.benchmarks.server.Connection;
import dev.logkv.benchmarks.server.Part;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.workload.Jvm;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A running library, server or cluster that is idle or gets a trickle of writes. Quiet stores use
 * little CPU time and have disks of their own, so several can be measured at the same time.
 *
 * @param members its processes; costs are their mean
 * @param startSeconds the time from the start of a process until its first reply or write
 * @param tick what its client does once a second
 */
public record QuietStore(String name, List<Member> members, double startSeconds, Tick tick) {

    /** The tick of an idle store, and of one whose process writes by itself. */
    static final Tick NO_CLIENT = _ -> {};

    private static final Duration SECOND = Duration.ofSeconds(1);

    /** A standalone server has begun its warm-up this long after its start. */
    private static final Duration WARM_UP_DELAY = Duration.ofMillis(1_200);

    /** A server's warm-up and the compilations that it causes end within this time. */
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(10);

    /** A process and the directory of its data. */
    public record Member(Sandbox.Child process, Path directory) {}

    /** Sends the requests of one second. */
    public interface Tick {
        void run(int second) throws IOException, InterruptedException;
    }

    /**
     * What a store costs for each of its processes.
     *
     * @param diskKibPerSecond what reaches the disk, or NaN if the sandbox does not count that
     * @param medianDiskKibPerSecond the same in a typical second, without a flush or a compaction
     * @param cpuMillisPerSecond user and system time of all threads
     * @param compilerMillisPerSecond the part of that time that the JIT compiler takes
     * @param residentMib the resident set at the end, including mapped files
     */
    public record Costs(
            String name,
            double startSeconds,
            double diskKibPerSecond,
            double medianDiskKibPerSecond,
            double cpuMillisPerSecond,
            double compilerMillisPerSecond,
            double residentMib) {}

    /** The sums of the members' counters. */
    private record Counters(
            long nanos, double diskBytes, double cpuSeconds, double compilerSeconds) {}

    /**
     * Starts a {@link TrickleProgram}.
     *
     * @param engine {@code LogKV} or {@code SQLite}
     * @param rate the writes per second
     * @param burst the number of writes that precede the trickle
     */
    public static QuietStore ofLibrary(
            Sandbox sandbox, String name, String classPath, String engine, int rate, int burst)
            throws IOException, InterruptedException {
        Path directory = sandbox.newDirectory();
        List<String> flags =
                List.of("-XX:+UseSerialGC", "-Xmx64m", "--enable-native-access=ALL-UNNAMED");
        long began = System.nanoTime();
        Sandbox.Child child =
                sandbox.start(
                        name,
                        Jvm.command(
                                classPath,
                                flags,
                                TrickleProgram.class,
                                engine,
                                directory,
                                rate,
                                burst));
        while (child.output().lines().noneMatch(TrickleProgram.READY::equals)) {
            if (child.process().waitFor(Server.START_POLL)
                    || System.nanoTime() - began > sandbox.timeout().toNanos()) {
                throw child.failure("did not start");
            }
        }
        var member = new Member(child, directory);
        return new QuietStore(name, List.of(member), Part.secondsSince(began), NO_CLIENT);
    }

    /** Starts a server with further arguments, and waits until it is idle. */
    public static QuietStore ofServer(String name, Server server, String... arguments)
            throws IOException, InterruptedException {
        long began = System.nanoTime();
        server.start(arguments);
        double seconds = Part.secondsSince(began);
        Thread.sleep(WARM_UP_DELAY); // or its warm-up would slow the start of the next store
        server.settle(SETTLE_LIMIT);
        return of(name, List.of(server), seconds, NO_CLIENT);
    }

    static QuietStore of(String name, List<Server> servers, double startSeconds, Tick tick) {
        List<Member> members =
                servers.stream().map(each -> new Member(each.child(), each.directory())).toList();
        return new QuietStore(name, members, startSeconds, tick);
    }

    /** Returns this store with a client that sends one small write a second to a server. */
    public QuietStore writingTo(Server server) throws IOException {
        Connection connection = server.connect();
        return new QuietStore(
                name,
                members,
                startSeconds,
                second ->
                        connection.expect("OK", "SET", "worker:beat", "at " + (100_000 + second)));
    }

    /** Runs the clients of all stores for a warm-up, and then for the measured time. */
    public static List<Costs> measure(
            Sandbox sandbox, List<QuietStore> stores, int warmUpSeconds, int seconds)
            throws IOException, InterruptedException {
        var samples = new ArrayList<List<Counters>>();
        stores.forEach(_ -> samples.add(new ArrayList<>()));
        List<CompilerTime> compilers = stores.stream().map(_ -> new CompilerTime()).toList();
        long began = System.nanoTime();
        for (int second = 0; second <= warmUpSeconds + seconds; second++) {
            Thread.sleep(SECOND.multipliedBy(second).minusNanos(System.nanoTime() - began));
            for (int i = 0; i < stores.size(); i++) {
                if (second >= warmUpSeconds) {
                    samples.get(i).add(stores.get(i).counters(sandbox, compilers.get(i)));
                }
                stores.get(i).tick.run(second);
            }
        }
        var costs = new ArrayList<Costs>();
        for (int i = 0; i < stores.size(); i++) {
            costs.add(stores.get(i).costs(samples.get(i)));
        }
        return costs;
    }

    /** Kills the processes. */
    public void kill() {
        members.forEach(member -> member.process().kill());
    }

    private Counters counters(Sandbox sandbox, CompilerTime compilers) throws IOException {
        double diskBytes = 0;
        double cpuSeconds = 0;
        for (Member member : members) {
            diskBytes += sandbox.diskBytes(member.directory());
            cpuSeconds += member.process().cpuTicks() / Server.TICKS_PER_SECOND;
        }
        List<ProcessHandle> processes =
                members.stream().flatMap(member -> member.process().processes().stream()).toList();
        return new Counters(System.nanoTime(), diskBytes, cpuSeconds, compilers.seconds(processes));
    }

    /**
     * Returns the costs between the first and the last of the samples, which are a second apart.
     */
    private Costs costs(List<Counters> samples) throws IOException {
        Counters before = samples.getFirst();
        Counters after = samples.getLast();
        var diskBytes = new ArrayList<Double>();
        for (int i = 1; i < samples.size(); i++) {
            diskBytes.add(samples.get(i).diskBytes - samples.get(i - 1).diskBytes);
        }
        double processSeconds = (after.nanos - before.nanos) / 1e9 * members.size();
        double residentKib = 0;
        for (Member member : members) {
            residentKib += member.process().status("VmRSS");
        }
        return new Costs(
                name,
                startSeconds,
                (after.diskBytes - before.diskBytes) / 1024 / processSeconds,
                Samples.median(diskBytes) / 1024 / members.size(),
                (after.cpuSeconds - before.cpuSeconds) * 1e3 / processSeconds,
                (after.compilerSeconds - before.compilerSeconds) * 1e3 / processSeconds,
                residentKib / 1024 / members.size());
    }
}
