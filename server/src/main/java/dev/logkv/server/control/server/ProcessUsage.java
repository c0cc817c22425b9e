package dev.logkv.server.control.server;

import com.sun.management.OperatingSystemMXBean;
import dev.logkv.server.control.Report;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code INFO} fields for the process's CPU and memory use. Fields read from Linux's {@code
 * /proc} are omitted on other systems.
 */
final class ProcessUsage {
    /** Linux's {@code USER_HZ}. */
    private static final double TICKS_PER_SECOND = 100;

    private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s*(\\d+) kB");

    /** The machine's memory, or the container's limit; 0 if unknown. */
    private static final long SYSTEM_BYTES =
            ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                    ? system.getTotalMemorySize()
                    : 0;

    private ProcessUsage() {}

    static void memory(Report report) {
        Matcher resident = RESIDENT.matcher(read("/proc/self/status"));
        if (resident.find()) {
            report.addBytes("used_memory_rss", Long.parseLong(resident.group(1)) << 10);
        }
        if (SYSTEM_BYTES > 0) {
            report.addBytes("total_system_memory", SYSTEM_BYTES);
        }
    }

    /**
     * Writes the user and system CPU times from {@code /proc}, since Java reports only their sum
     * for a process. Must be called on the event loop, which is reported as the main thread.
     */
    static void cpu(Report report) {
        times(report, "", read("/proc/self/stat"));
        times(report, "_main_thread", read("/proc/thread-self/stat"));
    }

    private static void times(Report report, String suffix, String status) {
        if (!status.isEmpty()) {
            String[] afterName = status.substring(status.lastIndexOf(')') + 2).split(" ");
            report.addDecimal(
                    "used_cpu_sys" + suffix, Long.parseLong(afterName[12]) / TICKS_PER_SECOND);
            report.addDecimal(
                    "used_cpu_user" + suffix, Long.parseLong(afterName[11]) / TICKS_PER_SECOND);
        }
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of(file), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }
}
