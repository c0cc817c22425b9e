package dev.logkv.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.server.measure.BusyThreads;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the health check and the lifetime of connections, with injected time. */
class HealthTest {
    @TempDir Path temp;

    private final BusyThreads shardThreads = new BusyThreads();
    private final AtomicLong nanos = new AtomicLong();

    @Test
    void check_withoutBeats_failsUntilTheNextOne() {
        try (LogKV store = LogKV.inMemory()) {
            var health = health(store);
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(4));
            assertThat(text(health)).isEqualTo("200 ok");

            nanos.addAndGet(TimeUnit.SECONDS.toNanos(3));
            assertThat(text(health)).isEqualTo("503 the event loop has been stuck for 7 seconds");

            health.beat();
            assertThat(text(health)).isEqualTo("200 ok");
        }
    }

    @Test
    void check_withAStuckShardThread_failsUntilItsWorkEnds() {
        try (LogKV store = LogKV.inMemory()) {
            var health = health(store);
            shardThreads.begin(nanos.getAndAdd(TimeUnit.SECONDS.toNanos(4)));
            health.beat();
            assertThat(text(health)).isEqualTo("200 ok");

            nanos.addAndGet(TimeUnit.SECONDS.toNanos(3));
            assertThat(text(health)).isEqualTo("503 a shard thread has been stuck for 7 seconds");

            shardThreads.end();
            assertThat(text(health)).isEqualTo("200 ok");
        }
    }

    @Test
    void check_afterAFailedSync_failsWithTheReason() {
        SimulatedFileSystem files = SimulatedFileSystem.inMemory();
        var environment =
                new Environment(
                        files,
                        new ThreadScheduler("logkv-test-"),
                        InstantSource.system(),
                        new SplittableRandom(1),
                        Arena::allocate);
        try (LogKV store = StoreOpener.open(environment, Path.of("/store"), Options.defaults())) {
            store.put(new byte[1], new byte[1]);
            files.faults().failFrom(Set.of(FileOperation.FSYNC), ".*", 1, Faults.Kind.IO_ERROR);
            assertThatThrownBy(() -> store.put(new byte[1], new byte[1], Durability.SYNC))
                    .isInstanceOf(LogKVException.class);

            assertThat(text(health(store)))
                    .isEqualTo(
                            "503 the store is read-only: "
                                    + store.stats().readOnlyReason().orElseThrow());
        }
    }

    @Test
    void check_onAFullDisk_passesAndSaysSo() throws Exception {
        LogKV.open(temp).close();
        long floor = 2 * Files.getFileStore(temp).getTotalSpace();
        try (LogKV store = LogKV.open(temp, Options.builder().freeSpaceFloor(floor).build())) {
            assertThat(text(health(store)))
                    .isEqualTo("200 ok; the disk is full, so only reads and deletes work");
        }
    }

    @Test
    void connection_withoutARequest_isClosedAfterItsLifetime() {
        var channel = new EmbeddedChannel(new Exchange(_ -> null));
        assertThat(channel.isOpen()).isTrue();

        channel.advanceTimeBy(10, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();

        assertThat(channel.isOpen()).isFalse();
    }

    private Health health(LogKV store) {
        return new Health(() -> List.of(store), () -> null, List::of, shardThreads, nanos::get);
    }

    private static String text(Health health) {
        Page page = health.check();
        return page.status().code() + " " + page.body().strip();
    }
}
