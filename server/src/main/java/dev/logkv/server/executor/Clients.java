package dev.logkv.server.executor;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The connected clients, and the memory that their input and their unread output take. */
public final class Clients {
    private static final System.Logger LOG = System.getLogger(Clients.class.getName());

    private final Limits limits;
    private final Consumer<Client> ender;
    private final Map<Long, Client> byId = new LinkedHashMap<>();
    private long inputBytes;
    private long outputBytes;

    /**
     * Creates the registry.
     *
     * @param ender stops a client's requests and releases what it holds
     */
    Clients(Limits limits, Consumer<Client> ender) {
        this.limits = limits;
        this.ender = ender;
    }

    /** Returns the clients that can still run requests, oldest first. */
    public List<Client> active() {
        return byId.values().stream().filter(client -> !client.ended).toList();
    }

    /** Closes a connection at once, discarding its unread output. */
    public void kill(Client client) {
        remove(client);
        client.transport.abort();
    }

    int count() {
        return byId.size();
    }

    List<Client> all() {
        return List.copyOf(byId.values());
    }

    void add(Client client) {
        byId.put(client.id(), client);
    }

    void remove(Client client) {
        ender.accept(client);
        client.closing = true;
        byId.remove(client.id());
        outputBytes -= client.unreadBytes;
        client.unreadBytes = 0;
    }

    /** Updates the input of a client, and returns a client that must go for it, or null. */
    @Nullable Client countInput(Client client) {
        long retained = client.ended ? 0 : client.retainedBytes();
        inputBytes += retained - client.inputBytes;
        client.inputBytes = retained;
        if (retained > limits.commandBytesMax()) {
            return client;
        }
        return inputBytes > limits.totalBytesMax() ? largest(other -> other.inputBytes) : null;
    }

    /** Queues output for a client. Clients that leave too much unread are disconnected. */
    void write(Client client, byte[] bytes, int from, int count) {
        if (client.unreadBytes + count > limits.clientOutputBytesMax()) {
            killForOutput(client);
        }
        while (!client.closing && outputBytes > 0 && outputBytes + count > limits.totalBytesMax()) {
            killForOutput(largest(other -> other.unreadBytes));
        }
        if (!client.closing) {
            client.unreadBytes += count;
            outputBytes += count;
            client.transport.write(bytes, from, count);
        }
    }

    void sent(Client client, long bytes) {
        long counted = Math.min(bytes, client.unreadBytes); // a removed client counts nothing
        client.unreadBytes -= counted;
        outputBytes -= counted;
    }

    private void killForOutput(Client client) {
        LOG.log(
                System.Logger.Level.WARNING,
                String.format(
                        Locale.ROOT,
                        "closing the connection from %s: it has left %,d bytes of output unread; the limits are %,d per client and %,d in total",
                        client.transport.remoteAddress(),
                        client.unreadBytes,
                        limits.clientOutputBytesMax(),
                        limits.totalBytesMax()));
        kill(client);
    }

    /** Unauthenticated clients come first, so that they cannot displace others. */
    private Client largest(ToLongFunction<Client> bytes) {
        return byId.values().stream()
                .filter(client -> bytes.applyAsLong(client) > 0)
                .max(
                        Comparator.comparing((Client client) -> !client.isAuthenticated())
                                .thenComparingLong(bytes))
                .orElseThrow();
    }
}
