package dev.logkv.tests.load;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.tests.support.SlowFileSystem;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a load that begins a few writes after another one. Once that one is installed, the store's
 * sequence number is only a few writes short of this load's.
 */
class OvertakenLoadTest {

    private static final int LEAD = 10;
    private static final byte[] KEY = bytes("key");

    @TempDir private Path temp;

    private final AtomicBoolean writesInNextFlush = new AtomicBoolean();
    private LogKV db;

    /** With the first write, these stay short of the load's number, reach it or pass it. */
    @ParameterizedTest
    @ValueSource(ints = {LEAD - 2, LEAD - 1, LEAD})
    void load_besideWritesDuringItsFlush_isStoredAfterThem(int writes) {
        db = open(writes);
        try (LogKV ignored = db) {
            Runnable finishEarlier = beginEarlierLoad();
            write(LEAD);
            db.load(load -> {
                load.put(KEY, bytes("later load"));
                finishEarlier.run();
                db.compact(); // so that the next version edit is that of the flush
                write(1);
                writesInNextFlush.set(true);
            });

            assertThat(writesInNextFlush).isFalse();
            assertThat(db.get(KEY)).isEqualTo(bytes("later load"));
            db.compact();
            assertThat(db.get(KEY)).isEqualTo(bytes("later load"));
            write(1);
        }
        try (LogKV reopened = LogKV.open(temp)) {
            reopened.compact();
            assertThat(reopened.get(KEY)).isEqualTo(bytes("write"));
        }
    }

    /** Begins a load on another thread, and returns the action that finishes it. */
    private Runnable beginEarlierLoad() {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        CompletableFuture<Long> stored =
                CompletableFuture.supplyAsync(
                        () ->
                                db.load(load -> {
                                    load.put(KEY, bytes("earlier load"));
                                    begun.complete(true);
                                    released.join();
                                }),
                        Thread::startVirtualThread);
        CompletableFuture.anyOf(begun, stored).join();
        return () -> {
            released.complete(true);
            stored.join();
        };
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            db.put(KEY, bytes("write"));
        }
    }

    private LogKV open(int writes) {
        SlowFileSystem manifests =
                new SlowFileSystem(
                        name -> name.contains(".manifest"),
                        () -> write(writesInNextFlush.getAndSet(false) ? writes : 0));
        Environment environment =
                new Environment(
                        manifests.over(new DiskFileSystem()),
                        new ThreadScheduler("logkv-load-"),
                        InstantSource.system(),
                        new SplittableRandom(1),
                        Arena::allocate);
        return StoreOpener.open(environment, temp, Options.defaults());
    }
}
