package dev.logkv.server.connection;

import dev.logkv.server.command.Call;
import dev.logkv.server.connection.ClientState.Plain;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.measure.Delay;
import dev.logkv.server.measure.Delays;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client connection: its input, output and {@linkplain ClientState scheduling state}. The
 * transport reports socket events to it, and commands change its {@link ClientSession}.
 *
 * <p>Requests run in a {@linkplain dev.logkv.server.lane.Lane lane} ({@link Owner}). The client
 * queues there for a <i>turn</i>: a short run of its requests that no other client interrupts. At
 * most one lane owns a client at a time, which keeps the replies in order.
 *
 * <p>A pipeline that spans shards is split by a {@link Fanout} into one {@link Branch} per shard.
 * Each branch is run by an internal client, its <i>runner</i>.
 */
public final class Client implements Transport.Receiver {

    /**
     * The bytes of unread output above which a client can have a {@linkplain #hasBacklog backlog},
     * which pauses its requests.
     */
    private static final long BACKLOG_BYTES = 256 << 10;

    private final long id;
    private final long connectedMillis;
    private final Transport transport;
    private final ClientSession session;
    private final ClientInput input;
    private final ClientOutput output;
    private final Clients clients;
    private final Intake intake;

    /** The part of another client's pipeline that this client runs; null for a real connection. */
    private final @Nullable Branch branch;

    /** This client's pipeline while it is running on several shards; otherwise null. */
    private @Nullable Fanout fanout;

    private ClientState state = Plain.IDLE;
    private @Nullable Owner owner;

    /** The number of {@link #pin} calls not yet undone. At 0, no lane owns this client. */
    private int pins;

    /** True if the connection closed during a turn. The client is removed when that turn ends. */
    private boolean endsWithTurn;

    private long activeMillis;

    /** The shards that this client has written to. */
    private final BitSet writtenShards = new BitSet(0);

    /** When the current request was first queued or held back. Its latency counts from then. */
    private long sinceNanos;

    /** Whether the request has begun a {@link Delay} since this client was last queued. */
    private boolean isHeld;

    /** The sampled waiting time of the current request; null until a sample finds it waiting. */
    private @Nullable Map<Delay, Long> waitedNanos;

    Client(long id, Transport transport, ClientSession session, Clients clients, Intake intake) {
        this.id = id;
        this.transport = transport;
        this.session = session;
        this.clients = clients;
        this.intake = intake;
        input = new ClientInput(transport, clients.bulkBytesMax());
        output = new ClientOutput(transport, clients.outputQueue());
        connectedMillis = clients.millis();
        activeMillis = connectedMillis;
        branch = transport instanceof Branch part ? part : null;
    }

    /**
     * Creates the internal client that runs one branch of another client's pipeline. Only the
     * original client is registered with {@link Clients}, and subject to its limits.
     */
    Client(Client original, Branch branch) {
        this(original.id, branch, original.session.copy(), original.clients, original.intake);
    }

    /** Returns the client that sent a command. */
    public static Client of(Call call) {
        return ((ClientCaller) call.caller()).client();
    }

    public long id() {
        return id;
    }

    public Transport transport() {
        return transport;
    }

    public ClientSession session() {
        return session;
    }

    public ClientInput input() {
        return input;
    }

    public ClientOutput output() {
        return output;
    }

    /** Returns the branch that this internal client runs, or null for a real connection. */
    public @Nullable Branch branch() {
        return branch;
    }

    public ClientState state() {
        return state;
    }

    public boolean isWaiting() {
        return state instanceof Waiting;
    }

    /** Returns whether this client waits for a reason that {@linkplain Reason#blocks blocks}. */
    public boolean isBlocked() {
        return state instanceof Waiting waiting && waiting.reason().blocks();
    }

    public boolean isQueued() {
        return state == Plain.QUEUED;
    }

    public boolean isRunning() {
        return state == Plain.RUNNING;
    }

    /**
     * Returns whether this client's turn is in progress, so that no other client of its lane may
     * run.
     */
    public boolean isMidTurn() {
        return owner != null && owner.isMidTurn(this);
    }

    /** Called when this client's turn has ended. */
    public void endTurn() {
        if (endsWithTurn) {
            clients.remove(this);
        }
    }

    public boolean hasEnded() {
        return state == Plain.ENDED;
    }

    /** Records for {@code WAIT} that this client has changed a shard. */
    public void markWritten(int shard) {
        (branch == null ? this : branch.fanout().client()).writtenShards.set(shard);
    }

    public boolean hasWritten() {
        return !writtenShards.isEmpty();
    }

    public boolean hasWritten(int shard) {
        return writtenShards.get(shard);
    }

    /** Returns when this client connected, in epoch milliseconds. */
    public long connectedMillis() {
        return connectedMillis;
    }

    /** Returns when this client last sent input or read output, in epoch milliseconds. */
    public long activeMillis() {
        return activeMillis;
    }

    /** Returns the heap memory that this client's input occupies, in any form. */
    public long retainedBytes() {
        return input.retainedBytes()
                + session.retainedBytes()
                + (fanout == null ? 0 : fanout.bytes())
                + (state instanceof Waiting waiting ? waiting.bytes() : 0);
    }

    /**
     * Returns the part of {@link #retainedBytes} that is freed once the received requests have run.
     */
    long unfinishedBytes() {
        Transaction transaction = session.transaction();
        return input.retainedBytes()
                + (transaction == null ? 0 : transaction.bytes())
                + (fanout == null ? 0 : fanout.bytes());
    }

    /**
     * Returns whether this client's input is large enough for the {@link InputQueue}. An
     * unauthenticated client is exempt, so that it cannot delay the queue. A client blocked on keys
     * is exempt too: its socket must be read to detect a disconnect, or a popped element is lost.
     */
    boolean hasLargeInput() {
        return unfinishedBytes() > Clients.SMALL_BYTES
                && session.isAuthenticated()
                && branch == null
                && !waitsFor(Reason.KEYS);
    }

    /** Returns whether a request after the given one has run, and no transaction is open. */
    boolean hasFinished(long requestNumber) {
        return session.requestNumber() > requestNumber
                && !input.hasPending()
                && session.transaction() == null
                && fanout == null;
    }

    /**
     * Returns whether this client has a complete request that waits for the server. The result is
     * false if the client must first read its replies.
     */
    boolean awaitsServer() {
        return !hasBacklog() && (input.hasPending() || (state != Plain.IDLE && !isBlocked()));
    }

    // Callbacks from the transport.

    @Override
    public void received(byte[] bytes) {
        clients.received(bytes.length);
        if (!hasEnded()) {
            activeMillis = clients.millis();
            input.append(bytes);
            clients.limitInput(this);
            wake();
        }
    }

    @Override
    public void inputEnded() {
        input.end();
        output.largeReplies().forEach(LargeReply::abandon);
        wake();
    }

    @Override
    public void sent(long bytes) {
        boolean hadBacklog = hasBacklog();
        clients.sent(this, bytes);
        activeMillis = clients.millis();
        if (hadBacklog) {
            wake();
        }
    }

    @Override
    public void closed() {
        if (isMidTurn() && !hasEnded()) {
            endsWithTurn = true;
            clients.discardOutput(this);
            wake();
        } else {
            clients.remove(this);
        }
    }

    // Scheduling in lanes.

    /**
     * Queues this client in a lane if it can run and may have a request. Extra calls are harmless.
     */
    public void wake() {
        dropIfAbandoned();
        if (fanout != null) {
            fanout.resumePostponed();
        } else if (state == Plain.IDLE && !hasBacklog()) {
            Owner lane = owner != null ? owner : admit();
            if (lane != null) {
                lane.enqueue(this);
            }
        }
        updateReading();
    }

    /** Pauses or resumes reading from the socket, according to this client's state and memory. */
    public void updateReading() {
        input.updateReading(!hasEnded() && !isBlocked() && !hasBacklog(), clients.mayRead(this));
    }

    /**
     * Parses, checks and routes the next request while no lane owns this client. Returns the
     * request's lane, or null if no request is ready.
     */
    private @Nullable Owner admit() {
        Pending next = admitIn(null);
        if (next == null) {
            // Parsing may have grown the buffer of an incomplete argument, so check the limits.
            clients.limitInput(this);
            return null;
        }
        input.hold(next);
        return next.lane();
    }

    /**
     * Returns the next request of this client's turn, or null if there is no request for the given
     * lane. A request for another lane remains {@linkplain ClientInput#hasPending pending}.
     */
    public @Nullable Request nextRequest(Owner lane) {
        Pending next = admitIn(lane);
        if (next != null && !lane.equals(next.lane())) {
            input.hold(next);
            return null;
        }
        return next == null ? null : next.request();
    }

    /** See {@link Intake#admitEarly}. */
    public @Nullable Run admitEarly(Owner lane, Run first, Parsed request) {
        return intake.admitEarly(this, lane, first, request);
    }

    private @Nullable Pending admitIn(@Nullable Owner lane) {
        if (branch != null) {
            // Take the connection's current user, because the ACL may have been reloaded.
            session.setUser(branch.fanout().client().session.user());
        }
        return intake.admit(this, lane);
    }

    /**
     * Creates a fanout, and makes this client wait for it. The caller fills and starts the fanout.
     * No lane may own this client.
     */
    public Fanout beginFanout(Pending first, int shard) {
        var begun = new Fanout(this, clients, first, shard);
        fanout = begun;
        beginWait(
                new Waiting(
                        Reason.FANOUT,
                        0,
                        () -> {
                            fanout = null;
                            begun.cancel();
                        }));
        return begun;
    }

    /** Makes a lane own this client until the matching {@link #unpin}. No other lane may own it. */
    public void pin(Owner lane) {
        assert owner == null || owner.equals(lane) : "two lanes own one client";
        owner = lane;
        pins++;
    }

    public void unpin() {
        if (--pins == 0) {
            owner = null;
        }
    }

    /**
     * Returns whether this client has one pin each for its queue entry, its unsent replies, its
     * wait for keys and its open turn. That holds between rounds, unless a job is queued for it.
     */
    public boolean hasExpectedPins() {
        int expected = (isQueued() ? 1 : 0) + (output.outbox() != null ? 1 : 0);
        return hasEnded() || pins == expected + (waitsFor(Reason.KEYS) || isMidTurn() ? 1 : 0);
    }

    boolean hasOwner() {
        return owner != null;
    }

    /** Marks this client as queued, and returns the time from which its latency counts. */
    public long beginQueueing(long nanos) {
        assert state == Plain.IDLE : state;
        state = Plain.QUEUED;
        sinceNanos = isHeld ? sinceNanos : nanos;
        waitedNanos = isHeld ? waitedNanos : null;
        isHeld = false;
        return sinceNanos;
    }

    /**
     * Records the wait of the current request, if it has lasted since the previous sample.
     *
     * @param elapsedNanos the time since that sample
     */
    void sampleWait(Delays delays, long elapsedNanos) {
        if (fanout != null) {
            fanout.branches().forEach(part -> part.runner().sampleWait(delays, elapsedNanos));
        }
        Delay cause = delay();
        if (cause == null) {
            waitedNanos = null;
            isHeld = false;
        } else if (waitedNanos == null) {
            waitedNanos = new EnumMap<>(Delay.class);
        } else {
            // The cause can change during one wait, so the main cause gets the total.
            waitedNanos.merge(cause, elapsedNanos, Long::sum);
            delays.record(
                    Collections.max(waitedNanos.entrySet(), Map.Entry.comparingByValue()).getKey(),
                    waitedNanos.values().stream().mapToLong(nanos -> nanos).sum());
        }
    }

    /**
     * Returns what holds this client up. The result is null if it waits for nothing, has asked for
     * its wait, or has yet to read its replies.
     */
    private @Nullable Delay delay() {
        if (owner != null && (isQueued() || isRunning() || output.outbox() != null)) {
            return owner.delay();
        } else if (output.unsentBytes() > 0) {
            return null;
        } else if (state instanceof Waiting waiting) {
            return waiting.reason().delay();
        } else if (!output.largeReplies().isEmpty()) {
            return Delay.LARGE_REPLY;
        }
        return clients.holdsInputBack(this) ? Delay.MEMORY : null;
    }

    /** Marks this client as running, and decides which requests belong to its turn. */
    public void beginRunning() {
        assert isQueued() : state;
        state = Plain.RUNNING;
        activeMillis = clients.millis();
        input.planTurn();
    }

    /**
     * Marks that the next request must wait until the current lane has sent the earlier replies.
     */
    public void beginLeaving() {
        assert isRunning() : state;
        state = Plain.LEAVING;
    }

    /**
     * Makes this client idle, unless it has begun a wait, was queued again or has ended meanwhile.
     */
    public void becomeIdle() {
        if (state == Plain.RUNNING || state == Plain.LEAVING) {
            state = Plain.IDLE;
        }
    }

    /**
     * Makes the current request wait. The wait is released at once if the client has ended, or if
     * the wait {@linkplain Reason#endsWithInput ends with its input}, which has ended.
     */
    public void beginWait(Waiting waiting) {
        if (hasEnded()) {
            waiting.release().run();
            return;
        }
        assert state == Plain.IDLE || isRunning() : state;
        // Outside a turn, a request that follows a reply has a wait of its own. Otherwise the short
        // waits of an endless pipeline would add up.
        boolean isNew = isRunning() ? output.outbox() != null && !isMidTurn() : !isHeld;
        isHeld = waiting.reason().delay() != null;
        if (isHeld && isNew) {
            sinceNanos = clients.nanos();
            waitedNanos = null;
        }
        state = waiting;
        countWaiting(waiting.reason(), 1);
        (branch == null ? this : branch.fanout().client()).dropIfAbandoned();
    }

    /** Ends the current wait, if any. The caller then replies, or calls {@link #wake}. */
    public void endWait() {
        if (state instanceof Waiting waiting) {
            state = Plain.IDLE;
            activeMillis = clients.millis();
            countWaiting(waiting.reason(), -1);
            waiting.release().run();
        }
    }

    /** Ends the current wait, and queues this client for its next request. */
    public void resume() {
        endWait();
        wake();
    }

    /**
     * Unblocks this client if it is blocked on keys, and returns whether it was. Its reply is
     * queued after the currently running command.
     *
     * @param error the error reply, or null to reply as for a timeout
     */
    public boolean interrupt(@Nullable String error) {
        if (!waitsFor(Reason.KEYS)) {
            return false;
        }
        endWait();
        submit(outbox -> {
            if (error == null) {
                outbox.reply(this, ReplyBuffer::nilArray);
            } else {
                outbox.error(this, error);
            }
            wake();
        });
        return true;
    }

    /**
     * Runs a job before this client's next request, with the outbox that has its unsent replies.
     */
    public void submit(Consumer<Outbox> job) {
        (owner != null ? owner : intake.home()).submit(this, job);
    }

    /** Closes the connection after its unsent replies and a final error, if one is given. */
    public void disconnect(@Nullable String error) {
        // Omit the error during a fanout: it could be mistaken for the reply to an applied request.
        boolean isInFanout = fanout != null || branch != null;
        end();
        submit(outbox -> {
            if (error != null && !isInFanout) {
                outbox.error(this, error);
            }
            outbox.close(this);
        });
    }

    /** Stops running this client's requests, and releases its input and session state. */
    void end() {
        endWait();
        state = Plain.ENDED;
        input.clear();
        clients.resetSession(this);
        clients.countInput(this);
    }

    /**
     * Disconnects a client that has closed its side while its request waits. A client such as
     * {@code nc} still reads, so it gets an error, unless it is blocked on keys.
     */
    private void dropIfAbandoned() {
        if (input.hasEnded() && (fanout == null ? mayDropRequest() : fanout.mayDropRequests())) {
            disconnect(
                    waitsFor(Reason.KEYS)
                            ? null
                            : "ERR the client closed while this request waited, so it and the later ones did not run");
        }
    }

    /**
     * Returns whether the current request waits for a reason that {@linkplain Reason#endsWithInput
     * ends with the input}. What the server itself has divided still finishes: a request that has
     * run on some shards, and a turn that its replies have interrupted.
     */
    boolean mayDropRequest() {
        Gather gather = input.gather();
        return state instanceof Waiting waiting
                && waiting.reason().endsWithInput()
                && (gather == null || !gather.hasBegun())
                && !(waiting.reason() == Reason.REPLY_MEMORY && input.turn().isInterrupted());
    }

    private void countWaiting(Reason reason, int difference) {
        if (reason == Reason.FANOUT) {
            return;
        }
        if (branch == null) {
            clients.countWaiting(reason, difference);
        } else {
            branch.fanout().countWaiting(reason, difference);
        }
    }

    private boolean waitsFor(Reason reason) {
        return state instanceof Waiting waiting && waiting.reason() == reason;
    }

    /**
     * Returns whether this client has a backlog: so much unread output that its next turn must
     * wait. There is no backlog while the queued input exceeds the unread output, because some
     * clients send a whole pipeline before they read.
     */
    public boolean hasBacklog() {
        return output.unreadBytes() > BACKLOG_BYTES
                && output.unreadBytes() > input.queuedBytes()
                && !isMidTurn();
    }
}
