package dev.logkv.benchmarks.workload;

import java.util.List;
import java.util.Map;

/**
 * Fills, reads and overwrites, in random order, a store several times the size of the process's
 * memory limit. The limit includes the page cache.
 */
final class LargerThanMemory extends Family {

    /** Divides the number of gets, because each may wait for the disk. */
    private static final int OPERATIONS_SHARE = 4;

    LargerThanMemory() {
        super(
                "larger",
                List.of(
                        "larger-fill",
                        "larger-get",
                        "larger-get-32",
                        "larger-put",
                        "cost after larger-put"));
    }

    @Override
    public boolean isLimited() {
        return true;
    }

    @Override
    public long dataBytes(Plan plan) {
        return (long) (plan.standalone().memoryMultiple() * plan.memoryLimitBytes());
    }

    @Override
    public void run(Session session, int step) {
        Plan plan = session.plan();
        int entries = (int) (dataBytes(plan) / Plan.ENTRY_BYTES);
        long operations = plan.operations() / OPERATIONS_SHARE;
        try (Subject subject = Subject.open(session, true, Plan.VALUE_BYTES, entries)) {
            session.fill("larger-fill", subject, entries);
            session.settle(subject.engine());
            long seed = plan.seed();
            session.measure("larger-get", 1, (_, m) -> subject.read(operations, seed, m));
            session.measure(
                    "larger-get-32", 32, (t, m) -> subject.read(operations, seed + 2 + t, m));
            long[] puts = {0};
            // One put per entry, time permitting: a run that fits into memory would show nothing.
            if (plan.wants("larger-put") || plan.wants("cost after larger-put")) {
                session.report(
                        session.timed(
                                "larger-put",
                                1,
                                plan.limitSeconds(),
                                (_, m) -> puts[0] = subject.overwrite(entries, seed + 1, m)));
            }
            long live = (long) subject.model().count() * Plan.ENTRY_BYTES;
            session.reportCost(
                    "cost after larger-put",
                    subject.engine(),
                    live,
                    live + puts[0] * Plan.ENTRY_BYTES,
                    Map.of());
        }
    }
}
