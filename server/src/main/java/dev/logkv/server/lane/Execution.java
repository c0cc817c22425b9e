package dev.logkv.server.lane;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Wait;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientCaller;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Gather;
import dev.logkv.server.connection.LargeReply;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Retry.Place;
import dev.logkv.server.connection.WatchedKeys;
import dev.logkv.server.keyspace.CommandTrace;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.node.Acl;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.Postponed.Reason;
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
 * The state of one attempt to run a request, including the nested commands of a transaction or
 * script. Connection and server commands reach their {@link Lane} only through this class. Data
 * commands see it only as a {@link Caller}.
 *
 * <p>An attempt may be undone and repeated; {@link Postponed.Reason} lists the reasons.
 */
public final class Execution implements ClientCaller {
    /**
     * Once a transaction or script has run this many commands, it no longer parks, because
     * repeating the commands after each cache miss would take too long.
     */
    private static final int PARKING_COMMANDS_MAX = 1 << 14;

    private final Workspace work;
    private final Savepoints savepoints;
    private final Client client;
    private final ClientSession session;
    private final boolean isOffloaded;
    private final Run request;
    private final long seed;
    private final Tally tally;

    /** Where the innermost running command comes from. */
    private Acl.Origin origin = Acl.Origin.REQUEST;

    /**
     * The actions registered with {@link #onUndo}, which run in reverse order; null if there are
     * none.
     */
    private @Nullable List<Runnable> undoLog;

    private @Nullable CompletableFuture<Consumer<ReplyBuffer>> laterReply;
    private @Nullable CommandTrace trace;
    private @Nullable Bytes receiptKey;
    private boolean hasWritten;
    private boolean mayPark;
    private int commandCount;

    /** True once it is known that the request cannot be restarted on a shard thread. */
    private boolean mustStay;

    private SpaceCheck.@Nullable Script script;

    /**
     * The reads that run after the commit (see {@link DeferredReads}), or null if there are none.
     */
    private @Nullable List<LargeReply.Part> deferred;

    private DeferredReads.@Nullable View view;

    /** The innermost command that has missed the cache, if the request is to park. */
    private @Nullable Step missed;

    /**
     * Creates the state of one attempt.
     *
     * @param copy a copy of the client's session when running on a shard thread; otherwise null
     * @param seed the seed for all random choices of the request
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
        tally = new Tally(work);
        session = copy == null ? client.session() : copy;
        isOffloaded = copy != null;
        // Decide this now for EXEC: mayOffload inspects the session's transaction, which EXEC has
        // removed by the time beginSpill is called.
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
     * Returns whether the request runs on a shard thread, where it must not use the server's shared
     * state or change the client.
     */
    public boolean isOffloaded() {
        return isOffloaded;
    }

    /** Throws {@link Postponed} on a shard thread, so that the request runs on the event loop. */
    public void requireLoop() {
        if (isOffloaded) {
            throw new Postponed(Reason.LOOP);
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

    @Override
    public boolean mayContinueLater() {
        return !isNested() && request.gather() == null;
    }

    @Override
    public void changeMemory(Runnable change, Runnable undo) {
        change.run();
        onUndo(undo);
    }

    /** Returns whether the running command is part of a transaction or a script. */
    public boolean isNested() {
        return origin != Acl.Origin.REQUEST;
    }

    /**
     * Returns whether a blocking pop should store a receipt, with which {@link Deliveries} can undo
     * it after a failover. A pop inside a transaction or script gets none, because it cannot be
     * undone alone.
     */
    @Override
    public boolean wantsReceipt() {
        return work.deliveries() != null && !isNested();
    }

    @Override
    public boolean mustAwaitReceipt() {
        return wantsReceipt() && Objects.requireNonNull(work.deliveries()).isDraining();
    }

    @Override
    public void keepReceipt(byte[] receipt) {
        receiptKey = Objects.requireNonNull(work.deliveries()).store(receipt);
    }

    /**
     * If a blocking pop has stored a receipt (see {@link #wantsReceipt}), passes the receipt to
     * {@link Deliveries}, which awaits the client's confirmation. Call this only after the
     * command's reply has been queued.
     */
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
     * @throws Postponed if the request must run again; the caller must let it propagate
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

    /**
     * Applies an update to statistics or a log. The update is discarded if the request is undone,
     * so that the retry is not counted twice.
     */
    public void record(Runnable change) {
        tally.hold(change);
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

    /** Returns the outcome of the request's call, whose handler has completed. */
    Outcome outcomeOf(Call call) {
        Wait wait = call.requestedWait();
        if (laterReply != null) {
            return new Outcome.Later(laterReply);
        }
        if (call.isUnfinished()) {
            return new Outcome.Unfinished();
        }
        return wait == null ? Outcome.REPLIED : new Outcome.Blocked(wait);
    }

    Run request() {
        return request;
    }

    Tally tally() {
        return tally;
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

    /**
     * Prepares the request to <i>spill</i>, that is, to write its data in several commits. Returns
     * null, unless the request should first move: from the event loop to a shard thread, so that
     * the commits do not block the loop, or from a shard thread to the loop, where one commit may
     * suffice.
     */
    @Nullable Postponed beginSpill() {
        if (isOffloaded
                ? request.place() != Place.THREAD
                : !mustStay && (runsTransaction() || mayOffload())) {
            return new Postponed(isOffloaded ? Reason.SPILL : Reason.THREAD);
        }
        mayPark = false;
        return null;
    }

    /** Returns the disk space check of the calling script, or null outside a script. */
    SpaceCheck.@Nullable Script script() {
        return isInScript() ? script : null;
    }

    /** Returns the deferred reads, whose results are inserted into the reply after the commit. */
    List<LargeReply.Part> deferred() {
        return deferred == null ? List.of() : deferred;
    }

    /** Returns the frozen keyspace of the latest deferred read, or null. */
    DeferredReads.@Nullable View view() {
        return view;
    }

    void defer(DeferredReads.View used, LargeReply.Part part) {
        List<LargeReply.Part> parts = deferred == null ? new ArrayList<>() : deferred;
        deferred = parts;
        view = used;
        parts.add(part);
        onUndo(() -> {
            view = null;
            parts.removeLast().read().close();
        });
    }

    /**
     * Marks the request as not repeatable. From now on it blocks on disk reads instead of parking.
     */
    public void forbidParking() {
        mustStay = true;
        mayPark = false;
    }

    /** Records the command that has missed the cache, which the loaders rehearse. */
    void noteMiss(Call call, long commandSeed) {
        missed = stepOf(call, commandSeed, true);
    }

    Step stepOf(Call call, long commandSeed, boolean isRehearsal) {
        return new Step(
                call.command(),
                call.request(),
                session.user(),
                database(),
                nextScanSlot(),
                isInScript(),
                knowsRedis72(),
                commandSeed,
                isRehearsal);
    }

    Step missed() {
        return Objects.requireNonNull(missed);
    }

    /** Returns the trace of the request's command, which must have ended without being undone. */
    CommandTrace trace() {
        return Objects.requireNonNull(trace);
    }

    void setTrace(CommandTrace ended) {
        trace = ended;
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

    boolean mayOffload() {
        return !isOffloaded && request.place() != Place.LOOP && work.mayOffload(client, request);
    }

    private void refuseIfNested() {
        if (isNested()) {
            throw CommandException.notInTransaction();
        }
    }
}
