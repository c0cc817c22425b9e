package dev.logkv.tests.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.build.Budget;
import dev.logkv.tests.support.Seeds;
import dev.logkv.tests.support.TreeStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that transactions on concurrent threads are serializable, using the cycle check of {@link
 * TransactionGraph}. This detects lost updates, write skew and phantoms.
 */
@Tag("slow")
class TransactionThreadsTest {

    private static final int COUNT = 8_000;
    private static final int THREADS = 4;

    /** This many consecutive transactions share a group of lists, which keeps the lists short. */
    private static final int OF_ONE_GROUP = 100;

    private static final int LISTS = 5;

    @TempDir private Path temp;

    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger conflicts = new AtomicInteger();

    /** One read: a transaction, a list and its observed length. */
    private record Saw(int transaction, int list, int length) {}

    @Test
    void transactions_ofManyThreads_haveAnOrder() {
        Seeds.run(0, Budget.start(1), this::run);
    }

    private void run(long seed) throws Exception {
        next.set(0);
        conflicts.set(0);
        try (LogKV db = TreeStore.open(temp.resolve("store-" + seed));
                ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            List<Future<List<Saw>>> running = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                SplittableRandom random = new SplittableRandom(seed * THREADS + i);
                running.add(threads.submit(() -> work(db, random)));
            }
            TransactionGraph graph = new TransactionGraph();
            for (Future<List<Saw>> thread : running) {
                thread.get().forEach(saw -> graph.saw(saw.transaction, saw.list, saw.length));
            }
            Map<Integer, int[]> lists = new HashMap<>();
            try (Cursor cursor = db.scan(Range.all())) {
                while (cursor.next()) {
                    lists.put(ByteBuffer.wrap(cursor.key()).getInt(), numbers(cursor.value()));
                }
            }
            System.out.printf(
                    Locale.ROOT,
                    "%,d transactions of %d threads, and %,d that conflicted\n",
                    COUNT,
                    THREADS,
                    conflicts.get());
            assertThat(conflicts).hasPositiveValue();
            assertThat(graph.countOfCircles(lists)).isZero();
        }
    }

    private List<Saw> work(LogKV db, SplittableRandom random) {
        List<Saw> all = new ArrayList<>();
        for (int number = next.getAndIncrement(); number < COUNT; number = next.getAndIncrement()) {
            Durability durability = random.nextInt(10) == 0 ? Durability.SYNC : Durability.BUFFERED;
            List<Saw> saw = null;
            while (saw == null) {
                saw = attempt(db, number, random, durability);
            }
            all.addAll(saw);
        }
        return all;
    }

    /** Runs one transaction without retries. Returns its reads, or null after a conflict. */
    private @Nullable List<Saw> attempt(
            LogKV db, int number, SplittableRandom random, Durability durability) {
        int group = number / OF_ONE_GROUP * LISTS;
        List<Saw> saw = new ArrayList<>();
        try (Transaction transaction = db.begin()) {
            int choice = random.nextInt(4);
            if (choice == 0) {
                scan(transaction, group, number, saw);
            } else if (choice == 1) {
                seek(transaction, group, number, random, saw);
            } else {
                int list = group + random.nextInt(LISTS);
                saw.add(new Saw(number, list, read(transaction, db, list).length));
            }
            int list = group + random.nextInt(LISTS);
            int[] present = read(transaction, db, list);
            saw.add(new Saw(number, list, present.length));
            transaction.put(key(list), appended(present, number));
            transaction.commit(durability);
            return saw;
        } catch (LogKVException.Conflict e) {
            conflicts.incrementAndGet();
            return null;
        }
    }

    /** Reads all lists of a group with one scan, and records absent lists as empty. */
    private static void scan(Transaction transaction, int group, int number, List<Saw> saw) {
        int[] lengths = new int[LISTS];
        try (Cursor cursor = transaction.scan(Range.of(key(group), key(group + LISTS)))) {
            while (cursor.next()) {
                int list = ByteBuffer.wrap(cursor.key()).getInt();
                lengths[list - group] = numbers(cursor.value()).length;
            }
        }
        for (int i = 0; i < LISTS; i++) {
            saw.add(new Saw(number, group + i, lengths[i]));
        }
    }

    /**
     * Seeks twice with one cursor, in random directions. Records each list that a seek finds, and
     * the absent ones before it as empty.
     */
    private static void seek(
            Transaction transaction,
            int group,
            int number,
            SplittableRandom random,
            List<Saw> saw) {
        try (Cursor cursor = transaction.scan(Range.of(key(group), key(group + LISTS)))) {
            for (int i = 0; i < 2; i++) {
                int list = group + random.nextInt(LISTS);
                int step = random.nextBoolean() ? 1 : -1;
                int end = step > 0 ? group + LISTS : group - 1;
                if (step > 0 ? cursor.seek(key(list)) : cursor.seekForPrevious(key(list))) {
                    end = ByteBuffer.wrap(cursor.key()).getInt();
                    saw.add(new Saw(number, end, numbers(cursor.value()).length));
                }
                for (; list != end; list += step) {
                    saw.add(new Saw(number, list, 0));
                }
            }
        }
    }

    private static byte[] key(int list) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(list).array();
    }

    private static int[] read(Transaction transaction, Bucket bucket, int list) {
        byte[] value = transaction.get(bucket, key(list));
        return value == null ? new int[0] : numbers(value);
    }

    private static int[] numbers(byte[] value) {
        int[] numbers = new int[value.length / Integer.BYTES];
        ByteBuffer.wrap(value).asIntBuffer().get(numbers);
        return numbers;
    }

    private static byte[] appended(int[] numbers, int last) {
        ByteBuffer value = ByteBuffer.allocate((numbers.length + 1) * Integer.BYTES);
        for (int number : numbers) {
            value.putInt(number);
        }
        return value.putInt(last).array();
    }
}
