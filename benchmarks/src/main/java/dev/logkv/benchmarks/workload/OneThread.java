package dev.logkv.benchmarks.workload;

import com.sun.management.ThreadMXBean;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Measures the time and heap allocation of single-threaded operations, including zero-copy reads.
 * The loops reuse their key and value arrays, so the allocation is LogKV's own.
 */
final class OneThread extends Family {

    private static final String PUT = "alloc-put";
    private static final String GET = "alloc-get";
    private static final String READ = "alloc-read";
    private static final String MISSING = "alloc-missing";
    private static final String SCAN = "alloc-scan";

    OneThread() {
        super("one-thread", List.of(PUT, GET, READ, MISSING, SCAN), Capability.LOGKV_API);
    }

    @Override
    public void run(Session session, int step) {
        int entries = session.plan().entries();
        long seed = session.plan().seed();
        var keys = new Keys(true);
        var values = new Values(Plan.VALUE_BYTES, seed);
        byte[] key = new byte[Keys.BYTES];
        byte[] value = new byte[Plan.VALUE_BYTES];
        try (Engine engine = session.open(session.scale(entries, Plan.VALUE_BYTES))) {
            LogKV db = engine.logkv();
            measure(session, PUT, i -> db.put(keys.key(i, key), values.value(i, (byte) 0, value)));
            measure(
                    session,
                    GET,
                    i -> {
                        long entry = Mix.below(entries, seed, i);
                        values.check(entry, db.get(keys.key(entry, key)));
                    });
            Function<MemorySegment, Boolean> hasLength = found -> found.byteSize() == value.length;
            measure(
                    session,
                    READ,
                    i ->
                            require(
                                    Objects.equals(
                                            db.read(
                                                    keys.key(Mix.below(entries, seed, i), key),
                                                    hasLength),
                                            true),
                                    READ,
                                    i));
            measure(
                    session,
                    MISSING,
                    i -> require(db.get(keys.key(entries + i, key)) == null, MISSING, i));
            try (Cursor cursor = db.scan(Range.all())) {
                measure(
                        session,
                        SCAN,
                        i ->
                                require(
                                        cursor.next()
                                                && cursor.valueSegment().byteSize() == value.length,
                                        SCAN,
                                        i));
                require(!cursor.next(), SCAN, entries);
            }
        }
    }

    /** Runs one operation per entry, reading the clock only before and after the loop. */
    private static void measure(Session session, String workload, LongConsumer operation) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int count = session.plan().entries();
        long bytes = threads.getCurrentThreadAllocatedBytes();
        long began = System.nanoTime();
        for (int i = 0; i < count; i++) {
            operation.accept(i);
        }
        double seconds = Session.millisSince(began) / 1e3;
        double allocated = (double) (threads.getCurrentThreadAllocatedBytes() - bytes);
        session.report(
                Measured.total(
                        workload,
                        count,
                        seconds,
                        Map.of("heap bytes / operation", allocated / count)));
    }

    private static void require(boolean correct, String workload, long operation) {
        if (!correct) {
            throw new IllegalStateException(workload + ": wrong result of operation " + operation);
        }
    }
}
