package dev.logkv.tests.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.build.Effort;
import dev.logkv.tests.support.TreeStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Producers, consumers and scanners share a few queues while the store flushes and compacts. The
 * slots of a queue form a ring, so producers insert into ranges that scans have skipped.
 *
 * <p>Every write also updates the queue's counters, in the same batch. A snapshot's scan must
 * therefore return exactly the items between its two counters. One more queue is drained by {@code
 * takeFirst}, which must return each item exactly once.
 */
@Tag("slow")
class QueueThreadsTest {

    private static final long SEED = Effort.seed(1);
    private static final int STEPS = Effort.of(100, 200);
    private static final int QUEUES = 3;
    private static final int TAKEN_QUEUE = QUEUES;
    private static final int SLOTS = 400;
    private static final int SNAPSHOTS = 4;

    // Keys in the queue's range sort before these.
    private static final int HEAD = SLOTS;
    private static final int TAIL = SLOTS + 1;

    @TempDir private Path temp;

    private final Set<Integer> waiting = ConcurrentHashMap.newKeySet();
    private final AtomicInteger offered = new AtomicInteger();

    @Test
    void scans_besideProducersAndConsumers_returnExactlyTheQueuedItems() throws Exception {
        try (LogKV db = TreeStore.open(temp)) {
            Deque<Snapshot> snapshots = new ArrayDeque<>();
            WorkerThreads crew = new WorkerThreads(SEED, STEPS);
            for (int i = 0; i < QUEUES; i++) {
                int queue = i;
                crew.writer("worker " + i, random -> work(db, queue, random));
            }
            crew.other("scanner", random -> scan(db, snapshots, random));
            crew.run();
            snapshots.forEach(Snapshot::close);
            for (int left = waiting.size(); left > 0; left--) {
                take(db, false);
            }
            assertThat(waiting).isEmpty();
            assertThat(db.takeFirst(slots(TAKEN_QUEUE))).isNull();
        }
    }

    /** A worker alternates its roles, so that none of them spins on an empty or full queue. */
    private void work(LogKV db, int queue, SplittableRandom random) {
        produce(db, queue, random);
        consume(db, random);
        offer(db, random);
        for (int i = random.nextInt(10); i > 0; i--) {
            take(db, random.nextBoolean());
        }
    }

    private static void produce(LogKV db, int queue, SplittableRandom random) {
        int head = counter(db.get(key(queue, HEAD)));
        int tail = counter(db.get(key(queue, TAIL)));
        int end = Math.min(head + SLOTS, tail + random.nextInt(1, 30));
        db.write(batch -> {
            for (int item = tail; item < end; item++) {
                batch.put(key(queue, item % SLOTS), bytes(item));
            }
            batch.put(key(queue, TAIL), bytes(end));
        });
    }

    /** Removes the oldest items of a queue. One transaction in four rolls back. */
    private static void consume(LogKV db, SplittableRandom random) {
        try (Transaction transaction = db.begin()) {
            remove(transaction, random.nextInt(QUEUES), random.nextInt(1, 40));
            if (random.nextInt(4) > 0) {
                transaction.commit();
            }
        } catch (LogKVException.Conflict e) {
            // The items stay queued for the next consumer.
        }
    }

    private static void remove(Transaction transaction, int queue, int count) {
        int head = counter(transaction.get(key(queue, HEAD)));
        int end = head + count;
        for (; head < end; head++) {
            // Scanning from the queue's start crosses the dead slots before the front.
            Range upToHead = Range.of(key(queue, 0), key(queue, head % SLOTS + 1));
            if (!items(transaction::scan, upToHead).contains(head)) {
                assertThat(transaction.get(key(queue, head % SLOTS))).isNull();
                break;
            }
            transaction.delete(key(queue, head % SLOTS));
        }
        transaction.put(key(queue, HEAD), bytes(head));
    }

    private void offer(LogKV db, SplittableRandom random) {
        for (int i = 0; i < 4; i++) {
            int item = offered.getAndIncrement();
            byte[] key =
                    ByteBuffer.allocate(3 * Integer.BYTES)
                            .put(key(TAKEN_QUEUE, random.nextInt(SLOTS)))
                            .putInt(item)
                            .array();
            waiting.add(item);
            db.put(key, bytes(item));
        }
    }

    private void take(LogKV db, boolean reversed) {
        Entry taken = db.takeFirst(reversed ? slots(TAKEN_QUEUE).reversed() : slots(TAKEN_QUEUE));
        if (taken != null) {
            assertThat(waiting.remove(counter(taken.value()))).as("taken once").isTrue();
        }
    }

    private static void scan(LogKV db, Deque<Snapshot> snapshots, SplittableRandom random) {
        snapshots.addLast(db.snapshot());
        for (Snapshot snapshot : snapshots) {
            int queue = random.nextInt(QUEUES);
            int head = counter(snapshot.get(key(queue, HEAD)));
            int tail = counter(snapshot.get(key(queue, TAIL)));
            Range range = random.nextBoolean() ? slots(queue) : slots(queue).reversed();
            assertThat(items(snapshot::scan, range).stream().sorted().toList())
                    .isEqualTo(IntStream.range(head, tail).boxed().toList());
        }
        if (snapshots.size() > SNAPSHOTS) {
            (random.nextInt(20) == 0 ? snapshots.removeFirst() : snapshots.removeLast()).close();
        }
        if (random.nextInt(300) == 0) {
            db.compact();
        }
    }

    private static List<Integer> items(Function<Range, Cursor> scan, Range range) {
        List<Integer> items = new ArrayList<>();
        try (Cursor cursor = scan.apply(range)) {
            while (cursor.next()) {
                items.add(counter(cursor.value()));
            }
        }
        return items;
    }

    private static Range slots(int queue) {
        return Range.of(key(queue, 0), key(queue, SLOTS));
    }

    private static byte[] key(int queue, int slot) {
        return ByteBuffer.allocate(2 * Integer.BYTES).putInt(queue).putInt(slot).array();
    }

    private static byte[] bytes(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static int counter(byte @Nullable [] value) {
        return value == null ? 0 : ByteBuffer.wrap(value).getInt();
    }
}
