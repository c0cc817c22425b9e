package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import java.util.List;
import java.util.Map;

/** Deletes 99.9% of the entries in random order, then scans the rest. */
final class Deletes extends Family {

    private static final int KEPT = 1_000;
    private static final String SCAN = "scan-deleted";

    Deletes() {
        super("deletes", List.of("deleterandom", SCAN, "cost after deletes"));
    }

    @Override
    public void run(Session session, int step) {
        int entries = session.plan().entries();
        try (Subject subject = Subject.open(session, true, Plan.VALUE_BYTES, entries)) {
            session.fill("delete-load", subject, entries);
            session.settle(subject.engine());
            boolean[] all = {false};
            session.prepare("deleterandom", (_, meter) -> all[0] = delete(subject, meter));
            if (all[0] && session.can(Capability.ORDER) && session.plan().wants(SCAN)) {
                Measured scan =
                        session.timed(
                                SCAN,
                                1,
                                session.plan().limitSeconds(),
                                (_, meter) -> subject.scan(false, KEPT, meter));
                // The total time matters here, not the rate of the few live entries.
                session.report(Measured.figures(SCAN, Map.of("scan ms", scan.seconds() * 1e3)));
            }
            long put = (long) subject.model().count() * Plan.ENTRY_BYTES;
            session.reportCost("cost after deletes", subject.engine(), put / KEPT, put, Map.of());
        }
    }

    /** Deletes in entry number order, which is random key order. */
    private static boolean delete(Subject subject, Meter meter) {
        boolean goesOn = true;
        int count = subject.model().count();
        int entry = 0;
        for (; entry < count && goesOn; entry++) {
            if (entry % KEPT != 0) {
                subject.engine().delete(subject.keys().key(entry));
                goesOn = meter.lap();
            }
        }
        return entry == count;
    }
}
