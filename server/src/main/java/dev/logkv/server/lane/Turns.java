package dev.logkv.server.lane;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Owner;
import dev.logkv.server.connection.Request;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.measure.Delay;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.spi.Shortage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The turns and jobs that wait in a {@link Lane}. It runs as many of them as fit into a {@link
 * Round}.
 *
 * <p>A {@link Turn} <i>begins</i> with its first request that concerns other clients. From then on
 * it is the lane's one {@linkplain #open open} turn, and no other turn runs until it has ended. It
 * stays open across the end of a round, and across each wait that {@linkplain
 * dev.logkv.server.connection.ClientState.Reason#keepsTurn keeps the turn}. The lane never waits
 * for a client: a turn is {@linkplain #interrupt interrupted} before a reply that takes too much
 * memory, and its rest becomes a new turn.
 */
final class Turns {
    // The target for the commands in a round. A further turn begins only if a turn as long as the
    // previous one would still fit.
    private static final int ROUND_COMMANDS_MAX = 1024;

    /** After a turn with this many commands, the clients with little input go first. */
    private static final int LONG_TURN_COMMANDS = Pipeline.PART_REQUESTS_MAX;

    private static final int LITTLE_INPUT_BYTES = 1 << 10;

    private final Workspace work;
    private final Owner lane;
    private final BlockedClients blocked;
    private final Dispatcher dispatcher;
    private final Offload offload;
    private final CommandTimer timer;
    private final RoundTimer roundTimer;

    // The turns that wait to run, and the clients that move to another lane once the round's
    // replies are sent. Each entry pins its client, so that no other lane can take it.
    private final ArrayDeque<Turn> ready = new ArrayDeque<>();
    private final ArrayDeque<Client> leaving = new ArrayDeque<>();

    private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();

    /** The turn that has begun and not ended, or null. It pins its client too. */
    private @Nullable Turn open;

    private boolean hadLongTurn;
    private int lastTurnCommands;
    private int roundCommands;
    private int offloadCommands;
    private long roundStartNanos;
    private boolean isStopped;

    /**
     * Whether the round's {@link Offload} has run. A round has at most one, which limits the
     * hand-offs between threads.
     */
    private boolean hasOffloaded;

    Turns(Workspace work, Dispatcher dispatcher, Offload offload, RoundTimer roundTimer) {
        this.work = work;
        this.dispatcher = dispatcher;
        this.offload = offload;
        this.roundTimer = roundTimer;
        lane = work.lane();
        timer = work.timer();
        blocked = work.blocked();
    }

    void add(Client client) {
        Turn turn = open != null && isOpen(client) ? open : new Turn(client);
        turn.queue(work.statistics().nanos());
        client.pin(lane);
        // Put a request that needs a shard thread first in the queue. Its round will be long, and
        // requests that ran before it in that round would get their replies only at the end.
        if (isOpen(client) || client.input().awaitsThread()) {
            ready.addFirst(turn);
        } else {
            ready.add(turn);
        }
    }

    /** Empties the queue, and routes each client again, possibly to another lane. */
    void routeAgain() {
        List<Turn> queued = List.copyOf(ready);
        ready.clear();
        for (Turn turn : queued) {
            if (turn.client().isQueued()) {
                turn.client().beginRunning();
            }
            release(turn.client(), true);
        }
    }

    void add(Runnable job) {
        jobs.add(job);
    }

    void stop() {
        isStopped = true;
        closeTurn();
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Returns whether a client's turn has begun and not ended. */
    boolean isOpen(Client client) {
        return open != null && open.client().equals(client);
    }

    /**
     * Ends a client's turn before its held request, whose reply is too large for now. Does nothing
     * unless the turn has begun.
     */
    void interrupt(Client client) {
        if (isOpen(client)) {
            closeTurn();
            client.input().turn().interrupt();
            hadLongTurn = true;
            work.statistics().add(Counter.TOTAL_INTERRUPTED_PIPELINES, 1);
        }
    }

    /** Returns what the queued turns wait for between two rounds. */
    Delay delay() {
        return open != null && open.client().state() instanceof Waiting waiting
                ? Objects.requireNonNullElse(waiting.reason().delay(), Delay.QUEUE)
                : Delay.QUEUE;
    }

    /** Returns whether a round would have something to run. */
    boolean hasWork() {
        return !jobs.isEmpty()
                || blocked.mayTimeOut()
                || (!isStopped && (hasNextTurn() || blocked.mayResume()));
    }

    /**
     * Ends the round's lookups, and releases the clients that had to wait for the round's replies
     * before changing lanes.
     */
    void endRound() {
        work.lookups().endRound();
        offload.clear();
        while (!leaving.isEmpty()) {
            release(leaving.remove(), true);
        }
        assert isConsistent();
    }

    /**
     * Runs the requests of a round, or adds them to its offload, and returns whether there were
     * any.
     *
     * @param startNanos the {@link System#nanoTime} at which the round has started
     */
    boolean run(long startNanos) {
        roundStartNanos = startNanos;
        roundCommands = 0;
        lastTurnCommands = 0;
        hasOffloaded = false;
        if (hadLongTurn || open != null) {
            hadLongTurn = false;
            advanceShortTurns();
        }
        runPendingWork();
        runReady();
        return roundCommands + offloadCommands > 0;
    }

    /**
     * Continues the round after its offload. The turns that the shard thread has reached run like
     * any others, except that their first attempts have been made. The rest keep their places.
     */
    void resumeAfterOffload() {
        hasOffloaded = true;
        offloadCommands = 0;
        List<Turn> skipped = offload.end();
        for (Turn turn : skipped.reversed()) {
            if (turn.client().isRunning()) {
                turn.client().becomeIdle();
                turn.queue(turn.queuedNanos());
            }
            ready.addFirst(turn);
        }
        for (Turn turn = offload.attempted(); turn != null; turn = offload.attempted()) {
            run(turn);
        }
        runPendingWork();
        if (!skipped.isEmpty()) {
            runReady();
        }
    }

    private void runReady() {
        while (!isStopped && hasNextTurn() && hasRoomForTurn()) {
            Turn turn = open != null ? open : ready.element();
            work.lookups().beforeTurn(turn, ready);
            ready.remove(turn);
            timer.restart(); // do not count the lookups as command time
            Client client = turn.client();
            if (!client.isQueued()) {
                client.unpin(); // it has disconnected while it was queued
                continue;
            }
            client.beginRunning();
            if (client.hasBacklog()) {
                suspend(turn, false); // its last round's replies are unread
            } else if (work.pause().isOnlyStalled() && work.lookups().turnMayWrite(client)) {
                // During a write stall, a writing client waits before its turn begins. In the
                // middle of the turn, it would block the readers too.
                work.pause().holdForStall(client);
                suspend(turn, false);
            } else {
                run(turn);
            }
        }
    }

    /**
     * Returns whether a queued turn can run now. First ends the open turn if its client has
     * disconnected, or if the lane has become a follower.
     */
    private boolean hasNextTurn() {
        if (open != null && (open.client().hasEnded() || lane.isFollower())) {
            closeTurn();
        }
        return open == null ? !ready.isEmpty() : open.client().isQueued();
    }

    /**
     * Moves the clients with little input to the front of the queue, in their order. Otherwise a
     * single request would wait for a long turn of every client before it.
     */
    private void advanceShortTurns() {
        var others = new ArrayList<Turn>();
        int advanced = 0;
        for (int i = ready.size(); i > 0; i--) {
            Turn turn = ready.remove();
            boolean isShort = turn.client().input().queuedBytes() <= LITTLE_INPUT_BYTES;
            if (turn.client().input().awaitsThread()
                    || (isShort && ++advanced <= ROUND_COMMANDS_MAX)) {
                ready.add(turn);
            } else {
                others.add(turn);
            }
        }
        ready.addAll(others);
    }

    /**
     * Runs the work that precedes any further request: queued jobs, and blocked commands that can
     * resume or have timed out.
     */
    private void runPendingWork() {
        while (!jobs.isEmpty()) {
            jobs.remove().run();
        }
        // A stopped lane resumes no blocked command: the popped element might not reach its client.
        while (blocked.mayResume() && hasRoom() && !isStopped) {
            BlockedClients.Resumption next = blocked.next();
            if (next != null) {
                resume(next);
            }
        }
        while (blocked.mayTimeOut()) {
            BlockedClients.Blocked next = blocked.nextTimedOut();
            dispatcher.timeOut(next.client(), next.request());
            next.client().wake();
        }
    }

    private void resume(BlockedClients.Resumption next) {
        Client client = next.blocked().client();
        try {
            roundCommands++;
            dispatcher.resume(client, next.blocked().request(), next.key());
            client.wake();
        } catch (RuntimeException | Error e) {
            Shortage.rethrow(e);
            client.disconnect(work.failures().ofCommand(e).reply());
        }
    }

    /** Runs a turn's requests until it ends, waits or joins the offload, or the round is full. */
    private void run(Turn turn) {
        Client client = turn.client();
        int earlierCommands = roundCommands;
        int requestsLeft = isOpen(client) ? Pipeline.PART_REQUESTS_MAX : Integer.MAX_VALUE;
        boolean mayHaveMore = true;
        try {
            boolean continues;
            do {
                mayHaveMore = runNext(turn);
                work.clients().limitInput(client);
                if (offload.attempted() != null) {
                    // The shard thread has run further requests, which nothing may overtake.
                    continues = turn.equals(offload.attempted());
                } else {
                    runPendingWork();
                    continues = mayHaveMore && --requestsLeft > 0 && mayContinue(turn);
                }
            } while (continues);
            lastTurnCommands = roundCommands - earlierCommands;
            hadLongTurn |= lastTurnCommands >= LONG_TURN_COMMANDS;
        } finally {
            if (!offload.endsWith(turn)) {
                suspend(turn, mayHaveMore && !client.input().isDrained());
            }
        }
    }

    private boolean mayContinue(Turn turn) {
        return turn.client().isRunning() && turn.continuesIn(lane) && !isStopped && hasRoom();
    }

    /** Runs a turn's next request. Returns false if it has none for the event loop now. */
    private boolean runNext(Turn turn) {
        Client client = turn.client();
        if (offload.attempted() != null) {
            roundCommands++;
            if (offload.concludeNext()) {
                countReply(turn, true);
            }
            return true;
        }
        try {
            Request request = client.nextRequest(lane);
            if (request == null) {
                return false;
            }
            if (!hasOffloaded && request instanceof Run run && offload.takes(client, run)) {
                offloadCommands += Math.max(1, offload.add(turn, run));
                return false;
            }
            roundCommands++;
            if (dispatcher.dispatch(client, request)) {
                boolean begins =
                        request instanceof Run run
                                ? run.beginsTurn()
                                : request instanceof Request.Refusal
                                        && client.session().isAuthenticated();
                countReply(turn, begins && offload.isEmpty());
            }
            if (client.session().isQuitting()) {
                client.disconnect(null);
            }
        } catch (RuntimeException | Error e) {
            Shortage.rethrow(e);
            client.disconnect(work.failures().ofCommand(e).reply());
        }
        return true;
    }

    /**
     * Counts a request that has run, with which the turn may begin. No turn begins on a follower,
     * whose data changes between rounds anyway.
     */
    private void countReply(Turn turn, boolean begins) {
        roundTimer.countReply(turn.queuedNanos());
        if (begins && open == null && !lane.isFollower() && turn.continuesIn(lane)) {
            open = turn;
            turn.client().pin(lane);
        }
    }

    /**
     * Stops running a turn, and ends it unless it continues in this lane. If its client has a
     * pending request (for another lane, or the next part of a request) and unsent replies, the
     * client first waits for the end of the round.
     */
    private void suspend(Turn turn, boolean mayHaveMore) {
        Client client = turn.client();
        if (isOpen(client) && (isStopped || !turn.continuesIn(lane))) {
            closeTurn();
        }
        boolean moves = client.isRunning() && client.input().hasPending();
        if (moves && client.output().outbox() != null) {
            client.beginLeaving();
            leaving.add(client);
        } else {
            release(client, moves || mayHaveMore);
        }
    }

    /** Removes the pin of a queue entry, and wakes the client if it may have more to run. */
    private static void release(Client client, boolean wakes) {
        client.becomeIdle();
        client.unpin();
        if (wakes) {
            client.wake();
        } else if (!client.input().isReading()) {
            client.updateReading();
        }
    }

    private void closeTurn() {
        Turn ended = open;
        open = null;
        if (ended != null) {
            ended.client().unpin();
            ended.client().endTurn();
        }
    }

    /**
     * Returns whether the round has room for a whole turn. Its limits are lower than those of
     * {@link #hasRoom}, so that few rounds end in the middle of a turn.
     */
    private boolean hasRoomForTurn() {
        return roundCommands + offloadCommands + lastTurnCommands < ROUND_COMMANDS_MAX
                && isWithin(timer.nanos() - roundStartNanos, work.roundBytesMax() / 4 * 3);
    }

    /**
     * Returns whether the round has room for another request of a turn that has begun. For this
     * check, the round's time limit is doubled. Blocked clients resume under the same condition, so
     * that no request overtakes them.
     */
    private boolean hasRoom() {
        return isWithin((timer.nanos() - roundStartNanos) / 2, work.roundBytesMax());
    }

    private boolean isWithin(long elapsedNanos, long bytesMax) {
        return work.isWithin(roundCommands, elapsedNanos, work.outbox().bytes(), bytesMax);
    }

    /** Checks the invariants between two rounds. */
    private boolean isConsistent() {
        assert work.keyspace().events().isEmpty() : "an event arose outside a command";
        if (open != null && !open.client().hasEnded()) {
            assert open.client().isQueued() || open.continuesIn(lane) : "the open turn is stuck";
            assert !jobs.isEmpty() || open.client().hasExpectedPins() : "a pin has leaked";
        }
        assert !jobs.isEmpty()
                        || ready.stream()
                                .limit(ROUND_COMMANDS_MAX)
                                .allMatch(turn -> turn.client().hasExpectedPins())
                : "a pin has leaked";
        return true;
    }
}
