package dev.logkv.server.executor;

import dev.logkv.server.executor.Statistics.Counter;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.ProtocolException;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs all requests that have arrived as one <i>round</i>, commits the round's writes as one batch,
 * and only then sends its replies. One round is in progress at a time, so commands are serial, and
 * concurrent clients share a commit and its fsync.
 */
final class Rounds {

    // A round ends after the command that reaches one of these bounds, or its time limit.
    private static final int ROUND_COMMANDS_MAX = 1024;
    private static final long ROUND_BYTES_MAX = 1 << 20;

    /** The time bound applies only after this many commands, so that slow ones share a commit. */
    private static final int ROUND_COMMANDS_MIN = 8;

    /** A client with more requests yields to the others after this many. */
    private static final int TURN_COMMANDS_MAX = 64;

    /** Input is not read while a client that can run has this much of it queued. */
    private static final long QUEUED_INPUT_BYTES_MAX = 128 << 10;

    private final Executor executor;
    private final ScheduledExecutorService loop;
    private final Committer committer;
    private final WallClock clock;
    private final Outbox outbox;
    private final Keyspace keyspace;
    private final Clients clients;
    private final BlockedClients blocked;
    private final long roundBytesMax;
    private final Failures failures = new Failures();
    private final CommandTimer timer;
    private final KeyEvents keyEvents;
    private final Dispatcher dispatcher;
    private final ExpirySweep sweep;
    private final BiConsumer<Client, String> disconnector = this::disconnect;

    private final ArrayDeque<Client> ready = new ArrayDeque<>();
    private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();
    private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();

    /** Whether a round is scheduled, running or being committed. */
    private boolean busy;

    private boolean stopping;
    private boolean sweepDue;
    private boolean lastRoundSwept;
    private boolean roundHasEffects;
    private int roundCommands;
    private long roundStartNanos;

    Rounds(
            Executor executor,
            ScheduledExecutorService loop,
            Committer committer,
            WallClock clock,
            Outbox outbox) {
        this.executor = executor;
        this.loop = loop;
        this.committer = committer;
        this.clock = clock;
        this.outbox = outbox;
        keyspace = executor.keyspace();
        clients = executor.clients();
        blocked = executor.blocked();
        roundBytesMax = bytesMax(committer, executor.limits());
        timer = new CommandTimer(executor.statistics(), executor.slowLog());
        keyEvents = new KeyEvents(executor, failures);
        dispatcher = new Dispatcher(executor, committer, outbox, failures, timer, keyEvents);
        sweep = new ExpirySweep(keyspace, dispatcher, failures, roundBytesMax);
    }

    /** A command may start in an almost full round, and the two must fit into one commit. */
    static long bytesMax(Committer committer, Limits limits) {
        return Math.min(
                ROUND_BYTES_MAX, Math.min(committer.bytesMax(), limits.commandBytesMax()) / 4);
    }

    void start() {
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

    CompletableFuture<@Nullable Void> stop() {
        loop.execute(
                () -> {
                    stopping = true;
                    scheduleRound();
                });
        return stopped;
    }

    boolean isStopping() {
        return stopping;
    }

    Dispatcher dispatcher() {
        return dispatcher;
    }

    /** Runs a job between two commands, before any further request. It may use the outbox. */
    void submit(Runnable job) {
        jobs.add(job);
        scheduleRound();
    }

    /** Counts a client's input, and disconnects clients while a limit is exceeded. */
    void limitInput(Client client) {
        clients.limitInput(client, disconnector);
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
                clients.closeIdle(keyspace.now(), executor.pubSub());
                sweepDue = !executor.pause().isActive() && sweep.run();
            } else {
                runRequests();
            }
        } catch (RuntimeException | Error e) {
            failures.ofCommand(e);
        } finally {
            commitRound(); // also if the heap is too full to log the failure
        }
    }

    private void commitRound() {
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
                limitInput(client);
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
                        || timer.nanos() - roundStartNanos < executor.limits().roundNanosMax())
                && keyspace.overlay().bytes() < roundBytesMax
                && outbox.bytes() < roundBytesMax;
    }

    private void endRound(@Nullable Throwable failure) {
        executor.statistics().add(Counter.TOTAL_ROUNDS, roundCommands > 0 ? 1 : 0);
        executor.statistics().add(Counter.FAILED_COMMITS, failure == null ? 0 : 1);
        try {
            outbox.send(failure == null ? null : failures.ofCommit(failure));
        } catch (RuntimeException | Error e) {
            // Some client has lost a reply, and would take the next one for it.
            clients.all().forEach(clients::kill);
            failures.ofCommand(e);
        } finally {
            outbox.clear();
            continueAfter(failure);
        }
    }

    /** Starts the next round if there is work, or completes a stop. */
    private void continueAfter(@Nullable Throwable failure) {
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
        executor.end(client);
        submit(
                () -> {
                    if (error != null) {
                        outbox.error(client, error);
                    }
                    outbox.close(client);
                });
    }
}
