package dev.logkv.benchmarks.workload;

import dev.logkv.LogKV;
import dev.logkv.benchmarks.engine.BulkEntries;
import dev.logkv.benchmarks.engine.Capability;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Fills an empty store through the engine's bulk-load API. The time includes opening, making
 * everything durable, and closing.
 */
final class BulkLoad extends Family {

    private final boolean sorted;
    private final boolean byPuts;

    /**
     * Creates a family. Only LogKV loads unsorted entries, or uses ordinary puts for comparison.
     */
    BulkLoad(String name, boolean sorted, boolean byPuts) {
        super(name, List.of(name), sorted ? Capability.BULK_LOAD : Capability.LOGKV_API);
        this.sorted = sorted;
        this.byPuts = byPuts;
    }

    @Override
    public void run(Session session, int step) throws IOException {
        int count = session.plan().entries();
        var entries = new BulkEntries(count, sorted);
        long writtenBefore = ProcessFigures.now().writtenBytes();
        long began = System.nanoTime();
        if (byPuts) {
            try (LogKV db = LogKV.open(session.directory())) {
                while (entries.next()) {
                    db.put(entries.key(), entries.value());
                }
                db.sync();
            }
        } else {
            session.kind().load(session.directory(), entries);
        }
        double seconds = Session.millisSince(began) / 1e3;
        double written = (double) (ProcessFigures.now().writtenBytes() - writtenBefore);
        session.report(
                Measured.total(
                        name(),
                        count,
                        seconds,
                        Map.of(
                                "seconds",
                                seconds,
                                "written / put",
                                written / dataBytes(session.plan()))));
    }
}
