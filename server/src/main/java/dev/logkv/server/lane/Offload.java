package dev.logkv.server.lane;

import dev.logkv.engine.serving.CacheOnly;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a {@link Round} that run on a shard thread, so that the event loop can serve
 * other shards meanwhile. The event loop checks and {@linkplain #add adds} the requests of several
 * turns, and the thread only {@linkplain #run attempts} them, in order. {@link Turns} then runs
 * these turns as usual, and takes each {@link Attempt} from here instead of making it. A client's
 * requests stay in its input until then, so the thread may stop after any of them.
 */
final class Offload {
    /**
     * What the thread gets of one turn, and the attempts that it makes. The client stays in the
     * running state during the offload.
     *
     * @param session a copy of the client's session
     * @param replyBytesMax the limit for the replies of all requests
     * @param isCut whether the turn has further requests, which need the event loop
     */
    private record Part(
            Turn turn,
            List<Run> requests,
            @Nullable ClientSession session,
            long replyBytesMax,
            boolean isCut,
            ArrayDeque<Attempt> attempts) {}

    private final Workspace work;
    private final Keyspace keyspace;
    private final Dispatcher dispatcher;
    private final long shareBytes;
    private final ArrayDeque<Part> parts = new ArrayDeque<>();

    /** The estimated size of the round's push messages, assuming one message per key event. */
    private long messageBytes;

    private @Nullable Overlay earlierState;

    private int attemptCount;

    /** Whether the offload continues a turn that has begun. It then has no other turn. */
    private boolean continuesTurn;

    /** Disconnects the client for which the thread has failed outside a handler; otherwise null. */
    private @Nullable Runnable onFailure;

    Offload(Workspace work, Dispatcher dispatcher) {
        this.work = work;
        this.dispatcher = dispatcher;
        keyspace = work.keyspace();
        shareBytes = work.backend().offloadBytesMax(work.clients().limits());
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    boolean endsWith(Turn turn) {
        return !parts.isEmpty() && parts.getLast().turn().equals(turn);
    }

    /**
     * Returns whether a request must go to {@link #add} instead of running now. Once the offload
     * has a request, all later requests except {@code MULTI} must join it: a request that overtook
     * the offload could fill the round or wake a blocked client.
     */
    boolean takes(Client client, Run request) {
        return parts.isEmpty()
                ? work.prefersThread(request) && work.mayOffload(client, request)
                : !request.command().has(Flag.BEGINS_TRANSACTION);
    }

    /**
     * Adds an admitted request and the rest of its turn, and returns the number of requests that
     * the thread will get.
     */
    int add(Turn turn, Run first) {
        Client client = turn.client();
        client.input().hold(new Pending(first, work.lane()));
        if (first.place() == Retry.Place.THREAD) {
            keyspace.overlay().markRoundFull();
        }
        if (first.place() == Retry.Place.LOOP
                || first.place() == Retry.Place.LOOP_IF_SMALL
                || !work.isLocal(client, first)) {
            parts.add(new Part(turn, new ArrayList<>(), null, 0, false, new ArrayDeque<>(0)));
            return 0;
        }
        Branch branch = client.branch();
        long replyBytesMax =
                Math.min(
                        branch == null ? Long.MAX_VALUE : branch.roomBytes(),
                        work.clients().outputQueue().admit(client, first).bytes());
        var requests = new ArrayList<>(List.of(first));
        boolean isWhole =
                client.input()
                        .peekTurn(request -> {
                            Run next = client.admitEarly(work.lane(), first, request);
                            return next != null && requests.add(next);
                        });
        parts.add(
                new Part(
                        turn,
                        requests,
                        client.session().copy(),
                        replyBytesMax,
                        !isWhole,
                        new ArrayDeque<>(requests.size())));
        return requests.size();
    }

    /** Passes the lane to a shard thread. The continuation runs on the event loop afterwards. */
    void start(Runnable continuation) {
        work.memory().hold(work.clients().limits().shareBytes());
        continuesTurn = parts.element().turn().client().isMidTurn();
        for (Part part : parts) {
            if (part.turn().client().hasEnded()) {
                // Skip a closed client's requests, because it may have been told that they were
                // refused.
                part.requests().clear();
            }
        }
        dispatcher.updateExpiry();
        keyspace.overlay().budget().postponeAbove(shareBytes);
        messageBytes = work.outbox().bytes() - work.outbox().replies().position();
        try {
            // Other clients may read a snapshot during the offload only if no turn has
            // begun. Otherwise the snapshot would show them half of a pipeline.
            earlierState = continuesTurn ? null : work.backend().freeze(keyspace.overlay());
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

    /**
     * Returns control of the lane to the event loop. Removes and returns the turns that the thread
     * has not reached. The caller must conclude the others.
     */
    List<Turn> end() {
        keyspace.overlay().budget().postponeAbove(Long.MAX_VALUE);
        if (onFailure != null) {
            onFailure.run();
        }
        List<Turn> skipped =
                parts.stream().filter(part -> part.attempts().isEmpty()).map(Part::turn).toList();
        parts.removeIf(part -> part.attempts().isEmpty());
        return skipped;
    }

    /** Returns the turn of the next attempt to conclude, or null if there is none. */
    @Nullable Turn attempted() {
        Part first = parts.peek();
        return first == null || first.attempts().isEmpty() ? null : first.turn();
    }

    /**
     * Concludes the next attempt, and returns whether it has a reply. The events are handled even
     * if the client has disconnected, because its writes are still committed.
     */
    boolean concludeNext() {
        Attempt attempt = parts.element().attempts().remove();
        if (parts.element().attempts().isEmpty()) {
            parts.remove();
        }
        Client client = attempt.execution().client();
        Command command = attempt.execution().request().command();
        try {
            if (!client.hasEnded() && client.input().takePending() == null) {
                client.input().takePeeked();
                client.session().beginRequest();
                client.session().setLastCommand(command);
            }
            if (!attempt.runsAgain() && command.has(Flag.RUNS_TRANSACTION)) {
                client.session().endTransaction();
            }
            return !(client.hasEnded() && attempt.runsAgain()) && dispatcher.conclude(attempt);
        } catch (RuntimeException | Error e) {
            Shortage.rethrow(e);
            // This request's reply may be lost. Close the client, or it would take its next reply
            // for the reply to this request.
            work.clients().kill(client);
            work.failures().ofCommand(e);
            return false;
        } finally {
            if (parts.isEmpty()) {
                work.timer().restart(); // do not count the conclusions as the next command's time
            }
        }
    }

    /** Forgets what a failed round has left. */
    void clear() {
        parts.clear();
        onFailure = null;
    }

    /**
     * Attempts requests until the round is full, or a turn needs the event loop. This is the shard
     * thread's entry point.
     */
    private void run() {
        long startNanos = work.timer().restart();
        attemptCount = 0;
        for (Part part : parts) {
            try {
                if (!attemptAll(part, startNanos)) {
                    return;
                }
            } catch (RuntimeException | Error e) {
                onFailure =
                        () -> {
                            Shortage.rethrow(e);
                            part.turn().client().disconnect(work.failures().ofCommand(e).reply());
                        };
                return;
            }
        }
    }

    /**
     * Runs the handlers of one turn's requests. Returns false if the shard thread must stop,
     * because the round is full or the event loop must act before the next turn.
     */
    private boolean attemptAll(Part part, long startNanos) {
        long replyBytesLeft = part.replyBytesMax();
        for (Run request : part.requests()) {
            Attempt attempt =
                    dispatcher.attempt(
                            part.turn().client(),
                            part.session(),
                            request,
                            null,
                            Math.min(shareBytes, replyBytesLeft),
                            Postponed.Reason.LOOP);
            part.attempts().add(attempt);
            replyBytesLeft -= attempt.to() - attempt.from();
            messageBytes += (long) attempt.events().size() * Outbox.MESSAGE_BYTES;
            long outputBytes = attempt.to() + messageBytes;
            // A blocked client must be served before the next command, which could take the element
            // that it waits for.
            if (wakesClient(attempt)
                    || !work.isWithin(
                            ++attemptCount,
                            work.timer().nanos() - startNanos,
                            outputBytes,
                            work.roundBytesMax())) {
                return false;
            }
            if (attempt.outcome() instanceof Outcome.Again(Postponed why)) {
                // Other turns may pass one that parks before it has begun.
                return Parking.parksFor(why.reason())
                        && part.attempts().size() == 1
                        && !continuesTurn;
            }
        }
        return !part.isCut();
    }

    private boolean wakesClient(Attempt attempt) {
        for (KeyEvent event : attempt.events()) {
            if (work.blocked().mayWake(event)) {
                return true;
            }
        }
        return false;
    }
}
