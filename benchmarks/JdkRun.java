import com.sun.management.OperatingSystemMXBean;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The measured JVM of {@code benchmarks/run.sh jdks}. It is not a part of the benchmarks' module,
 * because that needs Java 25. For each workload it prints a line with the name, the Java version,
 * and the process's CPU nanoseconds per operation, separated by tabs.
 */
public final class JdkRun {

    private static final List<String> WORKLOADS = List.of("put", "get", "scan");

    /** The first pass is cold. The warm figure is the least of the others. */
    private static final int PASSES = 4;

    private static final int ENTRIES_PER_SCAN_START = 10;
    private static final int SCAN_ENTRIES = 50;

    /** Takes an empty directory and the number of entries. A put includes its compaction. */
    public static void main(String[] arguments) {
        int entries = Integer.parseInt(arguments[1]);
        int scans = entries / ENTRIES_PER_SCAN_START;
        long[][] nanos = new long[WORKLOADS.size()][PASSES];
        for (int pass = 0; pass < PASSES; pass++) {
            try (LogKV db = LogKV.open(Path.of(arguments[0], "store" + pass))) {
                nanos[0][pass] = cpuNanos(() -> put(db, entries)) / entries;
                nanos[1][pass] = cpuNanos(() -> get(db, entries)) / entries;
                nanos[2][pass] = cpuNanos(() -> scan(db, scans)) / scans;
            }
        }
        String version = "\tJava " + System.getProperty("java.version") + "\t";
        for (int i = 0; i < WORKLOADS.size(); i++) {
            long warm = Arrays.stream(nanos[i], 1, PASSES).min().orElseThrow();
            System.out.println(WORKLOADS.get(i) + ", cold" + version + nanos[i][0]);
            System.out.println(WORKLOADS.get(i) + ", warm" + version + warm);
        }
    }

    private static void put(LogKV db, int entries) {
        byte[] value = new byte[100];
        for (int i = 0; i < entries; i++) {
            db.put(key(i), value);
        }
        db.compact();
    }

    private static void get(LogKV db, int entries) {
        var random = new SplittableRandom(1);
        for (int i = 0; i < entries; i++) {
            check(db.get(key(random.nextInt(entries))));
        }
    }

    private static void scan(LogKV db, int scans) {
        for (int i = 0; i < scans; i++) {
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
