package dev.logkv.benchmarks.shape;

import static dev.logkv.benchmarks.shape.Entries.PREFIX;
import static dev.logkv.benchmarks.shape.Entries.VALUE;
import static dev.logkv.benchmarks.shape.Entries.expect;
import static dev.logkv.benchmarks.shape.Entries.expectKey;
import static dev.logkv.benchmarks.shape.Entries.key;

import dev.logkv.benchmarks.engine.EngineSnapshot;
import java.util.function.IntConsumer;

/** Shapes with snapshots that stay open while writes continue. */
final class SnapshotShapes {

    private static final int KEYS = 1_000;
    private static final int STEPS_PER_SNAPSHOT = 10;

    private SnapshotShapes() {}

    /** Overwrites one key, and gets its first value from a snapshot. */
    static IntConsumer hotKey(Fixture store) {
        byte[] original = {1};
        store.engine().put(key(PREFIX, 1), original);
        EngineSnapshot snapshot = store.snapshot();
        return step -> {
            store.put(PREFIX, 1);
            expect(snapshot.get(key(PREFIX, 1)), original);
        };
    }

    /** Overwrites keys in turn; every tenth step takes another snapshot and reads from it. */
    static IntConsumer manySnapshots(Fixture store) {
        return step -> {
            store.put(PREFIX, step % KEYS);
            if (step % STEPS_PER_SNAPSHOT == 0) {
                expect(store.snapshot().get(key(PREFIX, step % KEYS)), VALUE);
            }
        };
    }

    /**
     * Serves a queue, and reads the queue's first entry from an old snapshot. The snapshot keeps
     * compaction from dropping dead entries, as in
     * https://github.com/HarperFast/harper/issues/2107, where that slows range scans down.
     */
    static IntConsumer queueHead(Fixture store) {
        return queueUnderSnapshot(store, false);
    }

    /**
     * Like {@link #queueHead}, but reads the snapshot's last entry. Every key that was appended
     * since lies between that entry and the end of the range.
     */
    static IntConsumer queueTail(Fixture store) {
        return queueUnderSnapshot(store, true);
    }

    private static IntConsumer queueUnderSnapshot(Fixture store, boolean reversed) {
        store.fill(PREFIX, QueueShapes.LENGTH);
        EngineSnapshot snapshot = store.snapshot();
        int expected = reversed ? QueueShapes.LENGTH - 1 : 0;
        return step -> {
            store.put(PREFIX, (long) step + QueueShapes.LENGTH);
            QueueShapes.dequeue(store, PREFIX, step);
            byte[] found = snapshot.readRange(key(PREFIX, 0), key(PREFIX + 1, 0), reversed, 1);
            expectKey(found, PREFIX, expected);
        };
    }
}
