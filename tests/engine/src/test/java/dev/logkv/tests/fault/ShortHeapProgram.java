package dev.logkv.tests.fault;

import dev.logkv.Backup;
import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.ContinuousBackup;
import dev.logkv.Durability;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.task.OutOfMemory;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes to 20 stores, one of which has a feed and a continuous backup, while another thread keeps
 * filling the heap. The first shortage comes before any flush. Prints the first thing that is
 * wrong.
 */
final class ShortHeapProgram {

    private static final int STORES = 20;
    private static final int WRITERS = 4;
    private static final long SHORTAGE_NANOS = 1_500_000_000;
    private static final long PATIENCE_NANOS = 90_000_000_000L;
    private static final byte[] COUNTER = {-1};

    private static final Options OPTIONS =
            Options.builder()
                    .segmentBytes(64 << 10)
                    .memoryBudget(1 << 20)
                    .freeSpaceFloor(0)
                    .build();

    @SuppressWarnings("UnusedVariable") // keeps the heap full
    private static volatile Object @Nullable [] ballast;

    // For the report, since an OutOfMemoryError has no stack trace after the first few.
    private static int shortagesEnded;
    private static String phase = "the start";

    private final List<LogKV> stores = new ArrayList<>();

    /** By store, the number of acknowledged writes, which is also the next key. */
    private final AtomicLongArray written = new AtomicLongArray(STORES);

    /** The next key that the feed has yet to deliver. */
    private final AtomicLong fed = new AtomicLong();

    private volatile boolean isOver;
    private volatile @Nullable Throwable wrong;

    public static void main(String[] arguments) {
        Logger logger = Logger.getLogger("dev.logkv");
        logger.setLevel(Level.OFF);
        try {
            new ShortHeapProgram().run(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
            System.out.println("survived " + arguments[1]);
        } catch (Throwable t) {
            ballast = null;
            System.out.println("failed after " + shortagesEnded + " shortages, in " + phase);
            t.printStackTrace(System.out);
        }
        Reference.reachabilityFence(logger);
        Runtime.getRuntime().halt(0);
    }

    private void run(Path directory, int shortages) throws Exception {
        for (int i = 0; i < STORES; i++) {
            stores.add(LogKV.open(directory.resolve("store" + i), OPTIONS));
        }
        Backup backups = Backup.in(Files.createDirectory(directory.resolve("backups")));
        ContinuousBackup backup = backups.start(directory.resolve("store0"));
        note(new OutOfMemoryError()); // links it, which takes memory
        ChangeFeed feed = stores.getFirst().changes("view", FeedStart.now());
        List<Thread> threads = new ArrayList<>(List.of(repeat(() -> follow(feed))));
        for (int i = 0; i < WRITERS; i++) {
            int first = i;
            threads.add(repeat(() -> writeToEach(first)));
        }
        for (int i = 0; i < shortages; i++) {
            phase = "the wait for progress";
            awaitProgress(backup);
            phase = "a shortage";
            fillHeap();
            shortagesEnded++;
        }
        phase = "the last wait for progress";
        awaitProgress(backup);
        isOver = true;
        for (Thread thread : threads) {
            thread.join();
        }
        phase = "closing";
        for (LogKV store : stores) {
            store.compact();
            store.close();
        }
        backup.close();
        phase = "the checks";
        backups.restore(directory.resolve("restored"));
        check(directory.resolve("restored"), written.get(0));
        for (int i = 0; i < STORES; i++) {
            check(directory.resolve("store" + i), written.get(i));
        }
    }

    private Thread repeat(Runnable work) {
        Runnable loop =
                () -> {
                    while (!isOver) {
                        try {
                            LockSupport.parkNanos(5_000_000);
                            work.run();
                        } catch (Throwable t) {
                            note(t);
                        }
                    }
                };
        return Thread.ofPlatform().daemon().start(loop);
    }

    private void note(Throwable failure) {
        if (!OutOfMemory.caused(failure)) {
            wrong = failure;
        }
    }

    /** A write that fails is repeated with the same key. */
    private void writeToEach(int first) {
        for (int i = first; i < STORES; i += WRITERS) {
            LogKV store = stores.get(i);
            long number = written.get(i);
            switch ((int) (number % 16)) {
                case 3 -> store.put(key(number), value(number), Durability.SYNC);
                case 7 ->
                        store.transact(
                                t -> t.put(key(number), value(number)).put(COUNTER, key(number)));
                case 11 -> store.putIfAbsent(key(number), value(number), Durability.SYNC);
                default -> store.put(key(number), value(number));
            }
            written.incrementAndGet(i);
        }
    }

    private void follow(ChangeFeed feed) {
        for (ChangeBatch batch; (batch = feed.next()) != null; ) {
            byte[] key = ((Change.Put) batch.changes().get(0)).key();
            long number = 0;
            for (byte next : key) { // without allocating, or this consumer would lose the batch
                number = number << 8 | (next & 0xff);
            }
            if (number > fed.getAndSet(number + 1)) {
                throw new IllegalStateException("the feed has skipped the batch before " + number);
            }
        }
        feed.acknowledge();
    }

    /** Waits until each store has taken more writes, and the feed and the backup have them. */
    private void awaitProgress(ContinuousBackup backup) {
        long[] before = IntStream.range(0, STORES).mapToLong(written::get).toArray();
        long sequence = stores.getFirst().stats().sequence();
        long end = System.nanoTime() + PATIENCE_NANOS;
        while (fed.get() <= before[0]
                || backup.status().sequence() <= sequence
                || IntStream.range(0, STORES).anyMatch(i -> written.get(i) < before[i] + 16)) {
            if (wrong instanceof Throwable failure) {
                throw new AssertionError(failure);
            }
            if (System.nanoTime() > end) {
                throw new AssertionError(
                        "stuck after %s writes: %s, %s"
                                .formatted(
                                        written,
                                        backup.status(),
                                        stores.getFirst().stats().tasks()));
            }
            LockSupport.parkNanos(20_000_000);
        }
    }

    private static void fillHeap() {
        long end = Long.MAX_VALUE;
        for (int bytes = 1 << 18; System.nanoTime() < end; ) {
            try {
                ballast = new Object[] {ballast, new byte[bytes]};
            } catch (OutOfMemoryError full) {
                // Not only at 0: with a full collection for each array, that may take a minute.
                if (bytes <= 1 << 12) {
                    end = Math.min(end, System.nanoTime() + SHORTAGE_NANOS);
                }
                if (bytes == 0) {
                    LockSupport.parkNanos(20_000_000);
                }
                bytes /= 64;
            }
        }
        ballast = null;
        System.gc(); // or G1's overhead limit may fail the allocation that frees the ballast
    }

    private static void check(Path directory, long count) {
        try (LogKV store = LogKV.open(directory, OPTIONS)) {
            for (long number = 0; number < count; number++) {
                if (!Arrays.equals(store.get(key(number)), value(number))) {
                    throw new AssertionError(directory + " has lost write " + number);
                }
            }
        }
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static byte[] value(long number) {
        return Arrays.copyOf(key(number), 500);
    }
}
