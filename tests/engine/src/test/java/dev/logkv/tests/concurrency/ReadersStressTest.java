package dev.logkv.tests.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.Transaction;
import dev.logkv.build.Effort;
import dev.logkv.tests.support.QuietLog;
import dev.logkv.tests.support.TreeStore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mixes all kinds of readers with flushes, compactions, leaks and {@code close}. Readers open on
 * one thread and end on another. Uses real threads and the real disk.
 */
@Tag("slow")
class ReadersStressTest {
    private static final long SEED = Effort.seed(1);
    private static final int TRANSFERS = Effort.of(3_000, 30_000);
    private static final int LEAKS = 100;
    private static final Executor VIRTUAL = Thread::startVirtualThread;

    @TempDir Path directory;

    private final Queue<Event> events = new ConcurrentLinkedQueue<>();
    private final AtomicInteger leaked = new AtomicInteger();
    private volatile boolean isClosing;

    @Test
    void readers_ofAllKinds_seeOneState_andLeaveNothingPinned() throws InterruptedException {
        try (var ignored = new QuietLog();
                LogKV store = TreeStore.open(directory, events)) {
            var ledger = new TreeLedger(store, 1);
            WorkerThreads crew = readers(store, ledger, TRANSFERS);
            crew.writer("transfers", random -> ledger.transfer(0, random));
            crew.run();

            Stats stats = store.stats();
            for (int i = 0; i < 200 && stats.cursors() + stats.snapshots() > 0; i++) {
                System.gc();
                stats = store.stats();
            }
            assertThat(stats.cursors() + stats.snapshots()).isZero();
            // A background task releases the files, so a number of attempts is no bound.
            Instant deadline = Instant.now().plusSeconds(30);
            while (store.stats().tree().releasableBytes() > 0 && Instant.now().isBefore(deadline)) {
                store.compact();
            }
            assertThat(store.stats().tree().releasableBytes()).as("pinned files").isZero();
            assertThat(stats.tree().mergeSteps()).isPositive();
            assertThat(stats.tasks()).allMatch(task -> task.failures() == 0);

            var steps = new AtomicInteger();
            crew = readers(store, ledger, 1);
            crew.writer(
                    "closes",
                    random -> {
                        while (steps.incrementAndGet() < TRANSFERS / 10) {
                            ledger.transfer(0, random);
                        }
                        isClosing = true;
                        store.close();
                    });
            crew.run();
        }
        assertThat(events).allMatch(Event.Leaked.class::isInstance).hasSizeBetween(1, leaked.get());
        assertThat(LogKV.verify(directory).problems()).isEmpty();
    }

    @Test
    void snapshots_ofAReadOnlyStoreThatRefreshes_seeOneState() throws InterruptedException {
        try (LogKV store = TreeStore.open(directory, events)) {
            var ledger = new TreeLedger(store, 1);
            try (LogKV reader = LogKV.openReadOnly(directory)) {
                var crew = new WorkerThreads(SEED, TRANSFERS);
                crew.writer("transfers", random -> ledger.transfer(0, random));
                crew.other("compacts", random -> store.compact());
                crew.other("refreshes", random -> reader.refresh());
                crew.other(
                        "reads",
                        random -> {
                            try (Snapshot snapshot = reader.snapshot()) {
                                TreeLedger.check(snapshot, reader.bucket("ledger"));
                            }
                        });
                crew.run();
            }
        }
    }

    private WorkerThreads readers(LogKV store, TreeLedger ledger, int writes) {
        var crew = new WorkerThreads(SEED, writes);
        crew.other("reads", untilClosed(ledger::check));
        crew.other("hands over", untilClosed(random -> handOver(store, ledger, random)));
        crew.other("closes a move", untilClosed(random -> closeDuringAMove(store)));
        crew.other("leaks", untilClosed(random -> leak(store, random)));
        crew.other("compacts", untilClosed(random -> store.compact()));
        return crew;
    }

    /** Opens a reader on a new virtual thread, and uses and closes it on this one. */
    private static void handOver(LogKV store, TreeLedger ledger, SplittableRandom random) {
        switch (random.nextInt(3)) {
            case 0 -> CompletableFuture.supplyAsync(ledger::beginScan, VIRTUAL).join().run();
            case 1 -> {
                try (Snapshot snapshot =
                        CompletableFuture.supplyAsync(store::snapshot, VIRTUAL).join()) {
                    ledger.check(snapshot);
                }
            }
            default -> {
                try (Transaction transaction =
                        CompletableFuture.supplyAsync(store::begin, VIRTUAL).join()) {
                    ledger.check(transaction);
                }
            }
        }
    }

    private static void closeDuringAMove(LogKV store) {
        Cursor cursor = store.bucket("ledger").scan(Range.all());
        CompletableFuture<Void> closed = CompletableFuture.runAsync(cursor::close, VIRTUAL);
        try {
            while (!closed.isDone()) {
                cursor.seek(new byte[0]);
            }
        } catch (IllegalStateException e) {
            assertThat(e).hasMessageContaining("closed");
        }
        closed.join();
    }

    private void leak(LogKV store, SplittableRandom random) {
        if (leaked.get() < LEAKS) {
            leaked.incrementAndGet();
            var ignored =
                    switch (random.nextInt(3)) {
                        case 0 -> store.scan(Range.all());
                        case 1 -> store.snapshot();
                        default -> store.begin();
                    };
        }
        var ignoredStats = store.stats(); // visits the stripes, and collects leaks
    }

    /** Once the store is closing, a step may fail, but only because of that. */
    private Consumer<SplittableRandom> untilClosed(Consumer<SplittableRandom> step) {
        return random -> {
            try {
                step.accept(random);
            } catch (RuntimeException e) {
                if (!isClosing || !String.valueOf(e.getMessage()).contains("closed")) {
                    throw e;
                }
            }
        };
    }
}
