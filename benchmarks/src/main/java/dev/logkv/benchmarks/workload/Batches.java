package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import java.util.ArrayList;
import java.util.List;

/** Fills a store in random order with atomic batches of 100 entries. */
final class Batches extends Family {

    private static final int SIZE = 100;

    Batches() {
        super("batches", List.of("batch-100"), Capability.BATCH);
    }

    @Override
    public void run(Session session, int step) {
        int entries = session.plan().entries();
        try (Subject subject = Subject.open(session, true, Plan.VALUE_BYTES, entries)) {
            session.fill("batch-100", (_, meter) -> fill(subject, entries, meter));
            subject.read(Math.min(entries, 100_000), session.plan().seed(), Meter.unlimited());
        }
    }

    private static void fill(Subject subject, int entries, Meter meter) {

        int entry = 0;
        while (entry < entries) {
            var keys = new ArrayList<byte[]>(SIZE);
            var values = new ArrayList<byte[]>(SIZE);
            for (int i = 0; i < SIZE && entry < entries; i++, entry++) {
                keys.add(subject.keys().key(entry));
                values.add(subject.values().value(entry, (byte) 0));
            }
            subject.engine().write(keys, values);
            meter.lap(keys.size());
        }
        subject.model().setCount(entry);
    }
}
