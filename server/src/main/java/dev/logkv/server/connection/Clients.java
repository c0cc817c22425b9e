package dev.logkv.server.connection;

import dev.logkv.server.acl.User;
import dev.logkv.server.measure.Latencies;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.measure.Statistics.Gauge;
import dev.logkv.server.measure.WallClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the connected clients, and limits the memory of their input and unread output. Near a
 * limit, the {@link InputQueue} and {@link OutputQueue} delay clients. Beyond a limit, clients are
 * disconnected.
 */
public final class Clients {
    /** The default idle time before a TCP keepalive probe, as in Redis. */
    public static final int KEEP_ALIVE_SECONDS_DEFAULT = 300;

    /** The longest TCP keepalive idle time that Linux accepts. */
    public static final int KEEP_ALIVE_SECONDS_MAX = 32_767;

    /**
     * A single request of up to this size, with a reply of up to this size, never waits for memory.
     */
    static final long SMALL_BYTES = 16 << 10;

    private static final System.Logger LOG = System.getLogger(Clients.class.getName());

    /**
     * The memory that a client needs to log in. Up to this size, an unauthenticated client is not
     * preferred for eviction, so that logins work under memory pressure.
     */
    private static final long HANDSHAKE_BYTES = 1 << 10;

    private final Limits limits;
    private final Statistics statistics;
    private final WallClock clock;
    private final Executor loop;
    private final InputQueue inputQueue;
    private final OutputQueue outputQueue;
    private final List<Consumer<Client>> resetListeners = new ArrayList<>();
    private final Map<Long, Client> byId = new LinkedHashMap<>();

    /** The clients for which a thread is currently producing a {@link LargeReply}. */
    private final Set<Client> receiving = new LinkedHashSet<>();

    private final ExecutorService replyThreads =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().name("logkv-reply-", 1).daemon().factory());

    /**
     * Starts all but the first of those threads. They keep the cores busy, so each further start
     * would hold up the event loop for milliseconds.
     */
    private final ExecutorService replyStarter =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.MINUTES,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().name("logkv-reply-starter").daemon().factory());

    private final WorkQueue workQueue;

    private volatile long countMax;
    private volatile int keepAliveSeconds = KEEP_ALIVE_SECONDS_DEFAULT;
    private int bulkBytesMax;
    private long idleSecondsMax;
    private long inputBytes;
    private long lastId;
    private long sampledNanos;
    private boolean refusesNew;

    public Clients(Limits limits, Statistics statistics, WallClock clock, Executor loop) {
        this.loop = loop;
        this.limits = limits;
        this.statistics = statistics;
        this.clock = clock;
        inputQueue = new InputQueue(limits);
        workQueue =
                new WorkQueue(
                        Math.max(2, Runtime.getRuntime().availableProcessors()),
                        limits.commandBytesMax());
        outputQueue = new OutputQueue(this, limits);
        countMax = limits.clientsMax();
        bulkBytesMax = limits.bulkBytesMax();
    }

    /**
     * Registers a connection. If it cannot be served, it gets an error and is closed.
     *
     * @param user null if the client has yet to authenticate
     */
    public Client connect(Transport transport, @Nullable User user, Intake intake) {
        var _ = clock.read(System.nanoTime());
        var client = new Client(++lastId, transport, new ClientSession(user), this, intake);
        if (refusesNew || (byId.size() >= countMax && !transport.isInProcess())) {
            byte[] error =
                    Outbox.encodeError(
                            refusesNew
                                    ? "ERR the server is stopping"
                                    : "ERR max number of clients reached");
            statistics.add(Counter.REJECTED_CONNECTIONS, 1);
            client.end();
            transport.write(error, 0, error.length);
            client.output().close();
        } else {
            byId.put(client.id(), client);
            statistics.add(Counter.TOTAL_CONNECTIONS_RECEIVED, 1);
            statistics.add(Gauge.CONNECTED_CLIENTS, 1);
        }
        return client;
    }

    /** Refuses all further connections, because the server is stopping. */
    public void refuseNew() {
        refusesNew = true;
    }

    /**
     * Adds an action that releases what the node holds for a session; see {@link #resetSession}.
     */
    public void onReset(Consumer<Client> listener) {
        resetListeners.add(listener);
    }

    /** Releases a client's transaction, watched keys, subscriptions and tracking. */
    public void resetSession(Client client) {
        client.session().endTransaction();
        client.session().setReadOnly(false);
        client.session().setSentinelClient(false);
        resetListeners.forEach(listener -> listener.accept(client));
    }

    public List<Client> all() {
        return List.copyOf(byId.values());
    }

    /** Returns the clients that can still run requests, oldest first. */
    public List<Client> active() {
        return byId.values().stream().filter(client -> !client.hasEnded()).toList();
    }

    /** Returns the client with an id if it can still run requests, or null. */
    public @Nullable Client find(long id) {
        Client client = byId.get(id);
        return client == null || client.hasEnded() ? null : client;
    }

    /** Closes a connection at once, discarding its unread output. */
    public void kill(Client client) {
        Branch branch = client.branch();
        Client connection = branch == null ? client : branch.fanout().client();
        remove(connection);
        connection.transport().abort();
    }

    /**
     * Closes all connections. Clients without unread output first get the error; other clients do
     * not, because they may be in the middle of a reply.
     */
    public void dismissAll(String error) {
        byte[] bytes = Outbox.encodeError(error);
        for (Client client : all()) {
            if (client.output().unreadBytes() == 0 && !client.output().isClosing()) {
                send(client, bytes);
                kill(client);
            }
        }
        killAll();
    }

    /**
     * Closes all connections, and resets the counters of their input, which an {@code
     * OutOfMemoryError} may have left wrong.
     */
    public void killAll() {
        all().forEach(this::kill);
        inputQueue.reset();
        inputBytes = 0;
    }

    /** Returns the limit for connections. Any thread may call this. */
    public long countMax() {
        return countMax;
    }

    /** Sets the connection limit, which applies only to new connections. */
    public void setCountMax(long count) {
        countMax = count;
    }

    /** Returns the TCP keepalive idle time for new connections; 0 if disabled. Thread-safe. */
    public int keepAliveSeconds() {
        return keepAliveSeconds;
    }

    public void setKeepAliveSeconds(int seconds) {
        keepAliveSeconds = seconds;
    }

    /** Returns the memory that all clients' input and unread output take. */
    public long bufferedBytes() {
        return inputBytes + outputQueue.unreadBytes();
    }

    public OutputQueue outputQueue() {
        return outputQueue;
    }

    public int bulkBytesMax() {
        return bulkBytesMax;
    }

    /** Sets the limit for one argument, which must not exceed that of the {@link Limits}. */
    public void setBulkBytesMax(int bytes) {
        bulkBytesMax = bytes;
        byId.values().forEach(client -> client.input().setBulkBytesMax(bytes));
    }

    public long idleSecondsMax() {
        return idleSecondsMax;
    }

    /** Sets the time after which an idle connection is closed; 0 for never. */
    public void setIdleSecondsMax(long seconds) {
        idleSecondsMax = seconds;
    }

    public boolean hasLargeReplies() {
        return !receiving.isEmpty();
    }

    /** Returns whether a large reply {@linkplain DeferredRead#blocksWrites blocks writes}. */
    public boolean largeRepliesBlockWrites() {
        return receiving.stream()
                .flatMap(client -> client.output().largeReplies().stream().limit(1))
                .anyMatch(LargeReply::blocksWrites);
    }

    /** Ends the large replies and waits for their threads. The event loop must have ended. */
    public void close() {
        receiving.forEach(client -> client.output().discard());
        replyStarter.close();
        replyThreads.close();
    }

    /**
     * Advances the timeouts of clients that send or read too slowly, and so retain memory or
     * snapshots. Called ten times per second. The queues count these calls instead of elapsed time,
     * so that a slow command on the event loop does not make clients time out.
     */
    public void tick() {
        inputQueue.tick();
        outputQueue.tick();
        long now = receiving.isEmpty() ? 0 : clock.read(System.nanoTime());
        for (Client client : List.copyOf(receiving)) {
            if (client.output().largeReplies().element().isStalled(client.output(), now)) {
                evict(client, "it reads less than 1 MiB a minute of a large reply");
            }
        }
    }

    /** Records how long each request has been held up, if latencies are measured. */
    public void sampleWaits() {
        Latencies latencies = statistics.latencies();
        if (latencies != null) {
            long elapsedNanos = nanos() - sampledNanos;
            sampledNanos += elapsedNanos;
            byId.values().forEach(client -> client.sampleWait(latencies.delays(), elapsedNanos));
        }
    }

    /** Returns whether {@link #tick} has a timeout to count for any client. */
    public boolean needsTicks() {
        return !inputQueue.isEmpty() || outputQueue.unreadBytes() > 0;
    }

    /**
     * Closes the connections that have exceeded the idle timeout. Subscribers, monitors, in-process
     * clients, and clients whose request or large reply is queued, running or waiting are exempt.
     */
    public void closeIdle() {
        if (idleSecondsMax > 0) {
            long now = clock.read(System.nanoTime());
            byId.values().stream()
                    .filter(client -> now - client.activeMillis() > idleSecondsMax * 1000)
                    .filter(client ->
                            !client.hasOwner()
                                    && !client.isWaiting()
                                    && !receiving.contains(client)
                                    && !inputQueue.contains(client)
                                    && !client.session().isSubscribed()
                                    && !client.session().isMonitoring()
                                    && !client.transport().isInProcess())
                    .toList()
                    .forEach(this::kill);
        }
    }

    /** Counts a client's input, and disconnects clients while a limit is exceeded. */
    public void limitInput(Client client) {
        countInput(client);
        ClientInput input = client.input();
        while (input.countedBytes() > limits.inputBytesMax()
                || inputBytes > limits.totalBytesMax()) {
            Client victim =
                    input.countedBytes() > limits.inputBytesMax()
                            ? client
                            : largest(other -> other.input().countedBytes(), inputQueue::isStalled);
            statistics.add(Counter.EVICTED_CLIENTS, 1);
            victim.disconnect(
                    String.format(
                            Locale.ROOT,
                            "OOM this connection holds %,d bytes of requests, queued commands and subscriptions; the limits are %,d per client and %,d in total",
                            victim.input().countedBytes(),
                            limits.inputBytesMax(),
                            limits.totalBytesMax()));
        }
    }

    /**
     * Sends output at once, bypassing the {@link Outbox}. Must not be called during a round (a
     * batch of commands that commit together).
     */
    public void send(Client client, byte[] bytes) {
        write(client, bytes, 0, bytes.length);
        if (!client.output().isClosing()) {
            client.output().flush();
        }
    }

    /** Updates the memory that a client's input takes. */
    void countInput(Client client) {
        if (client.branch() == null) {
            inputBytes += client.input().count(client.hasEnded() ? 0 : client.retainedBytes());
            inputQueue.update(client);
        }
    }

    boolean holdsInputBack(Client client) {
        return inputQueue.holdsBack(client);
    }

    boolean mayRead(Client client) {
        return inputQueue.admits(client, inputBytes);
    }

    void countWaiting(ClientState.Reason reason, int difference) {
        statistics.add(reason.blocks() ? Gauge.BLOCKED_CLIENTS : Gauge.PARKED_CLIENTS, difference);
    }

    void received(long bytes) {
        statistics.add(Counter.TOTAL_NET_INPUT_BYTES, bytes);
    }

    /** Queues output for a client. Clients that leave too much unread are disconnected. */
    void write(Client client, byte[] bytes, int from, int count) {
        if (client.branch() != null) {
            // This internal client runs one shard's part of a pipeline. Do not count its output
            // here: the output is counted when it reaches the real connection.
            client.transport().write(bytes, from, count);
            return;
        }
        if (!client.output().isClosing() && makeRoom(client, count)) {
            client.output().write(bytes, from, count);
        }
    }

    /** Queues a large reply like any other output. */
    void write(Client client, LargeReply reply) {
        Branch branch = client.branch();
        // A client's large replies are sent one after the other, so count the buffer memory only if
        // no earlier large reply is in progress.
        long bytes = reply.bytes() - (receiving.contains(client) ? LargeReply.BUFFER_BYTES : 0);
        if (branch != null) {
            branch.fanout().receive(branch, reply);
        } else if (!client.output().isClosing() && makeRoom(client, bytes)) {
            client.output().hold(bytes);
            client.output().largeReplies().add(reply);
            startLargeReply(client);
        } else {
            reply.cancel();
        }
    }

    WorkQueue workQueue() {
        return workQueue;
    }

    /** Charges a large reply's additional working memory to the client's output. */
    void holdOutput(Client client, long bytes) {
        if (makeRoom(client, bytes)) {
            client.output().hold(bytes);
        }
    }

    void endLargeReply(Client client, long heldBytes) {
        receiving.remove(client);
        boolean isLast = client.output().largeReplies().size() == 1;
        client.output().endLargeReply(heldBytes - (isLast ? 0 : LargeReply.BUFFER_BYTES));
        startLargeReply(client);
        client.wake();
    }

    private void startLargeReply(Client client) {
        LargeReply reply = client.output().largeReplies().peek();
        if (reply != null && receiving.add(client)) {
            try {
                Runnable producer = reply.start(client, this, loop, clock.source());
                Executor starter = receiving.size() == 1 ? Runnable::run : replyStarter;
                starter.execute(() -> startProducer(client, reply, producer));
            } catch (RejectedExecutionException | OutOfMemoryError e) {
                reply.closeParts();
                refuseLargeReply(client, e);
            }
        }
    }

    private void startProducer(Client client, LargeReply reply, Runnable producer) {
        try {
            replyThreads.execute(producer);
        } catch (OutOfMemoryError e) {
            reply.closeParts();
            try {
                loop.execute(() -> {
                    if (receiving.contains(client)) {
                        refuseLargeReply(client, e);
                    }
                });
            } catch (RejectedExecutionException _) {
                // The server has stopped, and closes the connection.
            }
        }
    }

    /**
     * Sends an error for a large reply whose thread cannot start. Then closes the connection,
     * because later replies are already queued behind the large reply.
     */
    private void refuseLargeReply(Client client, Throwable cause) {
        String problem =
                "the server cannot start a thread for a large reply: " + cause.getMessage();
        LOG.log(System.Logger.Level.WARNING, problem);
        byte[] error = Outbox.encodeError("OOM " + problem);
        remove(client);
        client.transport().write(error, 0, error.length);
        client.transport().close();
    }

    /**
     * Makes room for more output, closing slow readers if a limit would be exceeded. Returns false
     * if the given client itself is closed.
     */
    private boolean makeRoom(Client client, long count) {
        ClientOutput output = client.output();
        while (output.unreadBytes() + count > limits.clientOutputBytesMax()) {
            if (!client.transport().catchUp()) {
                killForOutput(client);
                break;
            }
        }
        while (isOpen(client)
                && outputQueue.unreadBytes() > Math.max(0, limits.totalBytesMax() - count)) {
            Client slowest = largest(other -> other.output().unreadBytes(), _ -> false);
            if (!slowest.transport().catchUp()) {
                killForOutput(slowest);
            }
        }
        return isOpen(client);
    }

    /**
     * Returns whether a client still accepts output. A closing connection does so until its large
     * replies are complete.
     */
    private static boolean isOpen(Client client) {
        return !client.output().isClosing() || !client.output().largeReplies().isEmpty();
    }

    void sent(Client client, long bytes) {
        client.output().sent(bytes);
        statistics.add(Counter.TOTAL_NET_OUTPUT_BYTES, bytes);
        outputQueue.resume();
    }

    void remove(Client client) {
        client.end();
        discardOutput(client);
        if (byId.remove(client.id()) != null) {
            statistics.add(Gauge.CONNECTED_CLIENTS, -1);
        }
    }

    void discardOutput(Client client) {
        receiving.remove(client);
        client.output().discard();
    }

    /** Returns the last clock reading, in epoch milliseconds. */
    long millis() {
        return clock.lastMillis();
    }

    /** See {@link Statistics#nanos}. */
    long nanos() {
        return statistics.nanos();
    }

    public Limits limits() {
        return limits;
    }

    /** Closes a connection that cannot keep up with its output, and logs that. */
    public void killForOutput(Client client) {
        evict(
                client,
                String.format(
                        Locale.ROOT,
                        "it cannot keep up with its output, of which %,d bytes are unread; the limits are %,d per client and %,d in total",
                        client.output().unreadBytes(),
                        limits.clientOutputBytesMax(),
                        limits.totalBytesMax()));
    }

    void evict(Client client, String reason) {
        if (byId.containsKey(client.id())) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "closing the connection from "
                            + client.transport().remoteAddress()
                            + ": "
                            + reason);
            statistics.add(Counter.EVICTED_CLIENTS, 1);
            kill(client);
        }
    }

    /**
     * Returns the client to evict: the largest by the given measure, after three preferences.
     * First, unauthenticated clients that hold more than a login needs are chosen, so that they
     * cannot displace other clients. Second, {@code CLIENT NO-EVICT} clients are spared. Third,
     * stalled clients are chosen before active clients.
     */
    private Client largest(ToLongFunction<Client> bytes, Predicate<Client> isStalled) {
        return byId.values().stream()
                .filter(client -> bytes.applyAsLong(client) > 0)
                .max(
                        Comparator.comparing((Client client) ->
                                        !client.session().isAuthenticated()
                                                && bytes.applyAsLong(client) > HANDSHAKE_BYTES)
                                .thenComparing(client -> !client.session().isNoEvict())
                                .thenComparing(isStalled::test)
                                .thenComparingLong(bytes))
                .orElseThrow();
    }
}
