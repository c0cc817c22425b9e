package dev.logkv.benchmarks.shape;

import static dev.logkv.benchmarks.shape.Entries.PREFIX;
import static dev.logkv.benchmarks.shape.Entries.expectKey;

import java.util.function.IntConsumer;

/** Queues and stacks: the consumer reads one end of a range and deletes what it read. */
final class QueueShapes {

    /** How many entries wait in a queue whose consumer keeps up. */
    static final int LENGTH = 100;

    private static final int QUEUES = 2_000;
    private static final int LENGTH_OF_MANY = 2;

    private QueueShapes() {}

    /** Appends an entry, reads the first one and deletes it. */
    static IntConsumer queue(Fixture store) {
        return step -> {
            store.put(PREFIX, step);
            if (step >= LENGTH) {
                dequeue(store, PREFIX, step - LENGTH);
            }
        };
    }

    /** Pushes an entry, pops it, and reads the one entry that stays at the bottom. */
    static IntConsumer stack(Fixture store) {
        store.put(PREFIX, 0);
        return step -> {
            store.put(PREFIX, step + 1L);
            store.engine().delete(expectKey(store.last(PREFIX), PREFIX, step + 1L));
            expectKey(store.last(PREFIX), PREFIX, 0);
        };
    }

    /**
     * Reads and deletes the first entry of a backlog that was flushed, with one entry for each
     * step. From a comment on https://github.com/facebook/rocksdb/issues/5265, whose consumer slows
     * down while it works through 800,000 records.
     */
    static IntConsumer drainBacklog(Fixture store) {
        flushBacklog(store);
        return step -> dequeue(store, PREFIX, step);
    }

    /**
     * Drains the same backlog from its high end. Reverse scans over many tombstones are the subject
     * of https://github.com/facebook/rocksdb/issues/1471.
     */
    static IntConsumer drainBacklogReverse(Fixture store) {
        flushBacklog(store);
        long highest = store.steps() - 1L;
        return step -> store.engine().delete(expectKey(store.last(PREFIX), PREFIX, highest - step));
    }

    /**
     * Serves {@value #QUEUES} short queues in turn, so that tombstones build up at the front of
     * each. From https://github.com/cockroachdb/pebble/pull/3744.
     */
    static IntConsumer manyQueues(Fixture store) {
        for (int queue = 0; queue < QUEUES; queue++) {
            store.fill(queue, LENGTH_OF_MANY);
        }
        return step -> {
            int queue = step % QUEUES;
            int round = step / QUEUES;
            store.put(queue, round + LENGTH_OF_MANY);
            dequeue(store, queue, round);
        };
    }

    /** Stores one entry for each step of the run, and flushes them to tables. */
    static void flushBacklog(Fixture store) {
        store.fill(PREFIX, store.steps());
        store.engine().flush();
    }

    /** Reads the first entry of a queue, which must have the given id, and deletes it. */
    static void dequeue(Fixture store, long queue, long id) {
        store.engine().delete(expectKey(store.first(queue), queue, id));
    }
}
