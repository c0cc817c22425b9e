package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Scale;
import java.util.List;

/** Measures puts that are durable when they return, with 1, 2 and 8 threads. */
final class SyncedPuts extends Family {

    private static final List<Integer> THREADS = List.of(1, 2, 8);

    /** Limits the run time, because every put waits for an fsync. */
    private static final int PUTS_MAX = 20_000;

    SyncedPuts() {
        super(
                "synced",
                THREADS.stream().map(threads -> "syncput-" + threads).toList(),
                Capability.SYNC);
    }

    @Override
    public void run(Session session, int step) {
        Plan plan = session.plan();
        int puts = Math.min(PUTS_MAX, plan.operations() / 50);
        Keys keys = new Keys(true);
        Values values = new Values(Plan.VALUE_BYTES, plan.seed());
        long stride = (long) puts + 1;
        int all = THREADS.stream().mapToInt(t -> t).sum();
        Scale scale = session.scale((stride + 1) * all, Plan.VALUE_BYTES).withSync();
        try (var engine = session.open(scale)) {
            long base = 0;
            for (int threads : THREADS) {
                long first = base;
                long[] done = new long[threads];
                session.warmUp(
                        "syncput-" + threads,
                        threads,
                        (thread, meter) -> {
                            long entry = stride * all + thread;
                            engine.put(keys.key(entry), values.value(entry, (byte) 0));
                            meter.lap();
                        });
                session.measure(
                        "syncput-" + threads,
                        threads,
                        (thread, meter) -> {
                            long entry = first + thread * stride;
                            long end = entry + Math.max(1, puts / threads);
                            do {
                                engine.put(keys.key(entry), values.value(entry, (byte) 0));
                                done[thread]++;
                                entry++;
                            } while (meter.lap() && entry < end);
                        });
                for (int thread = 0; thread < threads; thread++) {
                    for (long i = 0; i < done[thread]; i++) {
                        long entry = first + thread * stride + i;
                        values.check(entry, engine.get(keys.key(entry)));
                    }
                }
                base += threads * stride;
            }
        }
    }
}
