package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Measures read-modify-write transactions: on random keys with one thread, and on a few hot keys
 * with several. Each increments a counter, and the hot counters are checked for lost updates. A
 * plain get and put is measured first as the baseline.
 */
final class Transactions extends Family {

    private static final String CALLS = "get+put";
    private static final String ALONE = "transact-1";
    private static final List<Integer> THREADS = List.of(2, 8);
    private static final int HOT = 100;

    Transactions() {
        super("transactions", List.of(CALLS, ALONE, hot(2), hot(8)), Capability.TRANSACTION);
    }

    private static String hot(int threads) {
        return "transact-" + threads + "-hot";
    }

    @Override
    public void run(Session session, int step) {
        Plan plan = session.plan();
        Keys keys = new Keys(true);
        int count = plan.entries();
        try (Engine engine = session.open(session.scale(2L * count + HOT, Plan.VALUE_BYTES))) {
            for (int entry = 0; entry < count; entry++) {
                engine.put(keys.key(entry), next(null));
                engine.modify(keys.key((long) count + entry), Transactions::next);
            }
            session.settle(engine);
            session.measureWarm(
                    CALLS,
                    1,
                    (_, meter) -> {
                        for (long i = 0; i < plan.operations() && meter.isTimeLeft(); i++) {
                            byte[] key = keys.key(Mix.below(count, plan.seed(), i));
                            engine.put(key, next(engine.get(key)));
                            meter.lap();
                        }
                    });
            session.measureWarm(
                    ALONE,
                    1,
                    (_, meter) -> {
                        for (long i = 0; i < plan.operations() && meter.isTimeLeft(); i++) {
                            long entry = count + Mix.below(count, plan.seed(), i);
                            engine.modify(keys.key(entry), Transactions::next);
                            meter.lap();
                        }
                    });
            for (int threads : THREADS) {
                runHot(session, engine, threads);
            }
        }
    }

    private static void runHot(Session session, Engine engine, int threads) {
        Plan plan = session.plan();
        Keys keys = new Keys(true);
        long first = 2L * plan.entries() + (long) threads * HOT;
        long[] done = new long[threads];
        session.measure(
                hot(threads),
                threads,
                (thread, meter) -> {
                    long count = plan.operations() / threads;
                    for (long i = 0; i < count && meter.isTimeLeft(); i++) {
                        long entry = first + Mix.below(HOT, plan.seed() + thread, i);
                        engine.modify(keys.key(entry), Transactions::next);
                        done[thread]++;
                        meter.lap();
                    }
                });
        long sum = 0;
        for (int i = 0; i < HOT; i++) {
            long[] counter = {0};
            engine.modify(
                    keys.key(first + i),
                    value -> {
                        counter[0] = value == null ? 0 : ByteBuffer.wrap(value).getLong();
                        return next(value);
                    });
            sum += counter[0];
        }
        long expected = 0;
        for (long count : done) {
            expected += count;
        }
        if (sum != expected) {
            throw new IllegalStateException(
                    String.format(Locale.ROOT, "counted %,d of %,d transactions", sum, expected));
        }
    }

    /** Returns a value with the counter in its first eight bytes incremented. */
    private static byte[] next(byte @Nullable [] value) {
        long count = value == null ? 0 : ByteBuffer.wrap(value).getLong();
        byte[] next = new byte[Plan.VALUE_BYTES];
        ByteBuffer.wrap(next).putLong(count + 1);
        return next;
    }
}
