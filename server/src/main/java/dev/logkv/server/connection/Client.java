package dev.logkv.server.connection;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.connection.ClientState.Plain;
import dev.logkv.server.connection.ClientState.Queued;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One connection: its {@linkplain ClientState state}, the lane that owns it, and the way from its
 * input to a lane. The transport reports to it. Commands change its {@link ClientSession}.
 */
public final class Client implements Transport.Receiver {

    /** A client may be held up once it has left this much output unread. */
    private static final long BACKLOG_BYTES = 256 << 10;

    /** The reads of a turn are deferred once this much output is unread. */
    private static final long BUFFERED_BYTES_MAX = 2 << 20;

    private final long id;
    private final long connectedMillis;
    private final Transport transport;
    private final ClientSession session;
    private final ClientInput input;
    private final ClientOutput output;
    private final Clients clients;
    private final Intake intake;

    /** Null unless it runs a part of another client's pipeline. */
    private final @Nullable Branch branch;

    /** Null unless it waits for the branches of its own pipeline. */
    private @Nullable Fanout fanout;

    private ClientState state = Plain.IDLE;
    private @Nullable Owner owner;

    /** The number of reasons for which the owner keeps it; see {@link #pin}. */
    private int pins;

    private boolean isMidTurn;

    /** Whether its connection has closed in the middle of its turn, which still runs to its end. */
    private boolean endsWithTurn;

    private long activeMillis;

    /** The shards that it has changed; null while there are none. */
    private @Nullable BitSet writtenShards;

    /** When the request that waits for the disk was first queued; 0 if there is none. */
    private long parkedSinceNanos;

    Client(long id, Transport transport, @Nullable User user, Clients clients, Intake intake) {
        this.id = id;
        this.transport = transport;
        this.clients = clients;
        this.intake = intake;
        session = new ClientSession(user);
        input = new ClientInput(transport, clients.bulkBytesMax());
        output = new ClientOutput(transport);
        connectedMillis = clients.millis();
        activeMillis = connectedMillis;
        branch = null;
    }

    /** Creates the runner of a branch. {@link Clients} knows and limits only the original. */
    Client(Client original, Branch branch) {
        this.branch = branch;
        id = original.id;
        transport = branch;
        clients = original.clients;
        intake = original.intake;
        session = original.session.copy();
        input = new ClientInput(branch, clients.bulkBytesMax());
        output = new ClientOutput(branch);
        connectedMillis = original.connectedMillis;
        activeMillis = original.activeMillis;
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

    /** Returns the branch whose runner it is, or null for a connection. */
    public @Nullable Branch branch() {
        return branch;
    }

    public ClientState state() {
        return state;
    }

    public boolean isWaiting() {
        return state instanceof Waiting;
    }

    /** Returns whether it waits for a reason that {@linkplain Reason#blocks blocks}. */
    public boolean isBlocked() {
        return state instanceof Waiting waiting && waiting.reason().blocks();
    }

    public boolean isParked() {
        return waitsFor(Reason.DISK);
    }

    public boolean isRunning() {
        return state == Plain.RUNNING;
    }

    /** Returns whether its turn has begun, so that no other client of its lane may run. */
    public boolean isMidTurn() {
        return isMidTurn;
    }

    public void setMidTurn(boolean midTurn) {
        isMidTurn = midTurn;
        if (!midTurn && endsWithTurn) {
            clients.remove(this);
        }
    }

    /** Returns whether its next request needs some output to be read first, its own or others'. */
    public boolean awaitsReaders() {
        return waitsFor(Reason.OUTPUT) || (state == Plain.IDLE && hasBacklog());
    }

    /** Returns whether it waits only for its lane's store: for a disk read or a write stall. */
    public boolean awaitsStore() {
        return isParked() || waitsFor(Reason.STALL);
    }

    public boolean hasEnded() {
        return state == Plain.ENDED;
    }

    /** Records for {@code WAIT} that it has changed a shard. */
    public void markWritten(int shard) {
        if (branch != null) {
            branch.fanout().client().markWritten(shard);
            return;
        }
        if (writtenShards == null) {
            writtenShards = new BitSet();
        }
        writtenShards.set(shard);
    }

    public boolean hasWritten() {
        return writtenShards != null;
    }

    public boolean hasWritten(int shard) {
        return writtenShards != null && writtenShards.get(shard);
    }

    /** Returns when it connected, in epoch milliseconds. */
    public long connectedMillis() {
        return connectedMillis;
    }

    /** Returns when it last sent input or read output, in epoch milliseconds. */
    public long activeMillis() {
        return activeMillis;
    }

    /** Returns the heap memory that its input occupies, in any form. */
    public long retainedBytes() {
        return input.retainedBytes()
                + session.retainedBytes()
                + (fanout == null ? 0 : fanout.bytes())
                + (state instanceof Waiting waiting ? waiting.bytes() : 0);
    }

    /** Returns the part of that memory which is released once its requests have run. */
    long unfinishedBytes() {
        Transaction transaction = session.transaction();
        return input.retainedBytes()
                + (transaction == null ? 0 : transaction.bytes())
                + (fanout == null ? 0 : fanout.bytes());
    }

    /**
     * Returns whether it belongs in the {@link InputQueue}. An unauthenticated client must not
     * delay others there. One that waits for keys must be read, or it could be gone when it pops.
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

    /** Returns whether it has a complete request, and only the server delays that. */
    boolean awaitsServer() {
        return !hasBacklog() && (input.hasPending() || (state != Plain.IDLE && !isBlocked()));
    }

    // What the transport reports.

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
        if (isMidTurn && !hasEnded()) {
            endsWithTurn = true;
            clients.discardOutput(this);
            wake();
        } else {
            clients.remove(this);
        }
    }

    // The way through the lanes.

    /** Queues it in a lane if it may run and may have a request. A needless call is harmless. */
    public void wake() {
        if (input.hasEnded() && waitsFor(Reason.KEYS)) {
            // The peer has probably gone, and an element that was popped for it would be lost.
            disconnect(null);
        }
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

    /** Stops or resumes the delivery of its input. */
    public void updateReading() {
        input.updateReading(!hasEnded() && !isBlocked() && !hasBacklog(), clients.mayRead(this));
    }

    /** Admits the next request outside any lane, and returns its lane. */
    private @Nullable Owner admit() {
        Pending next = admitIn(null);
        if (next == null) {
            clients.limitInput(this); // an argument that has begun is allocated at its full length
            return null;
        }
        input.hold(next);
        return next.lane();
    }

    /**
     * Returns its next request during its turn in a lane. Returns null if it has none for that
     * lane; one for another lane remains {@linkplain ClientInput#hasPending pending}.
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
            session.setUser(branch.fanout().client().session.user()); // users may be reloaded
        }
        return intake.admit(this, lane);
    }

    /** Makes it wait for a new fanout, which the caller fills and starts. No lane may own it. */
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

    /** Keeps it in a lane until the matching {@link #unpin}. No other lane may own it. */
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

    boolean hasOwner() {
        return owner != null;
    }

    public void beginQueueing(long nanos) {
        assert state == Plain.IDLE : state;
        state = new Queued(parkedSinceNanos == 0 ? nanos : parkedSinceNanos);
        parkedSinceNanos = 0;
    }

    /**
     * Makes the latency of a request that waits for the disk count from when it was first queued.
     */
    public void keepQueuedTime(long nanos) {
        parkedSinceNanos = nanos;
    }

    public void beginTurn() {
        assert state instanceof Queued : state;
        state = Plain.RUNNING;
        activeMillis = clients.millis();
    }

    public void beginLeaving() {
        assert isRunning() : state;
        state = Plain.LEAVING;
    }

    /** Makes it idle, unless it has begun a wait, was queued again or has ended meanwhile. */
    public void endTurn() {
        if (state == Plain.RUNNING || state == Plain.LEAVING) {
            state = Plain.IDLE;
        }
    }

    /** Makes its current request wait. If the client has ended, the wait is released at once. */
    public void beginWait(Waiting waiting) {
        if (hasEnded()) {
            waiting.release().run();
            return;
        }
        assert state == Plain.IDLE || isRunning() : state;
        state = waiting;
        countWaiting(waiting.reason(), 1);
    }

    /** Ends its wait, if it has one. The caller then replies or {@linkplain #wake wakes} it. */
    public void endWait() {
        if (state instanceof Waiting waiting) {
            state = Plain.IDLE;
            activeMillis = clients.millis();
            countWaiting(waiting.reason(), -1);
            waiting.release().run();
        }
    }

    /**
     * Ends its wait for keys, with a reply after the current command. Returns whether it waited.
     *
     * @param error null for the reply of a timeout
     */
    public boolean interrupt(@Nullable String error) {
        if (!waitsFor(Reason.KEYS)) {
            return false;
        }
        endWait();
        submit(
                outbox -> {
                    if (error == null) {
                        outbox.reply(this, ReplyBuffer::nilArray);
                    } else {
                        outbox.error(this, error);
                    }
                    wake();
                });
        return true;
    }

    /** Runs a job before its next request, with the outbox that has its unsent replies. */
    public void submit(Consumer<Outbox> job) {
        (owner != null ? owner : intake.home()).submit(this, job);
    }

    /** Closes the connection after its unsent replies and a final error, if one is given. */
    public void disconnect(@Nullable String error) {
        // In a fanout, the error could pass for the reply to a request that has been applied.
        boolean isInFanout = fanout != null || branch != null;
        end();
        submit(
                outbox -> {
                    if (error != null && !isInFanout) {
                        outbox.error(this, error);
                    }
                    outbox.close(this);
                });
    }

    /** Stops its requests, and releases what it holds. */
    void end() {
        endWait();
        state = Plain.ENDED;
        input.clear();
        clients.resetSession(this);
        clients.countInput(this);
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
     * Returns whether it must read its replies before it runs more requests. Some send a whole
     * pipeline before they read, so it continues while its queued input is larger than its output.
     * In the middle of a turn it may leave more unread, because other clients would wait too.
     */
    boolean hasBacklog() {
        return hasUnread(isMidTurn ? clients.limits().commandBytesMax() / 4 : 0);
    }

    /** Returns whether the rest of its turn should take no memory for the replies to reads. */
    public boolean defersReads() {
        return isMidTurn
                && hasUnread(Math.min(BUFFERED_BYTES_MAX, clients.limits().commandBytesMax() / 16));
    }

    private boolean hasUnread(long bytes) {
        return output.unreadBytes() > Math.max(bytes, BACKLOG_BYTES)
                && output.unreadBytes() > input.queuedBytes();
    }
}
