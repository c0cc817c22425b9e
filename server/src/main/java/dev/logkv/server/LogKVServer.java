package dev.logkv.server;

import dev.logkv.LogKV;
import dev.logkv.server.control.Node;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.net.Listener;
import dev.logkv.server.storage.Committer;
import dev.logkv.server.storage.StoreCommitter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * A server that makes a store available to Redis clients. Thread-safe.
 *
 * <pre>{@code
 * try (LogKVServer server = LogKVServer.start(Path.of("data"), ServerOptions.defaults())) {
 *     server.execute("SET", "btc", "4411.99");
 *     server.awaitClose();
 * }
 * }</pre>
 *
 * <p>Redis keys are kept in reserved buckets, which only the server may change, and only one server
 * per store. The host program may use all other buckets directly, except that the server's
 * conditional updates, such as {@code KV.CAS}, are atomic only against writes through the server.
 */
public final class LogKVServer implements AutoCloseable {

    private final LogKV store;
    private final boolean ownsStore;
    private final EventLoopGroup threads;
    private final EventLoop loop;
    private final Executor executor;
    private final Listener listener;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    private LogKVServer(
            LogKV store,
            boolean ownsStore,
            ServerOptions options,
            UnaryOperator<Committer> decorator) {
        this.store = store;
        this.ownsStore = ownsStore;
        threads =
                new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory("logkv-server"), NioIoHandler.newFactory());
        loop = threads.next();
        try {
            Committer committer = decorator.apply(new StoreCommitter(store, options.durability()));
            executor =
                    new Executor(
                            store,
                            committer,
                            loop,
                            options.clock(),
                            options.limits(),
                            options.password());
            var bound = new CompletableFuture<InetSocketAddress>();
            Commands.declare(executor, new Node(store, options.durability(), bound::join));
            executor.start();
            listener = new Listener(loop, options.address(), executor);
            bound.complete(listener.address());
        } catch (RuntimeException | Error e) {
            stopThreads();
            throw e;
        }
    }

    /**
     * Opens or creates the store in a directory and serves it. Closing the server closes the store.
     *
     * @throws LogKVException for the reasons of {@link LogKV#open(Path)}
     * @see #start(LogKV, ServerOptions)
     */
    public static LogKVServer start(Path directory, ServerOptions options) {
        LogKV store = LogKV.open(directory, options.storeOptions().build());
        try {
            return new LogKVServer(store, true, options, UnaryOperator.identity());
        } catch (RuntimeException | Error e) {
            try (store) {
                throw e;
            }
        }
    }

    /**
     * Serves an open store. The caller closes the store after the server.
     *
     * @throws UncheckedIOException if the address cannot be bound
     * @throws IllegalStateException if a reserved bucket holds other data; nothing was changed
     * @throws LogKVException.UnsupportedFormat if a newer release wrote the Redis keys
     */
    public static LogKVServer start(LogKV store, ServerOptions options) {
        return start(store, options, UnaryOperator.identity());
    }

    /** Serves a store with a decorator around its committer. */
    static LogKVServer start(
            LogKV store, ServerOptions options, UnaryOperator<Committer> decorator) {
        return new LogKVServer(store, false, options, decorator);
    }

    /** Returns the address on which the server listens. */
    public InetSocketAddress address() {
        return listener.address();
    }

    /** Returns the store, for metrics, backups and direct use of ordinary buckets. */
    public LogKV store() {
        return store;
    }

    /** Runs one command on database 0, like {@link Session#execute(String...)}. */
    public Reply execute(String... command) {
        try (Session session = session()) {
            return session.execute(command);
        }
    }

    /** Runs one command on database 0, like {@link Session#execute(byte[]...)}. */
    public Reply execute(byte[]... command) {
        try (Session session = session()) {
            return session.execute(command);
        }
    }

    /** Opens a session, for commands that depend on earlier ones. The caller must close it. */
    public Session session() {
        return new Session(new InProcessTransport(loop, executor));
    }

    /** Waits until another thread has closed the server, and throws what that call threw. */
    public void awaitClose() {
        try {
            closed.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /**
     * Stops gracefully: accepts no more connections or requests, sends the replies to all commands
     * that have run, and fsyncs the store. Closing a closed server has no effect.
     */
    @Override
    public synchronized void close() {
        if (closed.isDone()) {
            return;
        }
        try {
            listener.stopAccepting();
            executor.stop().join();
            listener.closeConnections();
            stopThreads();
            if (ownsStore) {
                store.close();
            } else if (store.stats().readOnlyReason().isEmpty()) {
                store.sync();
            }
            closed.complete(true);
        } catch (RuntimeException | Error e) {
            closed.completeExceptionally(e);
            throw e;
        }
    }

    private void stopThreads() {
        threads.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
