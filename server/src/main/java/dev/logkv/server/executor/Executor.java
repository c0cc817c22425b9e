package dev.logkv.server.executor;

import dev.logkv.LogKV;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.executor.Statistics.Counter;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.ProtocolException;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.storage.Committer;
import dev.logkv.server.storage.Effects;
import dev.logkv.server.storage.Overlay;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs all requests that have arrived as one <i>round</i>, commits the round's writes as one batch,
 * and only then sends its replies. One round is in progress at a time, so commands are serial, and
 * concurrent clients share a commit and its fsync. All methods must be called on the event loop.
 */
public final class Executor {

    // A round ends after the command that reaches one of these bounds, or its time limit.
    private static final int ROUND_COMMANDS_MAX = 1024;
    private static final long ROUND_BYTES_MAX = 1 << 20;

    /** The time bound applies only after this many commands, so that slow ones share a commit. */
    private static final int ROUND_COMMANDS_MIN = 8;

    /** A client with more requests yields to the others after this many. */
    private static final int TURN_COMMANDS_MAX = 64;

    /** Input is not read while a client that can run has this much of it queued. */
    private static final long QUEUED_INPUT_BYTES_MAX = 128 << 10;

    private final ScheduledExecutorService loop;
    private final Committer committer;
    private final Limits limits;
    private final @Nullable Password password;
    private final WallClock clock;
    private final long roundBytesMax;
    private final Keyspace keyspace;
    private final CommandTable commands = new CommandTable();
    private final Failures failures = new Failures();
    private final Watches watches = new Watches();
    private final Statistics statistics = new Statistics();
    private final SlowLog slowLog;
    private final CommandTimer timer;
    private final Clients clients;
    private final Outbox outbox;
    private final PubSub pubSub;
    private final BlockedClients blocked;
    private final Tracking tracking;
    private final Pause pause = new Pause(this);
    private final KeyEvents keyEvents;
    private final Dispatcher dispatcher;
    private final ExpirySweep sweep;

    private final ArrayDeque<Client> ready = new ArrayDeque<>();
    private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();
    private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();
    private long lastClientId;

    /** Whether a round is scheduled, running or being committed. */
    private boolean busy;

    private boolean stopping;
    private boolean sweepDue;
    private boolean lastRoundSwept;
    private boolean roundHasEffects;
    private int roundCommands;
    private long roundStartNanos;

    /**
     * Opens the keyspace of a store. The caller then fills the {@linkplain #commands command table}
     * and calls {@link #start}. These steps may run on any one thread.
     *
     * @param password null if clients need none
     * @throws IllegalStateException if the store's reserved buckets hold other data
     */
    public Executor(
            LogKV store,
            Committer committer,
            ScheduledExecutorService loop,
            InstantSource time,
            Limits limits,
            @Nullable Password password) {
        this.loop = loop;
        this.committer = committer;
        this.limits = limits;
        this.password = password;
        this.clock = new WallClock(time);
        // A command may start in an almost full round, and the two must fit into one commit.
        this.roundBytesMax =
                Math.min(
                        ROUND_BYTES_MAX,
                        Math.min(committer.bytesMax(), limits.commandBytesMax()) / 4);
        var overlay =
                new Overlay(
                        store,
                        Math.min(limits.commandBytesMax(), committer.bytesMax() - roundBytesMax));
        this.keyspace = new Keyspace(overlay, new SplittableRandom());
        this.slowLog = new SlowLog(limits.commandBytesMax());
        this.timer = new CommandTimer(statistics, slowLog);
        this.clients = new Clients(limits, statistics, this::end);
        this.outbox = new Outbox(clients, statistics, limits.commandBytesMax());
        this.pubSub = new PubSub(outbox);
        this.blocked = new BlockedClients(this, outbox);
        this.tracking = new Tracking(clients, pubSub, outbox, limits.commandBytesMax());
        this.keyEvents = new KeyEvents(this, failures);
        this.dispatcher = new Dispatcher(this, committer, outbox, failures, timer, keyEvents);
        this.sweep = new ExpirySweep(keyspace, roundBytesMax);
    }

    /** Commits the layout marker of a new keyspace, and starts the expiry sweep. */
    public void start() {
        statistics.start(commands);
        try {
            committer.commit(keyspace.overlay().drain()).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        var _ =
                loop.scheduleWithFixedDelay(
                        () -> {
                            sweepDue = true;
                            scheduleRound();
                        },
                        ExpirySweep.INTERVAL_MILLIS,
                        ExpirySweep.INTERVAL_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    /** Registers a connection. If it cannot be served, it gets an error and is closed. */
    public Client connect(Transport transport) {
        var client =
                new Client(
                        ++lastClientId,
                        clock.read(System.nanoTime()),
                        this,
                        transport,
                        new RequestParser(clients.bulkBytesMax()),
                        password == null || transport.isInProcess());
        if (stopping || (clients.isFull() && !transport.isInProcess())) {
            byte[] error =
                    Outbox.encodeError(
                            stopping
                                    ? "ERR the server is stopping"
                                    : "ERR max number of clients reached");
            statistics.add(Counter.REJECTED_CONNECTIONS, 1);
            client.ended = true;
            client.closing = true;
            transport.write(error, 0, error.length);
            transport.close();
        } else {
            clients.add(client);
        }
        return client;
    }

    /**
     * Runs no further requests. The result completes when the last round has been committed and its
     * replies have been passed to the transports. Any thread may call this.
     */
    public CompletableFuture<@Nullable Void> stop() {
        loop.execute(
                () -> {
                    stopping = true;
                    scheduleRound();
                });
        return stopped;
    }

    public CommandTable commands() {
        return commands;
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    public Dispatcher dispatcher() {
        return dispatcher;
    }

    public Clients clients() {
        return clients;
    }

    public Watches watches() {
        return watches;
    }

    public PubSub pubSub() {
        return pubSub;
    }

    public BlockedClients blocked() {
        return blocked;
    }

    public Tracking tracking() {
        return tracking;
    }

    public Pause pause() {
        return pause;
    }

    /** Returns the counters and gauges. Any thread may call this, and read them. */
    public Statistics statistics() {
        return statistics;
    }

    public SlowLog slowLog() {
        return slowLog;
    }

    public Limits limits() {
        return limits;
    }

    public @Nullable Password password() {
        return password;
    }

    /** Releases a client's transaction, watched keys, subscriptions and tracking. */
    public void resetSession(Client client) {
        client.setTransaction(null);
        watches.unwatch(client);
        pubSub.unsubscribeAll(client);
        tracking.set(client, null);
    }

    /** Runs a job between two commands, before any further request. It may use the outbox. */
    void submit(Runnable job) {
        jobs.add(job);
        scheduleRound();
    }

    ScheduledFuture<?> schedule(Runnable task, long delayMillis) {
        return loop.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    void received(Client client, byte[] input) {
        statistics.add(Counter.TOTAL_NET_INPUT_BYTES, input.length);
        if (!client.ended) {
            client.parser.append(input);
            clients.limitInput(client, this::disconnect);
            wake(client);
        }
    }

    void sent(Client client, long bytes) {
        boolean hadBacklog = client.hasBacklog();
        clients.sent(client, bytes);
        client.activeMillis = keyspace.now();
        if (hadBacklog) {
            wake(client);
        }
    }

    void closed(Client client) {
        clients.remove(client);
    }

    /** Lets a client run its next request, if it has one and may run. */
    void wake(Client client) {
        if (client.inputEnded && blocked.remove(client)) {
            // The peer has probably gone, and an element that was popped for it would be lost.
            disconnect(client, null);
        }
        boolean canRun = !client.ended && !client.isWaiting() && !client.hasBacklog();
        if (canRun && !client.ready) {
            client.ready = true;
            ready.add(client);
            scheduleRound();
        }
        // A client that cannot run is still read, up to its limit, to notice when it disconnects.
        boolean reading = !canRun || client.parser.queuedBytes() < QUEUED_INPUT_BYTES_MAX;
        if (reading != client.reading) {
            client.reading = reading;
            client.transport.setReading(reading);
        }
    }

    void scheduleRound() {
        if (!busy) {
            busy = true;
            loop.execute(this::runRound);
        }
    }

    private void runRound() {
        roundCommands = 0;
        roundStartNanos = timer.restart();
        lastRoundSwept = sweepDue && !lastRoundSwept && !stopping;
        try {
            keyspace.beginRound(clock.read(roundStartNanos));
            dispatcher.beginRound();
            if (lastRoundSwept) {
                clients.closeIdle(keyspace.now(), pubSub);
                sweepDue = !pause.isActive() && sweep.run(dispatcher);
            } else {
                runRequests();
            }
        } catch (RuntimeException | Error e) {
            failures.ofCommand(e);
        }
        CompletableFuture<@Nullable Void> commit;
        try {
            Effects effects = keyspace.overlay().drain();
            roundHasEffects = !effects.buckets().isEmpty();
            commit = committer.commit(effects);
        } catch (RuntimeException | Error e) {
            commit = CompletableFuture.<@Nullable Void>failedFuture(e);
        }
        var _ =
                commit.isDone()
                        ? commit.whenComplete((_, failure) -> endRound(failure))
                        : commit.whenCompleteAsync((_, failure) -> endRound(failure), loop);
    }

    private void runRequests() {
        runPendingWork();
        while (!stopping && !ready.isEmpty() && hasRoom()) {
            runTurn(ready.remove());
        }
    }

    /** Runs what must precede any further request. */
    private void runPendingWork() {
        while (!jobs.isEmpty()) {
            jobs.remove().run();
        }
        // After a stop, an element that is popped might not reach its client any more.
        while (blocked.mayResume() && hasRoom() && !stopping) {
            BlockedClients.Resumption next = blocked.next(keyEvents::typeOf);
            if (next != null) {
                resume(next);
            }
        }
    }

    private void resume(BlockedClients.Resumption next) {
        try {
            roundCommands++;
            dispatcher.resume(next);
            wake(next.client());
        } catch (RuntimeException | Error e) {
            disconnect(next.client(), failures.ofCommand(e).reply());
        }
    }

    private void runTurn(Client client) {
        client.activeMillis = keyspace.now();
        boolean mayHaveMore = true;
        try {
            for (int i = 0; i < TURN_COMMANDS_MAX && mayHaveMore && hasRoom(); i++) {
                mayHaveMore = !client.ended && !client.isWaiting() && runNext(client);
                clients.limitInput(client, this::disconnect);
                runPendingWork();
            }
        } finally {
            client.ready = false;
            if (mayHaveMore || !client.reading || (client.inputEnded && client.isWaiting())) {
                wake(client);
            }
        }
    }

    /** Runs a client's next request. Returns false if it has none. */
    private boolean runNext(Client client) {
        try {
            byte[][] request = client.nextRequest();
            if (request == null) {
                if (client.inputEnded) {
                    disconnect(client, null);
                }
                return false;
            }
            roundCommands++;
            dispatcher.dispatch(client, request);
            if (client.isQuitting()) {
                disconnect(client, null);
            }
        } catch (ProtocolException e) {
            disconnect(client, e.reply());
        } catch (RuntimeException | Error e) {
            disconnect(client, failures.ofCommand(e).reply());
        }
        return true;
    }

    private boolean hasRoom() {
        return roundCommands < ROUND_COMMANDS_MAX
                && (roundCommands < ROUND_COMMANDS_MIN
                        || timer.nanos() - roundStartNanos < limits.roundNanosMax())
                && keyspace.overlay().bytes() < roundBytesMax
                && outbox.bytes() < roundBytesMax;
    }

    private void endRound(@Nullable Throwable failure) {
        statistics.add(Counter.TOTAL_ROUNDS, roundCommands > 0 ? 1 : 0);
        statistics.add(Counter.FAILED_COMMITS, failure == null ? 0 : 1);
        try {
            outbox.send(failure == null ? null : failures.ofCommit(failure));
        } catch (RuntimeException | Error e) {
            // Some client has lost a reply, and would take the next one for it.
            failures.ofCommand(e);
            clients.all().forEach(clients::kill);
        }
        if (failure != null && roundHasEffects) {
            blocked.recheckAll(); // elements that the round had popped are back
        }
        sweepDue &= failure == null;
        busy =
                !jobs.isEmpty()
                        || (!stopping && (sweepDue || !ready.isEmpty() || blocked.mayResume()));
        if (busy) {
            // Unlike execute, this lets the event loop poll its sockets first.
            var _ = loop.schedule(this::runRound, 0, TimeUnit.NANOSECONDS);
        } else if (stopping) {
            clients.all().stream()
                    .filter(client -> client.transport.isInProcess())
                    .forEach(clients::kill);
            stopped.complete(null);
        }
    }

    /** Closes a connection after its pending replies and a final error, if one is given. */
    private void disconnect(Client client, @Nullable String error) {
        end(client);
        submit(
                () -> {
                    if (error != null) {
                        outbox.error(client, error);
                    }
                    outbox.close(client);
                });
    }

    private void end(Client client) {
        client.ended = true;
        client.parser.clear();
        client.heldRequest = null;
        pause.release(client);
        blocked.remove(client);
        resetSession(client);
        clients.countInput(client);
    }
}
