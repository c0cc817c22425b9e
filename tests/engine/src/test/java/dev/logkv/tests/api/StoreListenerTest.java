package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.build.ChildJvm;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.testkit.crash.DiskLocation;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests event listeners that use the store, block, or exit the JVM. Most cases open a store with a
 * torn tail, so that an event fires during open.
 */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class StoreListenerTest {

    private static final byte[] KEY = {1};

    @TempDir Path root;

    private Path torn = Path.of("");

    /** Creates a store as a crashed process leaves it, with a torn tail after the last record. */
    @BeforeEach
    void makeTornStore() throws IOException {
        Path whole = root.resolve("whole");
        torn = root.resolve("torn");
        try (LogKV store = LogKV.open(whole, options(ignored -> {}))) {
            store.put(KEY, KEY);
            DiskLocation.copy(whole, torn);
            var active = store.stats().segments().getLast();
            Path file = torn.resolve(active.file());
            try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "rw")) {
                log.seek(active.usedBytes());
                log.write(new byte[] {1, 2, 3, 4, 5});
            }
        }
    }

    @Test
    void open_inAStaticInitializer_returnsThoughListenersHaveToWaitForIt() throws IOException {
        try (ChildJvm program = start(ListeningProgram.OPEN, torn)) {
            assertThat(program.limited(program::lines)).containsExactly("true", "true");
            assertThat(program.exitCode()).isZero();
        }
    }

    @Test
    void close_inAShutdownHookWhileTheListenerExits_ends() throws IOException {
        try (ChildJvm program = start(ListeningProgram.EXIT, root.resolve("new"))) {
            assertThat(program.limited(program::lines)).isEmpty();
            assertThat(program.exitCode()).isEqualTo(ListeningProgram.EXIT_CODE);
        }
    }

    private ChildJvm start(String what, Path directory) throws IOException {
        return ChildJvm.start(ListeningProgram.class, List.of(), what, directory.toString());
    }

    @Test
    void open_listenerIsQuick_hasHeardOfEverything() {
        List<Event> heard = new ArrayList<>();
        LogKV.open(torn, options(heard::add)).close();
        assertThat(heard).singleElement().isInstanceOf(Event.TailCut.class);
    }

    @Test
    void listener_readsWritesAndClosesTheStore() {
        CompletableFuture<LogKV> opened = new CompletableFuture<>();
        CompletableFuture<byte[]> read = new CompletableFuture<>();
        LogKV store =
                openHastily(ignored -> {
                    LogKV db = opened.join();
                    db.put(new byte[] {2}, new byte[] {3});
                    db.flush();
                    read.complete(db.get(new byte[] {2}));
                    db.close();
                });

        opened.complete(store);

        assertThat(read.join()).containsExactly(3);
        store.close();
        LogKV again = LogKV.open(torn, options(ignored -> {}));
        assertThat(again.get(new byte[] {2})).containsExactly(3);
        again.close();
    }

    @Test
    void listener_opensAnotherStoreWhoseListenerIsTold() throws IOException {
        Path other = root.resolve("other");
        DiskLocation.copy(torn, other);
        List<Event> heard = new ArrayList<>();
        LogKV.open(torn, options(ignored -> LogKV.open(other, options(heard::add)).close()))
                .close();
        assertThat(heard).singleElement().isInstanceOf(Event.TailCut.class);
    }

    @Test
    void listener_doesNotReturn_holdsUpNeitherOpenNorClose() throws InterruptedException {
        CompletableFuture<Thread> called = new CompletableFuture<>();
        CountDownLatch release = new CountDownLatch(1);
        LogKV store =
                openHastily(ignored -> {
                    called.complete(Thread.currentThread());
                    awaitOrFail(release);
                });
        Thread listening = called.join();
        assertThat(store.get(KEY)).isEqualTo(KEY);
        store.put(KEY, new byte[] {2});
        store.close();

        assertThat(listening.isAlive()).isTrue();
        release.countDown();
        listening.join();
    }

    /** Opens the torn store with a scheduler that does not wait for listeners. */
    private LogKV openHastily(Consumer<Event> listener) {
        Environment environment =
                new Environment(
                        new DiskFileSystem(),
                        new HastyScheduler(new ThreadScheduler("logkv-hasty-")),
                        InstantSource.system(),
                        new SplittableRandom(1),
                        Arena::allocate);
        return StoreOpener.open(environment, torn, options(listener));
    }

    private static Options options(Consumer<Event> listener) {
        return Options.builder()
                .segmentBytes(Options.SEGMENT_BYTES_MIN)
                .eventListener(listener)
                .build();
    }

    private static void awaitOrFail(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
