package dev.logkv.benchmarks.workload;

import java.util.List;

/** The benchmark workload that fills a store in key order. */
final class SequentialFill extends Family {

    SequentialFill() {
        super("sequential", List.of("fillseq"));
    }

    @Override
    public void run(Session session, int step) {
        int entries = session.plan().entries();
        try (Subject subject = Subject.open(session, false, Plan.VALUE_BYTES, entries)) {
            session.fill("fillseq", subject, entries);
        }
    }
}
