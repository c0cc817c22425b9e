package dev.logkv.engine.base.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.ChangeFeed;
import dev.logkv.Durability;
import dev.logkv.FeedStart;
import dev.logkv.Load;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs stores on real threads in a process that cannot start any more. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
@Tag("portable")
final class ThreadShortageTest {

    private static final String NO_THREAD = "unable to create native thread";

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final QuietLog quiet = new QuietLog();
    private final AtomicInteger startsLeft = new AtomicInteger(Integer.MAX_VALUE);

    private final EngineThreads threads =
            new EngineThreads(thread -> {
                if (startsLeft.getAndDecrement() <= 0) {
                    throw new OutOfMemoryError(NO_THREAD);
                }
                thread.start();
            });

    @AfterEach
    void logAgain() {
        quiet.close();
    }

    private LogKV open(Duration stallTimeout) {
        Scheduler scheduler = new ThreadScheduler("logkv-short-", threads, stallTimeout.toMillis());
        return StoreOpener.open(
                new Environment(
                        fs,
                        scheduler,
                        InstantSource.system(),
                        new SplittableRandom(1),
                        Arena::allocate),
                SimulatedStore.PATH,
                Options.builder()
                        .segmentBytes(8 << 10)
                        .freeSpaceFloor(0)
                        .stallTimeout(stallTimeout)
                        .build());
    }

    /** The first three are the watcher and the threads that always stay. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 6})
    void store_noMoreThreadsAfterTheNth_doesAllItsWorkOnThose(int starts) {
        startsLeft.set(starts);
        for (int opened = 0; opened < 2; opened++) {
            try (LogKV db = open(Duration.ofMinutes(1));
                    ChangeFeed feed = db.changes(FeedStart.now())) {
                for (int i = 0; i < 40; i++) {
                    db.put(new byte[] {(byte) i}, new byte[900], Durability.values()[i % 2]);
                }
                db.compact();
                db.sync();

                assertThat(db.add(new byte[] {-1}, 1, Durability.SYNC)).isEqualTo(opened + 1);
                assertThat(Stream.generate(feed::next).takeWhile(Objects::nonNull)).hasSize(41);
                assertThat(db.stats().readOnlyReason()).isEmpty();
            }
        }
        fs.assertNothingLeaked();
    }

    @Test
    void load_cannotStartItsThreads_failsAndWorksLater() {
        try (LogKV db = open(Duration.ofMinutes(1))) {
            Load.Source<RuntimeException> source = load -> load.put(new byte[1], new byte[1]);
            startsLeft.set(1);

            assertThatThrownBy(() -> db.load(source)).hasMessage(NO_THREAD);

            startsLeft.set(Integer.MAX_VALUE);
            assertThat(db.load(source)).isEqualTo(1);
        }
        fs.assertNothingLeaked();
    }

    @Test
    void waits_allThreadsAreBusyElsewhere_nameTheCauseAndTheLockIsReleased() {
        startsLeft.set(1 + EngineThreads.THREADS_MIN);
        open(Duration.ofMinutes(1)).close(); // starts the threads
        LogKV db = open(Duration.ofMillis(300));
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        List<Scheduler.Worker> hogs = occupyAllThreads(release);

        assertThatThrownBy(() -> db.put(new byte[] {1}, new byte[1], Durability.SYNC))
                .isInstanceOf(LogKVException.Io.class)
                .hasMessageContainingAll("'sync'", NO_THREAD);
        db.put(new byte[] {2}, new byte[1]);
        assertThatThrownBy(db::flush).hasMessageContaining(NO_THREAD);
        assertThatThrownBy(db::close).hasMessage(NO_THREAD);

        release.complete(true);
        try (LogKV again = openOnceUnlocked()) {
            assertThat(again.get(new byte[] {1})).as("the write that failed").isNull();
            assertThat(again.get(new byte[] {2})).isNotNull();
        }
        hogs.forEach(Scheduler.Worker::stop);
        fs.assertNothingLeaked();
    }

    private List<Scheduler.Worker> occupyAllThreads(CompletableFuture<Boolean> release) {
        Scheduler other = new ThreadScheduler("logkv-other-", threads);
        List<Scheduler.Worker> hogs = new ArrayList<>();
        while (hogs.size() < EngineThreads.THREADS_MIN) {
            CompletableFuture<Boolean> running = new CompletableFuture<>();
            hogs.add(
                    other.start(
                            "hog",
                            () -> {
                                running.complete(true);
                                release.join();
                                return Scheduler.UNTIL_WOKEN;
                            }));
            running.join();
        }
        return hogs;
    }

    private LogKV openOnceUnlocked() {
        while (true) {
            try {
                return open(Duration.ofMinutes(1));
            } catch (LogKVException.Locked closing) {
                Thread.yield();
            }
        }
    }
}
