package dev.logkv.server.executor;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Wait;
import dev.logkv.server.resp.ProtocolException;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.storage.Bytes;
import org.jspecify.annotations.Nullable;

/** The state of one connection. Transports report to it; commands change its session state. */
public final class Client implements Caller {

    /** A client may be held up once it has left this much output unread. */
    private static final long BACKLOG_BYTES = 256 << 10;

    private final long id;
    private final long connectedMillis;
    private final Executor executor;
    final Transport transport;
    final RequestParser parser;

    // The session.
    private int database;
    private boolean resp3;
    private @Nullable User user;
    private byte[] name = Bytes.EMPTY;
    private byte[] libraryName = Bytes.EMPTY;
    private byte[] libraryVersion = Bytes.EMPTY;
    private boolean noEvict;
    private boolean readOnly;
    private @Nullable Transaction transaction;
    private long registeredBytes;
    private boolean quitting;

    /** The number of the current request, from 1 on. */
    private long requestNumber;

    /** The number of the last request whose reply is discarded. */
    private long lastMutedRequest = -1;

    // The executor's bookkeeping.
    /** The lane that it was in last; see {@link Lanes#of}. */
    Lane lane;

    /** The lane to which it moves at the end of its turn, if any. */
    @Nullable Lane nextLane;

    /** Whether it is in its lane's queue of clients that may have a request, or about to leave. */
    boolean ready;

    /** The number of jobs that its lane has for it. */
    int jobs;

    /** Identifies the round that has its latest reply. */
    @Nullable Object round;

    /** The slot by which the current request was routed to its lane. */
    int slot = Router.NO_SLOT;

    int nextScanSlot;
    boolean inScript;

    /** The progress of its current request, if that runs on several shards. */
    @Nullable Gather gather;

    /** Whether it runs no more requests. It may still have output to send. */
    boolean ended;

    /** Whether the transport has been told to close, so that nothing more is written. */
    boolean closing;

    boolean inputEnded;
    boolean reading = true;
    boolean needsFlush;

    /** The protocol as of the last reply that was sent, in which a message must follow it. */
    boolean sendsResp3;

    /** What it waits for in a blocking command. */
    BlockedClients.@Nullable Blocked blocked;

    /** The request that could not run yet, which is the next to run. */
    byte @Nullable [][] heldRequest;

    /** The heap size of the request that waits, with its keys' registrations; 0 if none does. */
    private long waitingBytes;

    /** The heap size of the held request, if that is on its way to another lane. */
    private long movingBytes;

    @Nullable Tracker tracker;
    @Nullable Command lastCommand;

    /** When it joined its lane's queue; see {@link RoundTimer}. */
    long queuedNanos;

    long activeMillis;
    long inputBytes;
    long unreadBytes;

    Client(
            long id,
            long connectedMillis,
            Executor executor,
            Transport transport,
            RequestParser parser,
            @Nullable User user) {
        this.id = id;
        this.connectedMillis = connectedMillis;
        this.activeMillis = connectedMillis;
        this.executor = executor;
        this.lane = executor.lanes().home();
        this.transport = transport;
        this.parser = parser;
        this.user = user;
    }

    /** Returns the client that sent a command. */
    public static Client of(Call call) {
        return (Client) call.caller();
    }

    /** Receives input from the transport, and takes ownership of the array. */
    public void received(byte[] input) {
        executor.received(this, input);
    }

    /** Learns that no more input will come. The requests that have arrived still run. */
    public void inputEnded() {
        inputEnded = true;
        executor.lanes().wake(this);
    }

    /** Learns that the transport has sent or discarded some output. */
    public void sent(long bytes) {
        executor.sent(this, bytes);
    }

    /** Learns that the connection is closed. */
    public void closed() {
        executor.closed(this);
    }

    public long id() {
        return id;
    }

    public Transport transport() {
        return transport;
    }

    /** Returns when it connected, in epoch milliseconds. */
    public long connectedMillis() {
        return connectedMillis;
    }

    /** Returns when it last sent input or read output, in epoch milliseconds. */
    public long activeMillis() {
        return activeMillis;
    }

    /** Returns the command of its latest request, or null if there is none or it was unknown. */
    public @Nullable Command lastCommand() {
        return lastCommand;
    }

    /** Returns whether its current request waits, so that it cannot run another. */
    public boolean isWaiting() {
        return waitingBytes > 0;
    }

    /** Returns the size of the input that has not been parsed yet. */
    public long queuedBytes() {
        return parser.queuedBytes();
    }

    /** Returns the size of the output that has not been sent yet. */
    public long unreadBytes() {
        return unreadBytes;
    }

    @Override
    public int database() {
        return database;
    }

    @Override
    public int nextScanSlot() {
        return nextScanSlot;
    }

    @Override
    public boolean isInScript() {
        return inScript;
    }

    public void select(int index) {
        database = index;
    }

    public boolean isResp3() {
        return resp3;
    }

    public void setResp3(boolean resp3) {
        this.resp3 = resp3;
    }

    public boolean isAuthenticated() {
        return user != null;
    }

    /** Returns its user, or null if it has not authenticated. */
    public @Nullable User user() {
        return user;
    }

    public void setUser(@Nullable User user) {
        this.user = user;
    }

    /** Returns its user's name. Like Redis, this is the default user's before authentication. */
    public String userName() {
        return user == null ? User.DEFAULT_NAME : user.name();
    }

    @Override
    public boolean mayReadAllKeys(Command command, byte[][] request) {
        return user != null && user.mayReadAllKeys(command, request);
    }

    @Override
    public boolean maySeeBucket(byte[] bucket) {
        return user != null && user.maySeeBucket(bucket);
    }

    /** Returns the name that the client has given itself; empty if there is none. */
    public byte[] name() {
        return name;
    }

    public void setName(byte[] name) {
        this.name = name;
    }

    public byte[] libraryName() {
        return libraryName;
    }

    public void setLibraryName(byte[] libraryName) {
        this.libraryName = libraryName;
    }

    public byte[] libraryVersion() {
        return libraryVersion;
    }

    public void setLibraryVersion(byte[] libraryVersion) {
        this.libraryVersion = libraryVersion;
    }

    /** Returns whether it is the last to be closed when all clients together exceed a limit. */
    public boolean isNoEvict() {
        return noEvict;
    }

    public void setNoEvict(boolean noEvict) {
        this.noEvict = noEvict;
    }

    /** Returns whether a replica that does not lead may serve its reads, which may be stale. */
    public boolean isReadOnly() {
        return readOnly;
    }

    public void setReadOnly(boolean readOnly) {
        this.readOnly = readOnly;
    }

    /** Sets whether it gets replies, from the current request on. It always gets messages. */
    public void setReplying(boolean replying) {
        lastMutedRequest = replying ? -1 : Long.MAX_VALUE;
    }

    /** Discards the replies to the current request and the next. */
    public void skipNextReply() {
        lastMutedRequest = Math.max(lastMutedRequest, requestNumber + 1);
    }

    /** Returns the open transaction, or null outside {@code MULTI}. */
    public @Nullable Transaction transaction() {
        return transaction;
    }

    public void setTransaction(@Nullable Transaction transaction) {
        this.transaction = transaction;
    }

    /** Returns its options for client-side caching, or null if tracking is off. */
    public @Nullable Tracker tracker() {
        return tracker;
    }

    /** Returns the id of the client that gets its invalidations, 0 for itself, or -1 for none. */
    public long redirect() {
        return tracker == null ? -1 : tracker.redirect();
    }

    /** Closes the connection after the reply to the current command. */
    public void quit() {
        quitting = true;
    }

    /** Returns an action that restores what commands have set on this object. */
    public Runnable saveSession() {
        User savedUser = user;
        int savedDatabase = database;
        boolean savedResp3 = resp3;
        byte[][] savedNames = {name, libraryName, libraryVersion};
        boolean savedNoEvict = noEvict;
        boolean savedReadOnly = readOnly;
        long savedMuted = lastMutedRequest;
        return () -> {
            user = savedUser;
            database = savedDatabase;
            resp3 = savedResp3;
            name = savedNames[0];
            libraryName = savedNames[1];
            libraryVersion = savedNames[2];
            noEvict = savedNoEvict;
            readOnly = savedReadOnly;
            lastMutedRequest = savedMuted;
        };
    }

    /** Returns the next request, or null if it has not arrived completely. */
    byte @Nullable [][] nextRequest() throws ProtocolException {
        byte[][] request = heldRequest;
        if (request != null) {
            heldRequest = null;
            movingBytes = 0;
            return request;
        }
        request = parser.next(isAuthenticated());
        if (request != null) {
            requestNumber++;
            if (tracker != null && transaction == null) {
                tracker.beginRequest(lastCommand);
            }
        }
        return request;
    }

    /** Ends its turn, after which a request is routed again in another lane. */
    void moveTo(Lane next, byte[][] request) {
        nextLane = next;
        heldRequest = request;
        movingBytes = RequestParser.heapBytes(request);
    }

    /** Starts to wait with a request, for which the server has registered a number of keys. */
    void beginWait(byte[][] request, int keys) {
        waitingBytes = RequestParser.heapBytes(request) + (long) keys * Wait.KEY_BYTES;
        executor.statistics().add(Statistics.Gauge.BLOCKED_CLIENTS, 1);
    }

    void endWait() {
        waitingBytes = 0;
        activeMillis = executor.keyspace().now();
        executor.statistics().add(Statistics.Gauge.BLOCKED_CLIENTS, -1);
    }

    /**
     * Returns whether it must read its replies before it runs more requests. Some send a whole
     * pipeline before they read, so it continues while its queued input is larger than its output.
     */
    boolean hasBacklog() {
        return unreadBytes > BACKLOG_BYTES && unreadBytes > parser.queuedBytes();
    }

    /** Returns whether the reply to the current request is discarded. */
    boolean isMuted() {
        return requestNumber <= lastMutedRequest;
    }

    boolean isQuitting() {
        return quitting;
    }

    /** Counts a name that the server retains for this client (+1) or has released (-1). */
    void register(byte[] retained, int sign) {
        registeredBytes += sign * ((long) retained.length + REGISTRATION_BYTES);
    }

    /** Returns the heap memory that this client's input occupies, in any form. */
    public long retainedBytes() {
        return parser.retainedBytes()
                + name.length
                + libraryName.length
                + libraryVersion.length
                + registeredBytes
                + waitingBytes
                + movingBytes
                + (gather == null ? 0 : gather.bytes())
                + (transaction == null ? 0 : transaction.bytes());
    }
}
