package dev.logkv.tests.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.build.Effort;
import dev.logkv.tests.support.QuietLog;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code StackOverflowError} inside a write, as runaway recursion in an application can
 * cause. The store must release its lock, stay writable and keep all acknowledged writes.
 */
@Tag("slow")
class StoreStackTest {

    private static final int THREADS = 20;
    private static final long STACK_BYTES = 256 << 10;

    @TempDir private Path temp;

    private final QuietLog quiet = new QuietLog();
    private int acknowledged;
    private int overflows;

    @Test
    @Tag("long")
    void put_whereTheStackEnds_leavesTheStoreWritable() throws InterruptedException {
        try (LogKV db = LogKV.open(temp)) {
            for (int i = 0; i < THREADS; i++) {
                Thread deep = new Thread(null, () -> overflow(db), "deep", STACK_BYTES);
                deep.start();
                deep.join();
                db.put(key(-1 - i), key(i));
            }
            check(db);
        } finally {
            quiet.close();
        }
        try (LogKV db = LogKV.open(temp)) {
            check(db);
        }
    }

    /** Retrying one frame higher each time moves the overflow through every call of the write. */
    @ParameterizedTest
    @ValueSource(strings = {"put", "batch", "synced", "flush"})
    @Tag("long")
    void write_overflowsAtEveryDepthWhileAnotherThreadWrites_releasesTheLock(String kind)
            throws Exception {
        try (quiet;
                LogKV db = LogKV.open(temp)) {
            Runnable write =
                    switch (kind) {
                        case "put" -> () -> db.put(key(1), key(acknowledged));
                        case "batch" -> () -> db.write(b -> b.put(db, key(1), key(acknowledged)));
                        case "synced" -> () -> db.put(key(1), key(acknowledged), Durability.SYNC);
                        default ->
                                () -> {
                                    db.put(key(1), key(acknowledged));
                                    db.flush();
                                };
                    };
            write.run(); // a class whose initializer overflows is unusable for good
            for (acknowledged = 1; acknowledged <= Effort.of(1, 3); acknowledged++) {
                FutureTask<?> deep = new FutureTask<>(() -> runAtEndOfStack(write), null);
                new Thread(null, deep, "deep", STACK_BYTES).start();
                do {
                    db.put(key(0), key(0), Durability.SYNC);
                } while (!deep.isDone());
                deep.get();
                assertThat(db.get(key(1))).isEqualTo(key(acknowledged));
            }
            assertThat(db.stats().readOnlyReason()).isEmpty();
        }
    }

    /** A lock that stayed held would make the flush and the statistics wait for ever. */
    @Test
    @Tag("long")
    void read_overflowsAtEveryDepth_releasesTheLockOfItsStripe() throws Exception {
        try (quiet;
                LogKV db = LogKV.open(temp)) {
            db.put(key(1), key(2));
            List<Runnable> reads =
                    List.of(
                            () -> db.read(key(1), MemorySegment::byteSize),
                            () -> db.first(),
                            () -> db.transact(transaction -> transaction.get(key(1))),
                            db::stats);
            for (Runnable read : reads) {
                read.run();
                FutureTask<?> deep = new FutureTask<>(() -> runAtEndOfStack(read), null);
                new Thread(null, deep, "deep", STACK_BYTES).start();
                deep.get();
            }
            db.flush();
            assertThat(db.stats().readOnlyReason()).isEmpty();
            assertThat(db.get(key(1))).isEqualTo(key(2));
        }
    }

    @SuppressWarnings("InfiniteRecursion") // ends with the stack
    private static void runAtEndOfStack(Runnable action) {
        try {
            runAtEndOfStack(action);
        } catch (StackOverflowError e) {
            action.run();
        }
    }

    private void check(LogKV db) {
        assertThat(overflows).isEqualTo(THREADS);
        assertThat(db.stats().readOnlyReason()).isEmpty();
        assertThat(acknowledged).isGreaterThan(THREADS);
        for (int n = 0; n < acknowledged; n++) {
            assertThat(db.get(key(n))).isEqualTo(key(-n));
        }
        for (int i = 0; i < THREADS; i++) {
            assertThat(db.get(key(-1 - i))).isEqualTo(key(i));
        }
    }

    private void overflow(LogKV db) {
        try {
            nest(db);
        } catch (StackOverflowError e) {
            overflows++;
        }
    }

    /** The put that overflows may or may not be stored. The next thread repeats it. */
    @SuppressWarnings("InfiniteRecursion") // intentional
    private void nest(LogKV db) {
        db.put(key(acknowledged), key(-acknowledged));
        acknowledged++;
        nest(db);
    }

    private static byte[] key(int n) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(n).array();
    }
}
