package dev.logkv.server.lane;

import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientInput;
import dev.logkv.server.connection.ClientState;
import dev.logkv.server.connection.ClientState.Queued;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.Owner;
import dev.logkv.server.connection.Request;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Retry;
import dev.logkv.server.connection.TurnBounds;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The clients and jobs that wait in a {@link Lane}. It runs as many of them as fit into a {@link
 * Round}.
 *
 * <p>A client's <i>turn</i> is a short pipeline, as {@link TurnBounds} defines it, and no other
 * client runs in the middle of it. A turn that is interrupted, by the end of the round or by a wait
 * that the server imposes, such as for a disk read, leaves its client as the lane's <i>holder</i>.
 * The following rounds run only the holder until its turn is over.
 */
final class Turns {
    // The target for the commands in a round. A further turn begins only if a turn as long as the
    // previous one would still fit.
    private static final int ROUND_COMMANDS_MAX = 1024;

    // A round with fewer than FEW_COMMANDS commands may take FEW_COMMANDS_TIME_FACTOR times its
    // time limit, so that slow commands still share a commit.
    private static final int FEW_COMMANDS = 8;
    private static final int FEW_COMMANDS_TIME_FACTOR = 50;

    /** After a turn with this many commands, the clients with little input go first. */
    private static final int LONG_TURN_COMMANDS = Pipeline.PART_REQUESTS_MAX;

    private static final int LITTLE_INPUT_BYTES = 1 << 10;

    /**
     * A holder loses the lane once it has waited this many {@linkplain #tick ticks} for clients to
     * read their replies.
     */
    private static final int READER_TICKS_MAX = 10;

    private final Workspace work;
    private final Owner lane;
    private final Overlay overlay;
    private final Outbox outbox;
    private final BlockedClients blocked;
    private final Dispatcher dispatcher;
    private final Offload offload;
    private final Clients clients;
    private final CommandTimer timer;
    private final RoundTimer roundTimer;
    private final long roundNanosMax;
    private final long roundBytesMax;

    // The clients that wait for a turn, and the clients that move to another lane once the round's
    // replies are sent. Both are pinned, so that no other lane can take them.
    private final ArrayDeque<Client> ready = new ArrayDeque<>();
    private final ArrayDeque<Client> leaving = new ArrayDeque<>();

    private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();

    /**
     * The client whose interrupted turn comes first, or null. It stays {@linkplain Client#pin
     * pinned} to this lane even while it is not queued.
     */
    private @Nullable Client holder;

    private int holderReaderTicks;
    private boolean hadLongTurn;
    private int lastTurnCommands;
    private int roundCommands;
    private int offloadCommands;
    private long roundStartNanos;
    private boolean isStopped;

    /**
     * Whether the round's {@link Offload} is over. A round has at most one, which limits the
     * hand-offs between threads.
     */
    private boolean hasOffloaded;

    Turns(Workspace work, Dispatcher dispatcher, Offload offload, RoundTimer roundTimer) {
        this.work = work;
        this.dispatcher = dispatcher;
        this.offload = offload;
        clients = work.clients();
        this.roundTimer = roundTimer;
        roundBytesMax = work.roundBytesMax();
        roundNanosMax = clients.limits().roundNanosMax();
        lane = work.lane();
        timer = work.timer();
        overlay = work.keyspace().overlay();
        outbox = work.outbox();
        blocked = work.blocked();
    }

    void add(Client client) {
        client.beginQueueing(roundTimer.nanos());
        client.pin(lane);
        if (client.input().awaitsThread()) {
            // Put a request that needs a shard thread first in the queue. Its round will be long,
            // and requests that ran before it in that round would get their replies only at the
            // end.
            ready.addFirst(client);
        } else {
            ready.add(client);
        }
    }

    /** Empties the queue, and routes each client again, possibly to another lane. */
    void routeAgain() {
        List<Client> queued = List.copyOf(ready);
        ready.clear();
        for (Client client : queued) {
            if (client.state() instanceof Queued) {
                client.beginTurn();
                client.endTurn();
            }
            client.unpin();
            client.wake();
        }
    }

    void add(Runnable job) {
        jobs.add(job);
    }

    void stop() {
        isStopped = true;
        releaseHolder();
    }

    /**
     * Counts one tick of the server's periodic timer. If the holder has waited too many ticks for
     * clients to read their replies, it loses the lane, so that other clients can run. Call this
     * before a round.
     */
    void tick() {
        Client client = holder;
        if (client != null && client.awaitsReaders() && ++holderReaderTicks > READER_TICKS_MAX) {
            work.statistics().add(Counter.TOTAL_INTERRUPTED_PIPELINES, 1);
            client.input().turn().markYielded();
            releaseHolder();
        }
    }

    boolean isStopped() {
        return isStopped;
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
        while (!leaving.isEmpty()) {
            Client client = leaving.remove();
            client.endTurn();
            client.unpin();
            client.wake();
        }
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
        if (hadLongTurn || holder != null) {
            hadLongTurn = false;
            advanceShortTurns();
        }
        runPendingWork();
        runReady();
        return roundCommands + offloadCommands > 0;
    }

    /** Continues the round after its offload has run. */
    void resumeAfterOffload() {
        hasOffloaded = true;
        timer.restart();
        offloadCommands = 0;
        List<Offload.Turn> ended = offload.end();
        for (Offload.Turn turn : ended) {
            int count = offload.conclude(turn);
            roundCommands += count;
            roundTimer.ranTurn(turn.queuedNanos, count);
            hadLongTurn |= count >= LONG_TURN_COMMANDS;
            if (count > 0) {
                markMidTurn(turn.client);
            }
        }
        boolean isUnfinished = false;
        var interrupted = new ArrayDeque<Client>();
        for (Offload.Turn turn : ended) {
            Client client = turn.client;
            clients.limitInput(client);
            isUnfinished |= turn.isUnfinished();
            if (client.isRunning() && client.input().hasPending()) {
                updateHolder(client);
                client.endTurn();
                client.beginQueueing(turn.queuedNanos);
                interrupted.push(client);
            } else {
                if (client.isWaiting()) {
                    client.keepQueuedTime(turn.queuedNanos);
                }
                endTurn(client, !client.input().isDrained());
            }
        }
        interrupted.forEach(ready::addFirst); // they keep their places
        runPendingWork();
        if (isUnfinished) {
            runReady();
        }
    }

    /** Returns whether a round that has run some commands has time for another. */
    static boolean hasTime(int commands, long elapsedNanos, long nanosMax) {
        return elapsedNanos / (commands < FEW_COMMANDS ? FEW_COMMANDS_TIME_FACTOR : 1) < nanosMax;
    }

    private void runReady() {
        while (!isStopped && hasNextTurn() && hasRoomForTurn()) {
            if (holder != null && !holder.equals(ready.peek()) && ready.remove(holder)) {
                ready.addFirst(holder);
            }
            work.lookups().beforeTurn(ready);
            timer.restart(); // do not count the lookups as command time
            Client client = ready.remove();
            if (client.state() instanceof Queued(long sinceNanos)) {
                runTurn(client, sinceNanos);
            } else {
                // The client has disconnected while it was queued.
                client.unpin();
            }
        }
    }

    /**
     * Returns whether a queued client can take a turn now. First releases the holder if that client
     * has disconnected, or if the lane has become a follower.
     */
    private boolean hasNextTurn() {
        if (holder != null && (holder.hasEnded() || lane.isFollower())) {
            releaseHolder();
        }
        return holder == null ? !ready.isEmpty() : holder.state() instanceof Queued;
    }

    /**
     * Moves the clients with little input to the front of the queue, in their order. Otherwise a
     * single request would wait for a long turn of every client before it.
     */
    private void advanceShortTurns() {
        var others = new ArrayList<Client>();
        int advanced = 0;
        for (int i = ready.size(); i > 0; i--) {
            Client client = ready.remove();
            boolean isShort = client.input().queuedBytes() <= LITTLE_INPUT_BYTES;
            if (client.input().awaitsThread() || (isShort && ++advanced <= ROUND_COMMANDS_MAX)) {
                ready.add(client);
            } else {
                others.add(client);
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

    private void runTurn(Client client, long queuedNanos) {
        client.beginTurn();
        ClientInput input = client.input();
        input.planTurn();
        boolean mayHaveMore = true;
        int earlierCommands = roundCommands;
        int requestsLeft = client.isMidTurn() ? Pipeline.PART_REQUESTS_MAX : Integer.MAX_VALUE;
        try {
            if (work.pause().isOnlyStalled() && work.lookups().turnMayWrite(client)) {
                // During a write stall, a writing client waits before its turn begins. In the
                // middle of the turn, it would become the holder and block the readers too.
                work.pause().holdForStall(client);
                return;
            }
            do {
                mayHaveMore = runNext(client, queuedNanos);
                clients.limitInput(client);
                runPendingWork();
            } while (mayHaveMore
                    && !isStopped
                    && --requestsLeft > 0
                    && input.turn().bytesLeft() > 0
                    && client.isRunning()
                    && !input.hasPending()
                    && hasRoom());
            lastTurnCommands = roundCommands - earlierCommands;
            hadLongTurn |= lastTurnCommands >= LONG_TURN_COMMANDS;
            if (client.isWaiting() && !client.isBlocked()) {
                client.keepQueuedTime(queuedNanos);
                // Do not count a request that waits for the disk, since its retry is counted.
                earlierCommands +=
                        client.input().hasPending() && roundCommands > earlierCommands ? 1 : 0;
            }
            roundTimer.ranTurn(queuedNanos, roundCommands - earlierCommands);
        } finally {
            if (!offload.endsWith(client)) {
                endTurn(client, mayHaveMore && !input.isDrained());
            }
        }
    }

    /**
     * Ends a client's turn, and wakes the client if it has more to run. If it has a pending request
     * (for another lane, or the next part of a request) and unsent replies, it first waits for the
     * end of the round.
     */
    private void endTurn(Client client, boolean mayHaveMore) {
        updateHolder(client);
        boolean moves = client.isRunning() && client.input().hasPending();
        if (moves && client.output().outbox() != null) {
            client.beginLeaving();
            leaving.add(client);
            return;
        }
        client.endTurn();
        client.unpin();
        if (moves || mayHaveMore) {
            client.wake();
        } else if (!client.input().isReading()) {
            client.updateReading();
        }
    }

    /**
     * Marks a turn as begun, so that no other client may interrupt it. This does not apply if the
     * turn has already let other clients run, or on a follower, whose data changes between rounds
     * anyway.
     */
    private void markMidTurn(Client client) {
        client.setMidTurn(!lane.isFollower() && !client.input().turn().hasYielded());
    }

    /**
     * Updates the holder when a client stops running. The client is the holder if its turn has
     * begun and will continue in this lane.
     */
    private void updateHolder(Client client) {
        ClientInput input = client.input();
        boolean continues =
                client.state() instanceof ClientState.Waiting waiting
                        ? waiting.reason().keepsTurn()
                        : input.hasPending()
                                ? input.hasPendingFor(lane)
                                : input.turn().bytesLeft() > 0 && !input.isDrained();
        if (client.isMidTurn() && continues && !client.hasEnded() && !isStopped) {
            if (holder == null) {
                holder = client;
                holderReaderTicks = 0;
                client.pin(lane);
            }
            assert client.equals(holder) : "two turns have begun";
        } else if (client.equals(holder)) {
            releaseHolder();
        } else {
            client.setMidTurn(false);
        }
    }

    private void releaseHolder() {
        if (holder != null) {
            holder.setMidTurn(false);
            holder.unpin();
            holder = null;
        }
    }

    /** Runs a client's next request. Returns false if it has none for this lane now. */
    private boolean runNext(Client client, long queuedNanos) {
        try {
            Request request = client.nextRequest(lane);
            if (request == null) {
                return false;
            }
            if (!hasOffloaded && request instanceof Run run && offload.takes(client, run)) {
                offloadCommands += Math.max(1, offload.add(client, queuedNanos, run));
                if (run.place() == Retry.Place.THREAD) {
                    overlay.markRoundFull();
                }
                return false;
            }
            roundCommands++;
            dispatcher.dispatch(client, request);
            if (!client.isMidTurn()
                    && !client.input().hasPending()
                    && concernsOthers(client, request)) {
                markMidTurn(client);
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
     * Returns whether a request begins the uninterruptible part of a turn. Requests that only set
     * up a connection or a transaction do not.
     */
    private static boolean concernsOthers(Client client, Request request) {
        return request instanceof Run run
                ? !run.command().has(Flag.HANDSHAKE) && !run.command().has(Flag.BEGINS_TRANSACTION)
                : request instanceof Request.Refusal && client.session().isAuthenticated();
    }

    /**
     * Returns whether the round has room for a whole turn. Its limits are lower than those of
     * {@link #hasRoom}, so that few rounds end in the middle of a turn.
     */
    private boolean hasRoomForTurn() {
        return roundCommands + offloadCommands + lastTurnCommands < ROUND_COMMANDS_MAX
                && isWithin(timer.nanos() - roundStartNanos, roundBytesMax / 4 * 3);
    }

    /**
     * Returns whether the round has room for another request of a turn that has begun. For this
     * check, the round's time limit is doubled. Blocked clients resume under the same condition, so
     * that no request overtakes them.
     */
    private boolean hasRoom() {
        return isWithin((timer.nanos() - roundStartNanos) / 2, roundBytesMax);
    }

    private boolean isWithin(long elapsedNanos, long bytesMax) {
        return hasTime(roundCommands, elapsedNanos, roundNanosMax)
                && overlay.bytes() < bytesMax
                && !overlay.isRoundFull()
                && outbox.bytes() < bytesMax;
    }
}
