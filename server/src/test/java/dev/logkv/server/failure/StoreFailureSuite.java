package dev.logkv.server.failure;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.testkit.RespClient;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.AbstractStringAssert;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;

/** A server whose store has real threads, and by default a simulated file system. */
abstract class StoreFailureSuite {
    final SimulatedFileSystem simulated = SimulatedFileSystem.inMemory();
    final AtomicLong millis = new AtomicLong(System.currentTimeMillis());

    /** A write that waits for this timeout makes the client's read time out first. */
    final Options.Builder storeOptions = Options.builder().stallTimeout(Duration.ofSeconds(90));

    FileSystem files = simulated;
    Path directory = Path.of("/store");
    LogKV store;
    LogKVServer server;
    RespClient client;

    void start(boolean sync) {
        var environment =
                new Environment(
                        files,
                        new ThreadScheduler("logkv-test-"),
                        InstantSource.system(),
                        new SplittableRandom(1),
                        Arena::allocate);
        store = StoreOpener.open(environment, directory, storeOptions.build());
        server =
                LogKVServer.start(
                        store,
                        ServerOptions.builder()
                                .port(0)
                                .sync(sync)
                                .clock(() -> Instant.ofEpochMilli(millis.get()))
                                .build());
        client = new RespClient(server.address());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
        store.close();
    }

    AbstractStringAssert<?> assertReply(String command) {
        return Assertions.assertThat(client.run(command)).as(command);
    }
}
