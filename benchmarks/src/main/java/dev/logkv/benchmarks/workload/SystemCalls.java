package dev.logkv.benchmarks.workload;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.benchmarks.engine.Capability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the writer thread's system calls during buffered puts in the steady state: the code is
 * compiled, the memtable has grown, and the segment is large enough not to roll.
 *
 * <p>The first step runs under {@code strace} and brackets the puts with lookups of two files that
 * do not exist. The second counts the calls between those marks.
 */
final class SystemCalls extends Family {

    private static final String BEGIN = "steady-state-begins";
    private static final String END = "steady-state-ends";

    SystemCalls() {
        super("syscalls", List.of("syscalls"), Capability.LOGKV_API);
    }

    @Override
    public int steps() {
        return 2;
    }

    @Override
    public List<String> launcher(Plan plan, Path directory, int step) {
        return step == 0
                ? List.of("strace", "-ff", "-qq", "-o", directory.resolve("trace").toString())
                : List.of();
    }

    @Override
    public void run(Session session, int step) throws IOException {
        if (step == 0) {
            write(session.directory().resolve("store"), session.plan());
            return;
        }
        for (Path file : Trees.files(session.directory())) {
            if (file.getFileName().toString().startsWith("trace.")
                    && Files.readString(file).contains(BEGIN)) {
                session.report(name(), count(Files.readAllLines(file)));
                return;
            }
        }
        throw new IllegalStateException("no thread's trace contains " + BEGIN);
    }

    private static void write(Path store, Plan plan) {
        var keys = new Keys(true);
        byte[] key = new byte[Keys.BYTES];
        byte[] value = new byte[Plan.VALUE_BYTES];
        try (LogKV db = LogKV.open(store, Options.builder().segmentBytes(1 << 30).build())) {
            for (long i = 0; i < (long) plan.entries() + plan.operations(); i++) {
                if (i == plan.entries()) {
                    mark(store, BEGIN);
                }
                db.put(keys.key(i, key), value);
            }
            mark(store, END);
        }
    }

    private static void mark(Path store, String name) {
        if (Files.exists(store.resolve(name))) {
            throw new IllegalStateException(name + " must not exist in " + store);
        }
    }

    /**
     * Returns the number of calls between the marks of one thread's trace, in total and by name.
     */
    static Map<String, Double> count(List<String> trace) {
        var counts = new HashMap<>(Map.of("all calls", 0.0));
        trace.stream()
                .dropWhile(line -> !line.contains(BEGIN))
                .skip(1)
                .takeWhile(line -> !line.contains(END))
                .filter(line -> line.contains("("))
                .forEach(
                        line -> {
                            counts.merge("all calls", 1.0, Double::sum);
                            counts.merge(line.substring(0, line.indexOf('(')), 1.0, Double::sum);
                        });
        return counts;
    }
}
