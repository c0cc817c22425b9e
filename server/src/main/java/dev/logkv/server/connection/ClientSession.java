package dev.logkv.server.connection;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.Command;
import dev.logkv.server.storage.Bytes;
import org.jspecify.annotations.Nullable;

/** What a client's commands have set on its connection. */
public final class ClientSession {
    private WatchedKeys watched = new WatchedKeys();

    private int database;
    private boolean resp3;
    private @Nullable User user;
    private byte[] name = Bytes.EMPTY;
    private byte[] libraryName = Bytes.EMPTY;
    private byte[] libraryVersion = Bytes.EMPTY;
    private boolean noEvict;
    private boolean noTouch;
    private boolean monitoring;
    private boolean readOnly;
    private @Nullable Transaction transaction;
    private @Nullable Tracker tracker;
    private @Nullable Command lastCommand;
    private int subscriptions;
    private long registeredBytes;
    private boolean quitting;
    private boolean hasUsedLeader;
    private boolean isSentinelClient;

    /** The number of the current request, from 1 on. */
    private long requestNumber;

    /** The number of the last request whose reply is discarded. */
    private long lastMutedRequest = -1;

    ClientSession(@Nullable User user) {
        this.user = user;
    }

    /** Returns the {@linkplain ClientCaller#session session} in which a command runs. */
    public static ClientSession of(Call call) {
        return ((ClientCaller) call.caller()).session();
    }

    /** Starts the next request. The reply to the previous one must have been queued. */
    public void beginRequest() {
        requestNumber++;
        if (tracker != null && transaction == null) {
            tracker.beginRequest(lastCommand);
        }
    }

    public long requestNumber() {
        return requestNumber;
    }

    /** Returns the command of the latest request, or null if there is none or it was unknown. */
    public @Nullable Command lastCommand() {
        return lastCommand;
    }

    public void setLastCommand(@Nullable Command command) {
        lastCommand = command;
    }

    public int database() {
        return database;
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

    /** Returns the user, or null before authentication. */
    public @Nullable User user() {
        return user;
    }

    /** Returns whether the session's user may run a request now. A denial is not logged. */
    public boolean permits(Command command, byte[][] request) {
        return user != null && user.check(command, request, database) == null;
    }

    public void setUser(@Nullable User user) {
        this.user = user;
    }

    /** Returns the user's name. Like Redis, this is the default user's before authentication. */
    public String userName() {
        return user == null ? User.DEFAULT_NAME : user.name();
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

    /** Returns whether the client is evicted last when all clients' buffers exceed their limit. */
    public boolean isNoEvict() {
        return noEvict;
    }

    public void setNoEvict(boolean noEvict) {
        this.noEvict = noEvict;
    }

    /** Returns whether commands other than {@code TOUCH} leave keys' access times unchanged. */
    public boolean isNoTouch() {
        return noTouch;
    }

    public void setNoTouch(boolean noTouch) {
        this.noTouch = noTouch;
    }

    /** Returns whether the client has sent {@code MONITOR}. */
    public boolean isMonitoring() {
        return monitoring;
    }

    public void setMonitoring(boolean monitoring) {
        this.monitoring = monitoring;
    }

    /** Returns whether a replica that does not lead may serve reads, which may be stale. */
    public boolean isReadOnly() {
        return readOnly;
    }

    public void setReadOnly(boolean readOnly) {
        this.readOnly = readOnly;
    }

    /** Returns whether a command has run on this node's data while the node led its shard. */
    public boolean hasUsedLeader() {
        return hasUsedLeader;
    }

    public void markUsedLeader() {
        hasUsedLeader = true;
    }

    /** Returns whether the client uses this node as a Redis Sentinel, not as a data server. */
    public boolean isSentinelClient() {
        return isSentinelClient && !hasUsedLeader;
    }

    public void setSentinelClient(boolean is) {
        isSentinelClient = is;
    }

    /**
     * Sets whether the client gets replies, from the current request on. Push messages are
     * unaffected.
     */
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

    public void beginTransaction() {
        transaction = new Transaction();
    }

    /** Drops the transaction, if there is one, and the watched keys. */
    public void endTransaction() {
        transaction = null;
        watched.clear();
    }

    /**
     * Like {@link #endTransaction}, but returns the watched keys, which still detect changes. The
     * caller either clears them or passes them to {@link #restoreTransaction}.
     */
    public WatchedKeys detachTransaction() {
        WatchedKeys detached = watched;
        transaction = null;
        watched = new WatchedKeys();
        return detached;
    }

    public void restoreTransaction(Transaction detached, WatchedKeys detachedKeys) {
        transaction = detached;
        watched = detachedKeys;
    }

    public WatchedKeys watched() {
        return watched;
    }

    /** Returns the options for client-side caching, or null if tracking is off. */
    public @Nullable Tracker tracker() {
        return tracker;
    }

    /**
     * Sets the options for client-side caching. Commands must use the node's {@code Tracking}
     * instead, which calls this method and also registers the client.
     */
    public void setTracker(@Nullable Tracker tracker) {
        this.tracker = tracker;
    }

    /** Returns the id of the client that gets the invalidations, 0 for this one, or -1 for none. */
    public long redirect() {
        return tracker == null ? -1 : tracker.redirect();
    }

    /** Returns whether the client has subscribed to a channel or a pattern. */
    public boolean isSubscribed() {
        return subscriptions > 0;
    }

    /**
     * Accounts for the memory of a name, such as a channel, that the server stores for this client.
     *
     * @param sign +1 when the name is added, -1 when it is removed
     */
    public void register(byte[] retained, boolean isSubscription, int sign) {
        registeredBytes += sign * ((long) retained.length + Caller.REGISTRATION_BYTES);
        subscriptions += isSubscription ? sign : 0;
    }

    /** Closes the connection after the reply to the current command. */
    public void quit() {
        quitting = true;
    }

    public boolean isQuitting() {
        return quitting;
    }

    /** Returns an action that restores the settings that a transaction or a script can change. */
    public Runnable save() {
        User savedUser = user;
        int savedDatabase = database;
        boolean savedResp3 = resp3;
        byte[][] savedNames = {name, libraryName, libraryVersion};
        boolean savedNoEvict = noEvict;
        boolean savedNoTouch = noTouch;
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
            noTouch = savedNoTouch;
            readOnly = savedReadOnly;
            lastMutedRequest = savedMuted;
        };
    }

    /** Returns a session with the same settings and transaction, but without watched keys. */
    public ClientSession copy() {
        assert isCopyable();
        var copy = new ClientSession(user);
        copy.database = database;
        copy.resp3 = resp3;
        copy.name = name;
        copy.libraryName = libraryName;
        copy.libraryVersion = libraryVersion;
        copy.noEvict = noEvict;
        copy.noTouch = noTouch;
        copy.readOnly = readOnly;
        copy.transaction = transaction;
        copy.lastCommand = lastCommand;
        return copy;
    }

    /** Returns whether data commands would behave the same on a {@link #copy} of this session. */
    boolean isCopyable() {
        return tracker == null && !isMuted() && (transaction == null || watched.isClear());
    }

    /** Returns whether the reply to the current request is discarded. */
    boolean isMuted() {
        return requestNumber <= lastMutedRequest;
    }

    long retainedBytes() {
        return registeredBytes
                + name.length
                + libraryName.length
                + libraryVersion.length
                + watched.bytes()
                + (transaction == null ? 0 : transaction.bytes());
    }
}
