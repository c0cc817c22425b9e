package dev.logkv.server;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Transport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The transport of a {@link Session}: passes one request at a time to the event loop. */
final class InProcessTransport implements Transport {
    private final ScheduledExecutorService loop;
    private final Function<Transport, Client> connector;

    // Confined to the event loop.
    private @Nullable Client client;
    private ByteArrayOutputStream output = new ByteArrayOutputStream();
    private @Nullable CompletableFuture<byte[]> pending;
    private boolean closed;

    InProcessTransport(ScheduledExecutorService loop, Function<Transport, Client> connector) {
        this.loop = loop;
        this.connector = connector;
    }

    /** Sends an encoded request and returns the encoded reply. Called by the host's thread. */
    synchronized byte[] exchange(byte[] request) {
        var reply = new CompletableFuture<byte[]>();
        try {
            loop.execute(() -> begin(request, reply));
            return reply.join();
        } catch (RejectedExecutionException | CompletionException e) {
            throw new IllegalStateException("the session or the server is closed", e);
        }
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
            client = connector.apply(this);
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
        // A session never has a second request to hold back.
    }

    @Override
    public void close() {
        flush();
        abort();
    }

    @Override
    public void abort() {
        closed = true;
        if (pending != null) {
            pending.completeExceptionally(new IOException("closed"));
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
