package dev.logkv.server.net;

import io.netty.channel.EventLoop;
import java.util.function.Consumer;

/**
 * The two queues between an I/O thread and the server's event loop.
 *
 * <p>Each side blocks while its outgoing queue is too large. Otherwise queued input, which the
 * client limits do not count, could grow without bound, and output behind a slow I/O thread would
 * make clients look like slow readers. The two sides cannot deadlock, because a blocked I/O thread
 * still takes output.
 */
final class IoThread {

    /** The memory of each queue beyond which its sender blocks. */
    private static final long QUEUED_BYTES_MAX = 1 << 20;

    private final Handoff toServer;
    private final Handoff toSockets;
    private final Runnable takeOutput;

    IoThread(EventLoop loop, EventLoop server) {
        toServer = new Handoff(loop, server);
        toSockets = new Handoff(server, loop);
        takeOutput = toSockets::runTasks;
    }

    // On the I/O thread.

    void toServer(Runnable task, int bytes, Consumer<Throwable> onFailure) {
        toServer.add(task, bytes, onFailure);
    }

    /** Blocks while the server's loop is too far behind. */
    void throttleInput() {
        toServer.awaitAtMost(QUEUED_BYTES_MAX, takeOutput);
    }

    // On the server's loop.

    /** Queues a task, and blocks while the I/O thread is too far behind. */
    void toSockets(Runnable task, int bytes, Consumer<Throwable> onFailure) {
        toSockets.add(task, bytes, onFailure);
        toSockets.awaitAtMost(QUEUED_BYTES_MAX, () -> {});
    }

    /** Wakes the I/O thread now, instead of after the server loop's current work. */
    void signal() {
        toSockets.signal();
    }

    /** Blocks until the I/O thread has run all its tasks. */
    void awaitOutput() {
        toSockets.awaitAtMost(0, () -> {});
    }

    /** Runs what the I/O thread has queued. */
    void takeInput() {
        toServer.runTasks();
    }
}
