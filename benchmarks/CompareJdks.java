import com.sun.management.OperatingSystemMXBean;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Compares the engine's warm CPU time on two JDKs; see docs/benchmarks.md. It is not a part of the
 * benchmarks' module, because that needs Java 25.
 */
public final class CompareJdks {

    private static final List<String> WORKLOADS = List.of("put", "get", "scan");
    private static final int PAIRS = 5;
    private static final int ROUNDS = 4;
    private static final int ENTRIES = 1_000_000;
    private static final int SCANS = 100_000;
    private static final int SCAN_ENTRIES = 50;

    /** The arguments are two java commands, or else the directory in which to measure this JVM. */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length == 1) {
            measure(Path.of(arguments[0]));
            return;
        }
        double[][] ratios = new double[WORKLOADS.size()][PAIRS];
        for (int pair = 0; pair < PAIRS; pair++) {
            double[][] nanos = new double[2][];
            for (int turn = 0; turn < 2; turn++) {
                int side = (pair + turn) % 2;
                nanos[side] = run(arguments[side]);
            }
            System.out.println("ns per operation: " + Arrays.deepToString(nanos));
            for (int i = 0; i < WORKLOADS.size(); i++) {
                ratios[i][pair] = nanos[0][i] / nanos[1][i];
            }
        }
        for (int i = 0; i < WORKLOADS.size(); i++) {
            double[] sorted = Arrays.stream(ratios[i]).sorted().toArray();
            System.out.printf(
                    Locale.ROOT,
                    "%-4s first / second: median %.2f, from %.2f to %.2f\n",
                    WORKLOADS.get(i), sorted[PAIRS / 2], sorted[0], sorted[PAIRS - 1]);
        }
    }

    private static double[] run(String java) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("logkv-jdks");
        List<String> command = new ArrayList<>(List.of(java, "-XX:+UseSerialGC", "-Xmx1g"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(System.getProperty("jdk.launcher.sourcefile"), "" + directory));
        Process child =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        double[] nanos = child.inputReader().lines().mapToDouble(Double::parseDouble).toArray();
        child.waitFor();
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
        }
        return nanos;
    }

    /** Prints each workload's least CPU time of all rounds. A put includes its compaction. */
    private static void measure(Path directory) {
        long[] least = {Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE};
        for (int round = 0; round < ROUNDS; round++) {
            try (LogKV db = LogKV.open(directory.resolve("store" + round))) {
                least[0] = Math.min(least[0], cpuNanos(() -> put(db)) / ENTRIES);
                least[1] = Math.min(least[1], cpuNanos(() -> get(db)) / ENTRIES);
                least[2] = Math.min(least[2], cpuNanos(() -> scan(db)) / SCANS);
            }
        }
        Arrays.stream(least).forEach(System.out::println);
    }

    private static void put(LogKV db) {
        byte[] value = new byte[100];
        for (int i = 0; i < ENTRIES; i++) {
            db.put(key(i), value);
        }
        db.compact();
    }

    private static void get(LogKV db) {
        var random = new SplittableRandom(1);
        for (int i = 0; i < ENTRIES; i++) {
            check(db.get(key(random.nextInt(ENTRIES))));
        }
    }

    private static void scan(LogKV db) {
        for (int i = 0; i < SCANS; i++) {
            try (Cursor cursor = db.scan(Range.from(key(i)))) {
                for (int read = 0; read < SCAN_ENTRIES && cursor.next(); read++) {
                    check(cursor.value());
                }
            }
        }
    }

    private static void check(byte[] value) {
        if (value.length != 100) {
            throw new IllegalStateException("wrong value");
        }
    }

    /** Returns 16 bytes, in an order that is unrelated to the number's. */
    private static byte[] key(long number) {
        return ByteBuffer.allocate(16).putLong(number * 0x9e3779b97f4a7c15L).putLong(number).array();
    }

    private static long cpuNanos(Runnable work) {
        var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        long before = system.getProcessCpuTime();
        work.run();
        return system.getProcessCpuTime() - before;
    }
}
