package dev.logkv.server.executor;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The connected clients, and the memory that their input and their unread output take. */
public final class Clients {
    private static final System.Logger LOG = System.getLogger(Clients.class.getName());

    /** What a client needs to log in, which must be possible however much the others hold. */
    private static final long HANDSHAKE_BYTES = 1 << 10;

    private final Limits limits;
    private final Statistics statistics;
    private final Consumer<Client> ender;
    private final Map<Long, Client> byId = new LinkedHashMap<>();
    private long countMax;
    private int bulkBytesMax;
    private long idleSecondsMax;
    private long inputBytes;
    private long outputBytes;

    /**
     * Creates the registry.
     *
     * @param ender stops a client's requests and releases what it holds
     */
    Clients(Limits limits, Statistics statistics, Consumer<Client> ender) {
        this.limits = limits;
        this.statistics = statistics;
        this.ender = ender;
        countMax = limits.clientsMax();
        bulkBytesMax = limits.bulkBytesMax();
    }

    /** Returns the clients that can still run requests, oldest first. */
    public List<Client> active() {
        return byId.values().stream().filter(client -> !client.ended).toList();
    }

    /** Returns the client with an id if it can still run requests, or null. */
    public @Nullable Client find(long id) {
        Client client = byId.get(id);
        return client == null || client.ended ? null : client;
    }

    /** Closes a connection at once, discarding its unread output. */
    public void kill(Client client) {
        remove(client);
        client.transport.abort();
    }

    public long countMax() {
        return countMax;
    }

    /** Sets the number of connections from which new ones are refused. */
    public void setCountMax(long count) {
        countMax = count;
    }

    public int bulkBytesMax() {
        return bulkBytesMax;
    }

    /** Sets the limit for one argument, which must not exceed that of the {@link Limits}. */
    public void setBulkBytesMax(int bytes) {
        bulkBytesMax = bytes;
        byId.values().forEach(client -> client.parser.setBulkBytesMax(bytes));
    }

    public long idleSecondsMax() {
        return idleSecondsMax;
    }

    /** Sets the time after which an idle connection is closed; 0 for never. */
    public void setIdleSecondsMax(long seconds) {
        idleSecondsMax = seconds;
    }

    /** Closes the idle connections, except for those that wait for a key or for messages. */
    void closeIdle(long now, PubSub pubSub) {
        if (idleSecondsMax > 0) {
            byId.values().stream()
                    .filter(client -> now - client.activeMillis > idleSecondsMax * 1000)
                    .filter(
                            client ->
                                    !client.lane.binds(client)
                                            && !client.isWaiting()
                                            && !pubSub.isSubscribed(client)
                                            && !client.transport.isInProcess())
                    .toList()
                    .forEach(this::kill);
        }
    }

    boolean isFull() {
        return byId.size() >= countMax;
    }

    List<Client> all() {
        return List.copyOf(byId.values());
    }

    void add(Client client) {
        byId.put(client.id(), client);
        statistics.add(Statistics.Counter.TOTAL_CONNECTIONS_RECEIVED, 1);
        statistics.add(Statistics.Gauge.CONNECTED_CLIENTS, 1);
    }

    void remove(Client client) {
        ender.accept(client);
        client.closing = true;
        if (byId.remove(client.id()) != null) {
            statistics.add(Statistics.Gauge.CONNECTED_CLIENTS, -1);
        }
        outputBytes -= client.unreadBytes;
        client.unreadBytes = 0;
    }

    /** Updates the memory that a client's input takes. */
    void countInput(Client client) {
        long retained = client.ended ? 0 : client.retainedBytes();
        inputBytes += retained - client.inputBytes;
        client.inputBytes = retained;
    }

    /**
     * Counts a client's input, and enforces the limits.
     *
     * @param disconnector ends a client, and closes its connection after an error reply
     */
    void limitInput(Client client, BiConsumer<Client, String> disconnector) {
        countInput(client);
        while (client.inputBytes > limits.commandBytesMax()
                || inputBytes > limits.totalBytesMax()) {
            Client victim =
                    client.inputBytes > limits.commandBytesMax()
                            ? client
                            : largest(other -> other.inputBytes);
            statistics.add(Statistics.Counter.EVICTED_CLIENTS, 1);
            disconnector.accept(
                    victim,
                    String.format(
                            Locale.ROOT,
                            "OOM this connection holds %,d bytes of requests, queued commands and subscriptions; the limits are %,d per client and %,d in total",
                            victim.inputBytes,
                            limits.commandBytesMax(),
                            limits.totalBytesMax()));
        }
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
        statistics.add(Statistics.Counter.TOTAL_NET_OUTPUT_BYTES, bytes);
    }

    Limits limits() {
        return limits;
    }

    void killForOutput(Client client) {
        if (!byId.containsKey(client.id())) {
            return;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                String.format(
                        Locale.ROOT,
                        "closing the connection from %s: it cannot keep up with its output, of which %,d bytes are unread; the limits are %,d per client and %,d in total",
                        client.transport.remoteAddress(),
                        client.unreadBytes,
                        limits.clientOutputBytesMax(),
                        limits.totalBytesMax()));
        statistics.add(Statistics.Counter.EVICTED_CLIENTS, 1);
        kill(client);
    }

    /**
     * Unauthenticated clients come first, so that they cannot displace others, unless they are only
     * logging in.
     */
    private Client largest(ToLongFunction<Client> bytes) {
        return byId.values().stream()
                .filter(client -> bytes.applyAsLong(client) > 0)
                .max(
                        Comparator.comparing(
                                        (Client client) ->
                                                !client.isAuthenticated()
                                                        && bytes.applyAsLong(client)
                                                                > HANDSHAKE_BYTES)
                                .thenComparing(client -> !client.isNoEvict())
                                .thenComparingLong(bytes))
                .orElseThrow();
    }
}
