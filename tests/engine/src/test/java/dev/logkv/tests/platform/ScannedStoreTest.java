package dev.logkv.tests.platform;

import static dev.logkv.tests.support.BusyWriter.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.build.Budget;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Effort;
import dev.logkv.tests.support.TreeStore;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a writer again and again, while two readers use its store and a scanner opens each new
 * file. The scanner's handles matter only on Windows.
 */
@Tag("slow")
@Tag("long")
class ScannedStoreTest {

    private static final int KEYS = 500;
    private static final int SCAN_MILLIS_MAX = 200;

    @TempDir private Path store;

    /** The number of the last write that has returned. */
    private final AtomicLong acknowledged = new AtomicLong();

    private volatile boolean isDone;

    @Test
    void writer_isKilledBesideReadersAndAScanner_neitherFailsNorLosesAWrite() throws IOException {
        long seed = Effort.seed(1);
        var random = new SplittableRandom(seed);
        // While a writer opens a store that was never written, a reader can find no store.
        try (LogKV db = TreeStore.open(store)) {
            db.put(key(KEYS), new byte[0]);
        }
        long kills = 0;
        try (var threads = Executors.newCachedThreadPool()) {
            var others =
                    CompletableFuture.allOf(
                            CompletableFuture.runAsync(() -> scan(seed), threads),
                            CompletableFuture.runAsync(this::readByReopening, threads),
                            CompletableFuture.runAsync(this::readByRefreshing, threads));
            try {
                for (Budget budget = Budget.start(2); budget.allows(kills); kills++) {
                    writeAndKill(random.nextInt(1, 6_000));
                }
            } finally {
                isDone = true;
            }
            others.join();
        }
        try (LogKV db = LogKV.open(store)) {
            assertHasWrites(db, acknowledged.get());
        }
        System.out.println("seed " + seed + ": " + acknowledged + " writes, " + kills + " kills");
    }

    private void writeAndKill(int writes) throws IOException {
        String next = Long.toString(acknowledged.get() + 1);
        try (ChildJvm writer = ChildJvm.start(Writer.class, List.of(), store.toString(), next)) {
            for (int i = 0; i < writes; i++) {
                String line = writer.limited(writer::line);
                assertThat(line).as("the writer's report").containsOnlyDigits();
                acknowledged.set(Long.parseLong(line));
            }
            writer.kill();
        }
    }

    private void readByReopening() {
        while (!isDone) {
            long last = acknowledged.get();
            try (LogKV db = LogKV.openReadOnly(store)) {
                assertHasWrites(db, last);
            }
        }
    }

    private void readByRefreshing() {
        try (LogKV db = LogKV.openReadOnly(store)) {
            while (!isDone) {
                long last = acknowledged.get();
                db.refresh();
                assertHasWrites(db, last);
            }
        }
    }

    /** Checks that each key has its last acknowledged write, or a later one. */
    private static void assertHasWrites(LogKV db, long last) {
        for (long number = Math.max(1, last - KEYS + 1); number <= last; number++) {
            byte[] value = db.get(key((int) (number % KEYS)));
            assertThat(value).as("write %d", number).isNotNull();
            long found = ByteBuffer.wrap(value).getLong();
            assertThat(found).isGreaterThanOrEqualTo(number);
            assertThat(found % KEYS).isEqualTo(number % KEYS);
        }
    }

    /** Opens each new file once, with a handle that forbids deleting and renaming it. */
    private void scan(long seed) {
        var random = new SplittableRandom(seed);
        Set<File> seen = new HashSet<>();
        try (var closer = Executors.newSingleThreadScheduledExecutor()) {
            while (!isDone) {
                File[] files = Objects.requireNonNull(store.toFile().listFiles());
                seen.retainAll(List.of(files));
                for (File file : files) {
                    // On POSIX systems, closing a lock file would drop the locks of the readers.
                    if (file.getName().contains(".") && seen.add(file)) {
                        try {
                            InputStream handle = new FileInputStream(file);
                            var unused =
                                    closer.schedule(
                                            () -> {
                                                handle.close();
                                                return file;
                                            },
                                            random.nextInt(SCAN_MILLIS_MAX),
                                            TimeUnit.MILLISECONDS);
                        } catch (IOException gone) {
                            seen.remove(file);
                        }
                    }
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
            }
        }
    }

    /** Prints the number of each write after it has returned, or the first failure of a task. */
    static final class Writer {
        public static void main(String[] arguments) {
            Queue<Event> events = new ConcurrentLinkedQueue<>();
            try (LogKV db = TreeStore.open(Path.of(arguments[0]), events)) {
                long next = Long.parseLong(arguments[1]);
                assertHasWrites(db, next - 1);
                for (; !System.out.checkError(); next++) {
                    byte[] value = new byte[next % 30 == 0 ? 3_000 : 30];
                    db.put(key((int) (next % KEYS)), ByteBuffer.wrap(value).putLong(next).array());
                    Event event = events.poll();
                    System.out.println(event instanceof Event.TaskFailed ? event : next);
                }
            }
        }
    }
}
