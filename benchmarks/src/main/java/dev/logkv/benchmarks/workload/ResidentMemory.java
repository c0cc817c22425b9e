package dev.logkv.benchmarks.workload;

import java.util.List;
import java.util.Map;

/**
 * Measures a filled store's memory outside the page cache, as the growth of the process after
 * garbage collection. The benchmark's own model is allocated first, so it does not count.
 */
final class ResidentMemory extends Family {

    ResidentMemory() {
        super("memory", List.of("resident memory"));
    }

    @Override
    public List<String> jvmFlags() {
        return List.of("-XX:MinHeapFreeRatio=5", "-XX:MaxHeapFreeRatio=10");
    }

    @Override
    public void run(Session session, int step) {
        Plan plan = session.plan();
        int entries = plan.entries();
        Values values = new Values(Plan.VALUE_BYTES, plan.seed());
        Model model = new Model(entries);
        long before = resident();
        try (var engine = session.open(session.scale(entries, Plan.VALUE_BYTES))) {
            var subject = new Subject(engine, new Keys(true), values, model);
            session.fill("memory-load", subject, entries);
            session.settle(engine);
            subject.read(Math.min(entries, plan.operations()), plan.seed(), Meter.unlimited());
            double grown = resident() - before;
            session.report(
                    Measured.figures(
                            "resident memory",
                            Map.of(
                                    "resident MB",
                                    grown / 1e6,
                                    "resident MB / million keys",
                                    grown / model.count())));
        }
    }

    private static long resident() {
        return ProcessFigures.afterGarbageCollection().anonymousBytes();
    }
}
