package dev.logkv.benchmarks.workload;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.benchmarks.engine.Capability;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures a scan to the only live key after many deleted ones: with the deletions in the memtable,
 * after a flush, and after a full compaction. Keys are deleted one by one, or as a range.
 */
final class Tombstones extends Family {

    private static final String POINT = "tombstones-point";
    private static final String RANGE = "tombstones-range";
    private static final int ENTRIES_PER_KEY = 4;
    private static final int SCANS = 3;

    Tombstones() {
        super("tombstones", List.of(POINT, RANGE), Capability.LOGKV_API);
    }

    @Override
    public void run(Session session, int step) {
        int keys = session.plan().entries() / ENTRIES_PER_KEY;
        for (String workload : workloads()) {
            if (session.plan().wants(workload)) {
                try (LogKV db = LogKV.open(session.directory().resolve(workload))) {
                    session.report(workload, measure(db, keys, workload.equals(RANGE)));
                }
            }
        }
    }

    private static Map<String, Double> measure(LogKV db, int keys, boolean asRange) {
        byte[] live = key(keys);
        for (int i = 0; i <= keys; i++) {
            db.put(key(i), live);
        }
        db.flush();
        if (asRange) {
            db.deleteRange(Range.to(live));
        } else {
            for (int i = 0; i < keys; i++) {
                db.delete(key(i));
            }
        }
        var figures = new HashMap<String, Double>();
        scan(db, live, "in memtable", figures);
        db.flush();
        scan(db, live, "flushed", figures);
        long began = System.nanoTime();
        db.compact();
        figures.put("compaction ms", Session.millisSince(began));
        scan(db, live, "compacted", figures);
        return figures;
    }

    private static void scan(LogKV db, byte[] live, String state, Map<String, Double> figures) {
        for (int i = 1; i <= SCANS; i++) {
            long began = System.nanoTime();
            try (Cursor cursor = db.scan(Range.all())) {
                if (!cursor.next() || !Arrays.equals(cursor.key(), live) || cursor.next()) {
                    throw new IllegalStateException("the scan did not return exactly the live key");
                }
            }
            figures.put(state + ", scan " + i + " us", Session.millisSince(began) * 1e3);
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
