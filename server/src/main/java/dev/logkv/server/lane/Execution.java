package dev.logkv.server.lane;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientCaller;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Gather;
import dev.logkv.server.connection.LargeReply;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Retry;
import dev.logkv.server.connection.Retry.Place;
import dev.logkv.server.connection.WatchedKeys;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.node.Acl;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.storage.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One request while it runs in a lane, with the commands that it nests. It is all that a handler on
 * connections or the server can reach of that lane. Handlers on data see it only as a {@link
 * Caller}.
 */
public final class Execution implements ClientCaller {
    /** A request with more commands would take too long to repeat for each read. */
    private static final int PARKING_COMMANDS_MAX = 1 << 14;

    private final Workspace work;
    private final Savepoints savepoints;
    private final Client client;
    private final ClientSession session;
    private final boolean isOffloaded;
    private final Run request;
    private final long seed;

    /** Where the innermost running command comes from. */
    private Acl.Origin origin = Acl.Origin.REQUEST;

    /** Reverses the changes to the server's own state, last first; null while there are none. */
    private @Nullable List<Runnable> undoLog;

    private @Nullable CompletableFuture<Consumer<ReplyBuffer>> laterReply;
    private @Nullable Bytes receiptKey;
    private boolean hasWritten;
    private boolean mayPark;
    private int commandCount;

    /** Whether it is known that it cannot start again on a shard thread. */
    private boolean mustStay;

    /** Where it runs next, if it was postponed for the size of its writes. */
    private @Nullable Place nextPlace;

    private SpaceCheck.@Nullable Script script;

    /** Null unless a read has been deferred. */
    private @Nullable List<LargeReply.Part> deferred;

    private DeferredReads.@Nullable View view;

    /** The innermost command that has missed the cache, if the request is to park. */
    private @Nullable Step missed;

    /**
     * The seed is that of all random choices of the request. For the copy, see {@link
     * Dispatcher#attempt}.
     */
    Execution(
            Workspace work,
            Savepoints savepoints,
            Client client,
            @Nullable ClientSession copy,
            Run request,
            long seed,
            boolean mayPark) {
        this.seed = seed;
        this.mayPark = mayPark;
        this.work = work;
        this.savepoints = savepoints;
        this.client = client;
        this.request = request;
        session = copy == null ? client.session() : copy;
        isOffloaded = copy != null;
        // EXEC takes its transaction out of the session, so a spill would ask too late.
        mustStay = runsTransaction() && !mayOffload();
    }

    public static Execution of(Call call) {
        return (Execution) call.caller();
    }

    @Override
    public Client client() {
        return client;
    }

    @Override
    public ClientSession session() {
        return session;
    }

    /**
     * Returns whether it runs on a shard thread, which must not use the node or change the client.
     */
    public boolean isOffloaded() {
        return isOffloaded;
    }

    /** Throws {@link Postponed} on a shard thread, so that the request runs on the event loop. */
    public void requireLoop() {
        if (isOffloaded) {
            throw new Postponed();
        }
    }

    /** Runs other tasks of the event loop now. They must not use the lane's data. */
    public void interrupt(Runnable tasks) {
        work.lane().interrupt(tasks);
    }

    @Override
    public int nextScanSlot() {
        return request.nextScanSlot();
    }

    @Override
    public boolean isInScript() {
        return origin == Acl.Origin.SCRIPT;
    }

    /** Returns whether the running command is part of a transaction or a script. */
    public boolean isNested() {
        return origin != Acl.Origin.REQUEST;
    }

    /** A pop inside a transaction cannot be undone alone. */
    @Override
    public boolean wantsReceipt() {
        return work.deliveries() != null && !isNested();
    }

    @Override
    public void keepReceipt(byte[] receipt) {
        receiptKey = Objects.requireNonNull(work.deliveries()).store(receipt);
    }

    /** Passes the receipt on, if there is one. The command's reply must have been queued. */
    void trackReceipt() {
        if (receiptKey != null) {
            Objects.requireNonNull(work.deliveries()).track(receiptKey, client);
        }
    }

    /**
     * Returns the current time in epoch microseconds, by the clock that expires this lane's keys.
     * Each call on a server returns more than the one before, also within a script.
     */
    public long uniqueMicros() {
        return work.roundClock().uniqueMicros();
    }

    /** Returns the slot by which the request was routed, or {@link Slots#NONE}. */
    public int slot() {
        return request.slot();
    }

    /**
     * Runs a command inside the current one. An ordinary error undoes only the inner command and
     * becomes its reply. A blocking command does not wait.
     *
     * @throws CommandException if the error must undo the outer command too
     * @throws dev.logkv.CacheMiss if the request is to park; the caller must let it pass
     */
    public void runNested(
            Command command, byte[][] arguments, ReplyBuffer reply, Acl.Origin inner) {
        Acl.Origin outer = origin;
        origin = inner;
        try {
            savepoints.invokeNested(this, command, arguments, reply, inner);
        } finally {
            origin = outer;
        }
    }

    /**
     * Starts an operation whose result is the reply to the running command. The client waits for
     * it. This must be the handler's last step, and the handler writes no reply.
     *
     * @param operation if its result fails, the reply is {@code ERR} and the failure's message
     * @param writer runs on the event loop
     * @throws CommandException inside a transaction, without starting the operation
     */
    public <T extends @Nullable Object> void replyLater(
            Supplier<CompletableFuture<T>> operation, BiConsumer<ReplyBuffer, T> writer) {
        refuseIfNested();
        laterReply = operation.get().thenApply(result -> reply -> writer.accept(reply, result));
    }

    /**
     * Runs an action on the event loop when the round's commit has ended, with any result.
     *
     * @throws CommandException inside a transaction, which could still be undone
     */
    public void afterCommit(Runnable action) {
        refuseIfNested();
        work.outbox().afterCommit(_ -> action.run());
    }

    /** Runs an action if the current command, or one that encloses it, is undone. */
    public void onUndo(Runnable action) {
        if (undoLog == null) {
            undoLog = new ArrayList<>();
        }
        undoLog.add(action);
    }

    /** Starts a run of a script, which may have the flag {@code allow-oom}. */
    public void beginScript(boolean allowsOom) {
        script = new SpaceCheck.Script(work.keyspace(), allowsOom);
    }

    /** Changes statistics or a log, unless the request parks and runs the command again. */
    public void record(Runnable change) {
        savepoints.record(change);
    }

    /** Makes the client watch a key of this lane; see {@link WatchedKeys#add}. */
    public void watch(Key key, boolean exists, long deadline) {
        work.watches().add(client.session().watched(), key, exists, deadline);
    }

    /**
     * Publishes a message once the outermost command has succeeded. Returns the number of receivers
     * on this node.
     */
    public long publish(Call call, Cluster.Publication publication) {
        return work.publisher().publish(call, publication);
    }

    @Nullable CompletableFuture<Consumer<ReplyBuffer>> laterReply() {
        return laterReply;
    }

    Run request() {
        return request;
    }

    long seed() {
        return seed;
    }

    /** Returns the seed of the next command, which is the same in each attempt. */
    long nextSeed() {
        return seed + commandCount++;
    }

    /** Returns false if the request has already run on another shard. */
    boolean isFirstPart() {
        Gather gather = request.gather();
        return gather == null || !gather.hasBegun();
    }

    boolean mayPark() {
        return mayPark && commandCount < PARKING_COMMANDS_MAX;
    }

    /** Prepares it for several commits, which must not hold up the event loop's other shards. */
    void beginSpill() {
        if (isOffloaded
                ? request.place() != Place.THREAD
                : !mustStay && (runsTransaction() || mayOffload())) {
            nextPlace = isOffloaded ? Place.LOOP_IF_SMALL : Place.THREAD;
            throw new Postponed();
        }
        mayPark = false;
    }

    /** Returns the request for the attempt after a postponed one, with the same random choices. */
    Run postponed() {
        Run next = request.retry() == null ? request.with(new Retry(seed)) : request;
        if (nextPlace != null || isOffloaded) {
            Objects.requireNonNull(next.retry())
                    .moveTo(Objects.requireNonNullElse(nextPlace, Place.LOOP));
        }
        return next;
    }

    boolean movesToThread() {
        return nextPlace == Place.THREAD;
    }

    /** Returns null unless a script has called the running command. */
    SpaceCheck.@Nullable Script script() {
        return isInScript() ? script : null;
    }

    /** Returns the reads that its reply leaves out. */
    List<LargeReply.Part> deferred() {
        return deferred == null ? List.of() : deferred;
    }

    /** Returns the data of the last of them, or null. */
    DeferredReads.@Nullable View view() {
        return view;
    }

    void defer(DeferredReads.View used, LargeReply.Part part) {
        List<LargeReply.Part> parts = deferred == null ? new ArrayList<>() : deferred;
        deferred = parts;
        view = used;
        parts.add(part);
        onUndo(
                () -> {
                    view = null;
                    parts.removeLast().read().close();
                });
    }

    /** Makes the rest of the request read inline, because it cannot be undone and repeated. */
    public void forbidParking() {
        mustStay = true;
        mayPark = false;
    }

    /** Notes a command that has missed, before those that enclose it are undone too. */
    void noteMiss(Call call, long commandSeed) {
        if (missed == null) {
            missed = stepOf(call, commandSeed);
        }
    }

    Step stepOf(Call call, long commandSeed) {
        return new Step(
                call.command(),
                call.request(),
                session.user(),
                database(),
                nextScanSlot(),
                isInScript(),
                knowsRedis72(),
                commandSeed);
    }

    Step missed() {
        return Objects.requireNonNull(missed);
    }

    void markWritten() {
        hasWritten = true;
    }

    /** Returns whether a command has changed data, other than by deleting expired keys. */
    boolean hasWritten() {
        return hasWritten;
    }

    int undoCount() {
        return undoLog == null ? 0 : undoLog.size();
    }

    void undoTo(int count) {
        while (undoLog != null && undoLog.size() > count) {
            undoLog.removeLast().run();
        }
    }

    private boolean runsTransaction() {
        return request.command().has(Flag.RUNS_TRANSACTION);
    }

    private boolean mayOffload() {
        return !isOffloaded && request.place() != Place.LOOP && work.mayOffload(client, request);
    }

    private void refuseIfNested() {
        if (isNested()) {
            throw CommandException.notInTransaction();
        }
    }
}
