package dev.logkv.server;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Transport;
import dev.logkv.server.net.SupervisedLoop;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The transport of a {@link Session}: passes one request at a time to the event loop. */
final class InProcessTransport implements Transport {
    /**
     * The placeholder reply that signals a closed session. It is used instead of an exception,
     * because failing a future allocates, and the heap may be full.
     */
    private static final byte[] NO_REPLY = {};

    private final SupervisedLoop loop;
    private final Function<Transport, Client> connector;

    // Confined to the event loop.
    private @Nullable Client client;
    private ByteArrayOutputStream output = new ByteArrayOutputStream();
    private @Nullable CompletableFuture<byte[]> pending;
    private boolean closed;

    /** The out-of-memory error that closed the session, or null if there was none. */
    private volatile @Nullable OutOfMemoryError shortage;

    InProcessTransport(SupervisedLoop loop, Function<Transport, Client> connector) {
        this.loop = loop;
        this.connector = connector;
    }

    /**
     * Sends an encoded request and returns the encoded reply. Called on an application thread, not
     * on the event loop.
     */
    synchronized byte[] exchange(byte[] request) {
        var reply = new CompletableFuture<byte[]>();
        try {
            loop.execute(() -> begin(request, reply));
        } catch (RejectedExecutionException _) {
            reply.complete(NO_REPLY);
        }
        byte[] bytes = reply.join();
        if (bytes.length > 0) {
            return bytes;
        }
        throw shortage == null
                ? new IllegalStateException("the session or the server is closed")
                : new IllegalStateException(
                        "the session was closed because the server ran out of memory; a write may or may not have been stored",
                        shortage);
    }

    /** Closes the connection. Called by any thread. */
    void disconnect() {
        try {
            loop.execute(this::abort);
        } catch (RejectedExecutionException _) {
            // The server has stopped, which has closed all sessions.
        }
    }

    private void begin(byte[] request, CompletableFuture<byte[]> reply) {
        pending = reply;
        if (client == null && !closed) {
            try {
                client = connector.apply(this);
            } catch (OutOfMemoryError e) {
                shortage = e;
                abort();
                throw e;
            }
        }
        if (client == null || closed) {
            abort();
        } else {
            client.received(request);
        }
    }

    @Override
    public void write(byte[] bytes, int from, int count) {
        output.write(bytes, from, count);
    }

    @Override
    public void flush() {
        if (client != null && pending != null && output.size() > 0) {
            byte[] reply = output.toByteArray();
            output = new ByteArrayOutputStream();
            client.sent(reply.length);
            pending.complete(reply);
            pending = null;
        }
    }

    @Override
    public void setReading(boolean reading) {
        // There is no input to pause, because a session sends only one request at a time.
    }

    @Override
    public void close() {
        flush();
        abort();
    }

    @Override
    public void abort() {
        if (!closed && shortage == null) {
            shortage = loop.repairing();
        }
        closed = true;
        if (pending != null) {
            pending.complete(NO_REPLY);
            pending = null;
        }
        if (client != null) {
            client.closed();
        }
    }

    @Override
    public String remoteAddress() {
        return "in-process:0";
    }

    @Override
    public String localAddress() {
        return remoteAddress();
    }

    @Override
    public boolean isInProcess() {
        return true;
    }
}
