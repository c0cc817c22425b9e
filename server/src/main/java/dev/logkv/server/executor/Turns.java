package dev.logkv.server.executor;

import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.ProtocolException;
import java.util.ArrayDeque;

/**
 * The clients and jobs that wait in a {@link Lane}. It runs as many of them as fit into a round.
 */
final class Turns {

    // A round ends after the command that reaches this number, its size or its time limit.
    private static final int ROUND_COMMANDS_MAX = 1024;

    // A round with few commands may take longer, so that slow ones share a commit.
    private static final int FEW_COMMANDS = 8;
    private static final int FEW_COMMANDS_TIME_FACTOR = 50;

    /** A client with more requests yields to the others after this many. */
    private static final int TURN_COMMANDS_MAX = 64;

    private final Executor executor;
    private final Lanes lanes;
    private final Keyspace keyspace;
    private final Outbox outbox;
    private final BlockedClients blocked;
    private final Dispatcher dispatcher;
    private final Failures failures;
    private final CommandTimer timer;
    private final RoundTimer roundTimer;
    private final long roundBytesMax;

    private final ArrayDeque<Client> ready = new ArrayDeque<>();
    private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();

    /** The clients that move to another lane once this round's replies have been sent. */
    private final ArrayDeque<Client> leaving = new ArrayDeque<>();

    private int roundCommands;
    private long roundStartNanos;

    Turns(Executor executor, Lanes lanes, Lane lane, RoundTimer roundTimer, long roundBytesMax) {
        this.executor = executor;
        this.lanes = lanes;
        this.roundTimer = roundTimer;
        this.roundBytesMax = roundBytesMax;
        keyspace = lane.keyspace();
        outbox = lane.outbox();
        blocked = lane.blocked();
        dispatcher = executor.dispatcher();
        failures = executor.failures();
        timer = executor.timer();
    }

    void add(Client client) {
        client.ready = true;
        roundTimer.queued(client);
        ready.add(client);
    }

    void add(Runnable job) {
        jobs.add(job);
    }

    /** Returns whether the lane has work or output for a client, which must thus stay in it. */
    boolean binds(Client client) {
        return client.ready || client.jobs > 0 || client.blocked != null || outbox.holds(client);
    }

    /** Returns whether a round would have something to run. */
    boolean hasWork() {
        return !jobs.isEmpty()
                || blocked.mayTimeOut()
                || (!lanes.isStopping() && (!ready.isEmpty() || blocked.mayResume()));
    }

    /** Lets the clients move on that have waited for the round's replies to be sent. */
    void endRound() {
        while (!leaving.isEmpty()) {
            Client client = leaving.remove();
            client.ready = false;
            lanes.wake(client);
        }
    }

    /** Runs the requests of a round that has started at a {@link System#nanoTime}. */
    void run(long startNanos) {
        roundStartNanos = startNanos;
        roundCommands = 0;
        runPendingWork();
        while (!lanes.isStopping() && !ready.isEmpty() && hasRoom()) {
            runTurn(ready.remove());
        }
        executor.statistics().add(Statistics.Counter.TOTAL_ROUNDS, roundCommands > 0 ? 1 : 0);
    }

    /** Runs what must precede any further request. */
    private void runPendingWork() {
        while (!jobs.isEmpty()) {
            jobs.remove().run();
        }
        // After a stop, an element that is popped might not reach its client any more.
        while (blocked.mayResume() && hasRoom() && !lanes.isStopping()) {
            BlockedClients.Resumption next = blocked.next();
            if (next != null) {
                resume(next);
            }
        }
        while (blocked.mayTimeOut()) {
            Client client = blocked.nextTimedOut();
            dispatcher.timeOut(client);
            lanes.wake(client);
        }
    }

    private void resume(BlockedClients.Resumption next) {
        try {
            roundCommands++;
            dispatcher.resume(next);
            lanes.wake(next.client());
        } catch (RuntimeException | Error e) {
            lanes.disconnect(next.client(), failures.ofCommand(e).reply());
        }
    }

    private void runTurn(Client client) {
        client.activeMillis = keyspace.now();
        boolean mayHaveMore = true;
        int earlierCommands = roundCommands;
        try {
            for (int i = 0;
                    i < TURN_COMMANDS_MAX && mayHaveMore && client.nextLane == null && hasRoom();
                    i++) {
                mayHaveMore = !client.ended && !client.isWaiting() && runNext(client);
                lanes.limitInput(client);
                runPendingWork();
            }
            roundTimer.ranTurn(client, roundCommands - earlierCommands);
        } finally {
            endTurn(client, mayHaveMore);
        }
    }

    private void endTurn(Client client, boolean mayHaveMore) {
        Lane next = client.nextLane;
        client.nextLane = null;
        client.ready = false;
        if (next != null && binds(client)) {
            client.ready = true;
            leaving.add(client);
        } else if (next != null) {
            next.enqueue(client);
        } else if (mayHaveMore || !client.reading || (client.inputEnded && client.isWaiting())) {
            lanes.wake(client);
        }
    }

    /** Runs a client's next request. Returns false if it has none. */
    private boolean runNext(Client client) {
        try {
            byte[][] request = client.nextRequest();
            if (request == null) {
                if (client.inputEnded) {
                    lanes.disconnect(client, null);
                }
                return false;
            }
            dispatcher.dispatch(client, request);
            roundCommands += client.nextLane == null ? 1 : 0;
            if (client.isQuitting()) {
                lanes.disconnect(client, null);
            }
        } catch (ProtocolException e) {
            lanes.disconnect(client, e.reply());
        } catch (RuntimeException | Error e) {
            lanes.disconnect(client, failures.ofCommand(e).reply());
        }
        return true;
    }

    private boolean hasRoom() {
        return roundCommands < ROUND_COMMANDS_MAX
                && (timer.nanos() - roundStartNanos)
                                / (roundCommands < FEW_COMMANDS ? FEW_COMMANDS_TIME_FACTOR : 1)
                        < executor.limits().roundNanosMax()
                && keyspace.overlay().bytes() < roundBytesMax
                && outbox.bytes() < roundBytesMax;
    }
}
