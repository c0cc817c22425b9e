package dev.logkv.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the queues between the server's loop and an I/O thread, and the choice of threads. */
class HandoffTest {
    private static final int BEYOND_THE_LIMIT_BYTES = 2 << 20;

    private final EventLoop server = EventLoops.start("server");
    private final EventLoop io = EventLoops.start("io");
    private final IoThread thread = new IoThread(io, server);
    private final CompletableFuture<Object> done = new CompletableFuture<>();

    @AfterEach
    void stop() {
        EventLoops.stop(io);
        EventLoops.stop(server);
    }

    @Test
    void tasks_runInOrder_alsoAfterOneFails() {
        List<Object> seen = new ArrayList<>();
        io.execute(() -> {
            thread.toServer(() -> seen.add(1), 0, seen::add);
            thread.toServer(() -> List.of().getFirst(), 0, _ -> seen.add("failed"));
            thread.toServer(() -> seen.add(3), 0, seen::add);
            thread.toServer(() -> done.complete(seen), 0, seen::add);
        });

        assertThat(done.join()).isEqualTo(List.of(1, "failed", 3));
    }

    @Test
    void busyServer_stopsTheInput_butNotTheOutput() {
        var reads = new AtomicInteger();
        var hasRead = new CompletableFuture<Boolean>();
        Runnable read =
                () -> {
                    reads.incrementAndGet();
                    thread.toServer(() -> {}, BEYOND_THE_LIMIT_BYTES, done::completeExceptionally);
                    hasRead.complete(true);
                    thread.throttleInput();
                };
        server.execute(() -> {
            io.execute(read);
            io.execute(read);
            hasRead.join();
            // Returns only once the I/O thread, which waits for this loop, has run it.
            thread.toSockets(() -> {}, BEYOND_THE_LIMIT_BYTES, done::completeExceptionally);
            done.complete(reads.get());
        });

        assertThat(done.join()).isEqualTo(1);
        assertThat(io.submit(reads::get).syncUninterruptibly().getNow()).isEqualTo(2);
    }

    @Test
    void awaitOutput_afterTheIoThreadHasEnded_returns() {
        EventLoops.stop(io);
        server.execute(() -> {
            thread.toSockets(() -> done.complete("ran"), 0, done::completeExceptionally);
            thread.awaitOutput();
            done.complete("returned");
        });

        assertThat(done.join()).isEqualTo("returned");
    }

    @Test
    void register_fillsEachLoopWithAFewConnections_andThenBalances() {
        var loops = new IoLoops(2);
        int few = IoLoops.FEW_CONNECTIONS;
        List<EventLoop> chosen =
                Stream.generate(() -> loops.register(new NioSocketChannel()).syncUninterruptibly())
                        .map(registered -> registered.channel().eventLoop())
                        .limit(2L * few + 2)
                        .toList();
        EventLoops.stop(loops);

        assertThat(chosen.subList(0, few)).containsOnly(chosen.getFirst());
        assertThat(chosen).filteredOn(chosen.getFirst()::equals).hasSize(few + 1);
    }
}
