package dev.logkv.benchmarks.workload;

import com.sun.management.OperatingSystemMXBean;
import dev.logkv.LogKV;
import dev.logkv.benchmarks.engine.Capability;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/**
 * Measures the CPU time, threads, memory and disk space of many idle stores with one entry each.
 */
final class ManyStores extends Family {

    /** An upper estimate for the disk space check. */
    private static final long STORE_BYTES = 1 << 20;

    ManyStores() {
        super("many-stores", List.of("many-stores"), Capability.LOGKV_API);
    }

    @Override
    public long dataBytes(Plan plan) {
        return plan.standalone().stores() * STORE_BYTES;
    }

    @Override
    public void run(Session session, int step) throws IOException {
        var process = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        int count = session.plan().standalone().stores();
        double seconds = session.plan().standalone().spanSeconds();
        openWithOneEntry(session, "first").close(); // keeps class loading out of the results
        long memoryBefore = ProcessFigures.afterGarbageCollection().residentBytes();

        var figures = new HashMap<String, Double>();
        var stores = new ArrayList<LogKV>();
        try {
            long cpu = process.getProcessCpuTime();
            for (int i = 0; i < count; i++) {
                stores.add(openWithOneEntry(session, "store" + i));
            }
            figures.put("open and put, CPU ms", (process.getProcessCpuTime() - cpu) / 1e6 / count);
            figures.put("threads after opening", engineThreads());

            Session.sleep(seconds); // for the background sync, and for idle threads to exit
            cpu = process.getProcessCpuTime();
            Session.sleep(seconds);
            figures.put("idle CPU %", (process.getProcessCpuTime() - cpu) / 1e7 / seconds);
            figures.put("threads when idle", engineThreads());
            figures.put(
                    "resident MB",
                    (ProcessFigures.afterGarbageCollection().residentBytes() - memoryBefore) / 1e6);
            figures.put(
                    "disk MB",
                    Trees.files(session.directory()).stream()
                                    .mapToLong(file -> file.toFile().length())
                                    .sum()
                            / 1e6);
        } finally {
            stores.forEach(LogKV::close);
        }
        session.report(name(), figures);
    }

    private static LogKV openWithOneEntry(Session session, String name) {
        LogKV store = LogKV.open(session.directory().resolve(name));
        store.put(new byte[] {1}, new byte[Plan.VALUE_BYTES]);
        return store;
    }

    private static double engineThreads() {
        return (double)
                Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> thread.getName().startsWith("logkv-"))
                        .count();
    }
}
