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

    private final EventLoop server;
    private final EventLoopGroup group;
    private final Map<EventLoop, IoThread> ioThreads = new HashMap<>();

    /**
     * Creates the I/O threads, without starting them.
     *
     * @param count the number of threads, including the server's loop as in Redis, so 1 means no
     *     I/O threads
     */
    public SocketThreads(EventLoop server, int count) {
        this.server = server;
        if (count == 1) {
            group = server;
        } else {
            group = new IoLoops(count - 1);
            for (var executor : group) {
                var loop = (SupervisedLoop) executor;
                // An I/O thread that runs out of memory may fail to pass a connection
                // event to the server's loop, so start that loop's recovery too.
                loop.onShortage(((SupervisedLoop) server)::report);
                ioThreads.put(loop, new IoThread(loop, server));
            }
        }
    }

    /**
     * Blocks until all pending output has been passed to the sockets. Must be called on the
     * server's loop.
     */
    public void passOutput() {
        ioThreads.values().forEach(IoThread::awaitOutput);
    }

    /** Starts the threads eagerly, because starting a thread for a later connection could fail. */
    public void start() {
        group.forEach(loop -> ((SupervisedLoop) loop).start());
    }

    /** Sets the callback for the end of any event loop. It receives the loop's failure, or null. */
    public void onTermination(Consumer<@Nullable Throwable> action) {
        ((SupervisedLoop) server).onEnd(action);
        ioThreads.keySet().forEach(loop -> ((SupervisedLoop) loop).onEnd(action));
    }

    /**
     * Blocks until all pending output has been passed to the sockets. Must not be called on the
     * server's loop.
     */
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
