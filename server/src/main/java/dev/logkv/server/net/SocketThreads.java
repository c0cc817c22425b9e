package dev.logkv.server.net;

import dev.logkv.server.connection.Transport;
import dev.logkv.server.connection.Transport.Receiver;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The threads that serve the clients' sockets: the server's event loop alone, or I/O threads.
 * Thread-safe.
 */
public final class SocketThreads {

    /** Redis's limit for {@code io-threads}. */
    public static final int COUNT_MAX = 128;

    /** Up to this many cores, a hand-off is taken to cost more than it saves. */
    private static final int FEW_CORES = 4;

    /** Commands run on one thread, which limits the use of further I/O threads. */
    private static final int DEFAULT_COUNT_MAX = 8;

    private final EventLoop server;
    private final EventLoopGroup group;
    private final Map<EventLoop, IoThread> ioThreads = new HashMap<>();

    /**
     * Creates the I/O threads, without starting them.
     *
     * @param count includes the server's loop, as in Redis; so 1 means no I/O threads
     */
    public SocketThreads(EventLoop server, int count) {
        this.server = server;
        if (count == 1) {
            group = server;
        } else {
            group = new IoLoops(count - 1);
            for (var executor : group) {
                var loop = (SupervisedLoop) executor;
                // The server may have missed some event of a connection.
                loop.onShortage(((SupervisedLoop) server)::report);
                ioThreads.put(loop, new IoThread(loop, server));
            }
        }
    }

    /** Returns the count for a machine. Half of the cores remain for compactions and the JVM. */
    public static int defaultCount(int cores) {
        return cores <= FEW_CORES ? 1 : Math.min(cores / 2, DEFAULT_COUNT_MAX);
    }

    /** Blocks until the sockets have been given all output so far. Only for the server's loop. */
    public void passOutput() {
        ioThreads.values().forEach(IoThread::awaitOutput);
    }

    /** Starts the threads, so that no connection depends on whether one can be started later. */
    public void start() {
        group.forEach(loop -> ((SupervisedLoop) loop).start());
    }

    /** Calls an action, with the cause if there is one, whenever one of the loops ends. */
    public void onTermination(Consumer<@Nullable Throwable> action) {
        ((SupervisedLoop) server).onEnd(action);
        ioThreads.keySet().forEach(loop -> ((SupervisedLoop) loop).onEnd(action));
    }

    /** Waits until the sockets have been given all output so far. Not for the server's loop. */
    public void awaitOutput() {
        server.submit(this::passOutput).awaitUninterruptibly();
    }

    /** Ends the I/O threads, which closes their connections. The server's loop keeps running. */
    public void stop() {
        if (!ioThreads.isEmpty()) {
            EventLoops.stop(group);
            var _ = Handoff.submit(server, () -> ioThreads.values().forEach(IoThread::takeInput));
        }
    }

    EventLoop server() {
        return server;
    }

    EventLoopGroup group() {
        return group;
    }

    /**
     * Returns the receiver for a new socket, on the socket's thread.
     *
     * @param connector registers the connection, on the server's loop
     */
    Receiver connect(Channel channel, Transport socket, Function<Transport, Receiver> connector) {
        IoThread thread = ioThreads.get(channel.eventLoop());
        return thread == null
                ? connector.apply(socket)
                : RelayTransport.connect(channel, socket, thread, connector);
    }
}
