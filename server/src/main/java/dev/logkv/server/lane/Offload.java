package dev.logkv.server.lane;

import dev.logkv.CacheOnly;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Branch;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Retry;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a {@link Round} that run on a shard thread, so that the event loop can serve
 * other shards meanwhile. The event loop checks and {@linkplain #add adds} the requests, and the
 * thread {@linkplain #run runs} their handlers in order. The loop then {@linkplain #conclude
 * concludes} these attempts: it queues their replies and handles their events in the same order. A
 * client's requests stay in its input until then, so the thread may stop after any of them.
 */
final class Offload {

    /**
     * The offloaded requests of one client's turn (see {@link Turns}), and their results. The
     * client stays in the running state during the offload.
     */
    static final class Turn {
        final Client client;
        final long queuedNanos;
        private final List<Run> requests = new ArrayList<>();
        private final List<Attempt> results = new ArrayList<>();
        private @Nullable ClientSession session;
        private long replyBytesLeft;

        /** Whether the client's turn has further requests, which need the event loop. */
        private boolean isCut;

        /**
         * Whether any request of this turn has run, either on the shard thread or before the
         * offload began.
         */
        private boolean hasBegun;

        /** An exception that the shard thread has caught outside a handler, or null. */
        private @Nullable Throwable failure;

        private Turn(Client client, long queuedNanos) {
            this.client = client;
            this.queuedNanos = queuedNanos;
            hasBegun = client.isMidTurn();
        }

        /**
         * Returns whether the turn has requests left, which the event loop should run in this
         * round.
         */
        boolean isUnfinished() {
            return client.isRunning()
                    && (isCut || client.input().hasPending() || results.size() < requests.size());
        }
    }

    private final Workspace work;
    private final Keyspace keyspace;
    private final Dispatcher dispatcher;
    private final Tally tally;
    private final long shareBytes;
    private final List<Turn> turns = new ArrayList<>();

    /** The estimated size of the round's push messages, assuming one message per key event. */
    private long messageBytes;

    private @Nullable Overlay earlierState;

    Offload(Workspace work, Dispatcher dispatcher, Tally tally) {
        this.work = work;
        this.dispatcher = dispatcher;
        this.tally = tally;
        keyspace = work.keyspace();
        shareBytes = work.backend().offloadBytesMax(work.clients().limits());
    }

    boolean isEmpty() {
        return turns.isEmpty();
    }

    boolean endsWith(Client client) {
        return !turns.isEmpty() && turns.getLast().client.equals(client);
    }

    /**
     * Returns whether a request must go to {@link #add} instead of running now. Once the offload
     * has a request, all later requests except {@code MULTI} must join it: a request that overtook
     * the offload could fill the round or wake a blocked client.
     */
    boolean takes(Client client, Run request) {
        return turns.isEmpty()
                ? work.prefersThread(request) && work.mayOffload(client, request)
                : !request.command().has(Flag.BEGINS_TRANSACTION);
    }

    /**
     * Adds an admitted request and the rest of its turn, and returns the number of requests that
     * the thread will get.
     */
    int add(Client client, long queuedNanos, Run first) {
        var turn = new Turn(client, queuedNanos);
        client.input().hold(new Pending(first, work.lane()));
        if (first.place() != Retry.Place.LOOP
                && first.place() != Retry.Place.LOOP_IF_SMALL
                && work.isLocal(client, first)) {
            Branch branch = client.branch();
            turn.replyBytesLeft =
                    Math.min(
                            branch == null ? Long.MAX_VALUE : branch.roomBytes(),
                            work.clients().outputQueue().replyBytesMax(client, first));
            turn.session = client.session().copy();
            turn.requests.add(first);
            turn.isCut =
                    !client.input()
                            .peekTurn(
                                    request -> {
                                        Run next = client.admitEarly(work.lane(), first, request);
                                        return next != null && turn.requests.add(next);
                                    });
        }
        turns.add(turn);
        return turn.requests.size();
    }

    /** Passes the lane to a shard thread. The continuation runs on the event loop afterwards. */
    void start(Runnable continuation) {
        work.memory().hold(work.clients().limits().shareBytes());
        for (Turn turn : turns) {
            if (turn.client.hasEnded()) {
                // Skip a closed client's requests, because the client may already have been told
                // that they were refused.
                turn.requests.clear();
            }
        }
        dispatcher.updateExpiry();
        keyspace.overlay().budget().postponeAbove(shareBytes);
        tally.beginOffload();
        messageBytes = work.outbox().bytes() - work.outbox().replies().position();
        try {
            // Other clients may read a snapshot during the offload only if the first turn has not
            // begun. Otherwise the snapshot would show them half of a pipeline.
            earlierState =
                    turns.getFirst().hasBegun ? null : work.backend().freeze(keyspace.overlay());
        } catch (RuntimeException | Error e) {
            // Without a snapshot, other clients' reads wait for the offload.
            work.failures().ofCommand(e);
        }
        work.threads().run(() -> CacheOnly.run(this::run), continuation);
    }

    /** Implements {@link Lane#earlierState}. */
    @Nullable Overlay earlierState() {
        return earlierState;
    }

    /** Releases the memory reservation and the snapshot that {@link #start} has taken. */
    void release() {
        work.memory().release(work.clients().limits().shareBytes());
        Overlay earlier = earlierState;
        earlierState = null;
        if (earlier != null) {
            var _ = earlier.drain();
        }
    }

    /** Attempts requests until the round is full. This is the shard thread's entry point. */
    private void run() {
        long startNanos = work.timer().restart();
        int count = 0;
        for (Turn turn : turns) {
            try {
                boolean hasMissed = false;
                for (Run request : turn.requests) {
                    Attempt result = attempt(turn, request);
                    hasMissed =
                            result.outcome() instanceof Outcome.Again(Postponed why)
                                    && Parking.parksFor(why.reason());
                    if ((result.runsAgain() && !hasMissed)
                            || wakesClient(result)
                            || !hasRoom(++count, startNanos)) {
                        return;
                    }

                    if (hasMissed) {
                        break;
                    }
                    turn.hasBegun = true;
                }
                if (turn.hasBegun && (turn.isCut || hasMissed)) {
                    return; // the rest of this turn comes before the next client
                }
            } catch (RuntimeException | Error e) {
                turn.failure = e;
                return;
            }
        }
    }

    /**
     * Returns control of the lane to the event loop, and returns the turns, which the caller must
     * conclude.
     */
    List<Turn> end() {
        keyspace.overlay().budget().postponeAbove(Long.MAX_VALUE);
        try {
            tally.endOffload();
            return List.copyOf(turns);
        } finally {
            turns.clear();
        }
    }

    /** Concludes a turn's attempts, and returns how many have a reply. */
    int conclude(Turn turn) {
        int count = 0;
        for (int i = 0; i < turn.results.size(); i++) {
            try {
                count += conclude(turn.client, turn.results.get(i), i == 0) ? 1 : 0;
            } catch (RuntimeException | Error e) {
                Shortage.rethrow(e);
                // Close the client, which would mistake the next reply for the lost reply.
                work.clients().kill(turn.client);
                work.failures().ofCommand(e);
            }
        }
        if (turn.failure != null) {
            Shortage.rethrow(turn.failure);
            turn.client.disconnect(work.failures().ofCommand(turn.failure).reply());
        }
        return count;
    }

    /**
     * Concludes one attempt, and returns whether it has a reply. The events are handled even if the
     * client has disconnected, because its writes are still committed.
     */
    private boolean conclude(Client client, Attempt attempt, boolean isFirst) {
        boolean hasReply = !attempt.runsAgain();
        Command command = attempt.execution().request().command();
        if (client.hasEnded()) {
            if (!hasReply) {
                return false;
            }
        } else if (isFirst) {
            client.input().takePending();
        } else {
            client.input().takePeeked();
            client.session().beginRequest();
            client.session().setLastCommand(command);
        }

        if (hasReply && command.has(Flag.RUNS_TRANSACTION)) {
            client.session().endTransaction();
        }

        return dispatcher.conclude(attempt);
    }

    private Attempt attempt(Turn turn, Run request) {
        Attempt attempt =
                dispatcher.attempt(
                        turn.client,
                        Objects.requireNonNull(turn.session),
                        request,
                        null,
                        Math.min(shareBytes, turn.replyBytesLeft),
                        Postponed.Reason.LOOP);
        turn.results.add(attempt);
        turn.replyBytesLeft -= attempt.to() - attempt.from();
        messageBytes += (long) attempt.events().size() * Outbox.MESSAGE_BYTES;
        return attempt;
    }

    /**
     * Returns whether an attempt may wake a blocked client. That client must be served before the
     * next command, which could take the element that it waits for.
     */
    private boolean wakesClient(Attempt attempt) {
        for (KeyEvent event : attempt.events()) {
            if (work.blocked().mayWake(event)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasRoom(int count, long startNanos) {
        return Turns.hasTime(
                        count,
                        work.timer().nanos() - startNanos,
                        work.clients().limits().roundNanosMax())
                && keyspace.overlay().bytes() < work.roundBytesMax()
                && !keyspace.overlay().isRoundFull()
                && work.outbox().replies().position() + messageBytes < work.roundBytesMax();
    }
}
