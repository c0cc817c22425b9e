package dev.logkv.cluster.replica;

import dev.logkv.LogKV;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.placement.Clocks;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.raft.RaftDirectory;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.cluster.raft.Voter;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Headroom;
import dev.logkv.server.spi.NotCommittedException;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.SlotRange;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A running replica: a store and its Raft group. It commits the server's rounds while it leads; the
 * package's documentation says why that is linearizable. Rounds are begun and committed on one
 * thread of the server, and the methods that are not {@link Replica}'s may be called on any.
 */
public final class ShardReplica implements Replica {
    /** Applying more at once would take long enough to look like a hung disk. */
    private static final long EFFECTS_BYTES_MAX = 33 << 20;

    /** What fits into one entry. A cluster of format 1 has no fragments. */
    private static final long FORMAT_1_BYTES_MAX = 4 << 20;

    private static final int FRAGMENT_BYTES = 2 << 20;

    /** Disk space for the Raft log, and for the writes that follow a follower's last report. */
    public static final long RESERVE_BYTES = 32 << 20;

    /** Ratis caches the end of each log, and has a direct buffer that counts against -Xmx too. */
    public static final long HEAP_BYTES = 16 << 20;

    /** A bounded store reports its headroom only below this part of its bound. */
    private static final int LOW_HEADROOM_PART = 32;

    /** A proposal can wait for a hung disk, and in a shared pool would hold up other shards'. */
    private static final Executor OWN_THREAD = Thread::startVirtualThread;

    private final ShardId shard;
    private final ReplicaStore store;
    private final ShardMachine machine;
    private final RaftGroup group;
    private final ClusterView view;
    private final Headroom headroom;
    private final SplitState split;
    private final ReadIndex reads;
    private final CatchUp catchUp;

    /** Null unless it is suspended. Completes once no round of the leader is in progress. */
    private volatile @Nullable CompletableFuture<Boolean> suspension;

    // Only the thread that runs the round, which the server hands over between its threads.
    private Entry.@Nullable Basis basis;
    private Applied read;
    private long millis;
    private long epoch;

    /** Starts the group on a store that its log continues. */
    ShardReplica(
            ReplicaStore store,
            RaftDirectory directory,
            ShardResources resources,
            ClusterView view,
            NodeClock clock,
            ReplicaListener listener)
            throws IOException {
        this.store = store;
        this.view = view;
        shard = directory.shard();
        machine = new ShardMachine(store, resources.clones(), clock, listener);
        headroom = new Headroom(this::headroomBytes);
        read = store.applied();
        group = resources.raft().start(directory, machine);
        split = new SplitState(store, group);
        reads = new ReadIndex(group, resources.terms(), clock);
        catchUp = new CatchUp(group, store, resources.terms(), view, clock);
        machine.onApplied(catchUp::check);
    }

    @Override
    public int shard() {
        return shard.index();
    }

    @Override
    public LogKV store() {
        return store.store();
    }

    @Override
    public long bytesMax() {
        return isUpgraded() ? EFFECTS_BYTES_MAX : FORMAT_1_BYTES_MAX;
    }

    @Override
    public boolean hasRoomFor(long bytes) {
        return headroom.hasRoomFor(bytes);
    }

    @Override
    public CompletableFuture<Freshness> catchUp() {
        view.activity().record();
        return catchUp.request();
    }

    @Override
    public long appliedMillis() {
        return store.applied().millis();
    }

    @Override
    public long appliedTerm() {
        Applied applied = store.applied();
        return ((long) applied.shard().generation() << 40) + applied.term(); // terms restart
    }

    @Override
    public SlotRange slots() {
        return store.applied().slots();
    }

    @Override
    public IntSupplier trackReplication() {
        long index = store.applied().index();
        return () -> group.othersWith(index);
    }

    @Override
    public boolean observe(Observer observer) {
        store.observe(observer);
        return true;
    }

    @Override
    public SplitState splitting() {
        return split;
    }

    @Override
    public @Nullable Lead beginRound(long nodeMillis) {
        Applied applied = store.applied();
        long term = group.term(); // first, so that it is not a successor's
        Clocks.Time time = servedTime(nodeMillis);
        basis = null;
        split.beginRound();
        if (time == null) {
            CompletableFuture<Boolean> suspended = suspension;
            if (suspended != null) {
                suspended.complete(true); // rounds do not overlap
            }
            return null;
        }
        basis = new Entry.Basis(term, applied.accepted());
        if (!machine.begin(basis) || !applied.slots().equals(read.slots())) {
            epoch++;
        }
        read = applied;
        millis = Math.max(time.millis(), applied.millis());
        return new Lead(epoch, millis);
    }

    @Override
    public void advanceRound(long later) {
        millis = Math.max(millis, later);
    }

    @Override
    public CompletableFuture<@Nullable Void> commit(Effects effects) {
        Entry.Basis begun = Objects.requireNonNull(basis, "no round has begun");
        view.activity().record();
        basis = null;
        Entry round = split.entryOf(new Entry.Round(begun, millis, effects.buckets()));
        if (round instanceof Entry.Round
                && effects.buckets().isEmpty()
                && !effects.sawExpiry()
                && isUpgraded()) {
            return confirm(begun, round);
        }
        byte[] entry = round.encode();
        boolean fits = entry.length <= RaftGroup.ENTRY_BYTES_MAX;
        if (!fits && !isUpgraded()) {
            throw new IllegalArgumentException(
                    "the bucket names make the writes too large for a log entry");
        }
        headroom.count(effects);
        return fits ? machine.propose(group, begun, entry) : proposeFragments(begun, entry, 0);
    }

    /** It checks the timeout itself, because the node's tick may be waiting for the server. */
    @Override
    public void commitPart(Effects effects) {
        CompletableFuture<@Nullable Void> outcome = commit(effects);
        try {
            while (!outcome.thenApply(_ -> true)
                    .completeOnTimeout(false, 1, TimeUnit.SECONDS)
                    .join()) {
                checkTimeout();
            }
        } catch (CompletionException e) {
            // Even if this part is applied, the round is not.
            throw e.getCause() instanceof NotCommittedException cause
                    ? new NotCommittedException(String.valueOf(cause.getMessage()), false)
                    : e;
        }
        basis = machine.nextBasis();
    }

    /** Neither the network's thread nor the tick may wait for the log. */
    private CompletableFuture<@Nullable Void> confirm(Entry.Basis begun, Entry round) {
        var done = CompletableFuture.<@Nullable Void>completedFuture(null);
        return reads.confirm(read, begun.term())
                .<@Nullable Void>thenCompose(
                        isConfirmed ->
                                isConfirmed
                                        ? done
                                        : done.<@Nullable Void>thenComposeAsync(
                                                _ -> machine.propose(group, begun, round.encode()),
                                                OWN_THREAD));
    }

    private CompletableFuture<@Nullable Void> proposeFragments(
            Entry.Basis first, byte[] round, int number) {
        int from = number * FRAGMENT_BYTES;
        int to = from + Math.min(FRAGMENT_BYTES, round.length - from);
        var fragment =
                new Entry.Fragment(
                        first, number, to == round.length, Arrays.copyOfRange(round, from, to));
        CompletableFuture<@Nullable Void> outcome =
                machine.propose(group, first, fragment.encode());
        // The applying thread completes the outcome, and must not wait for the log.
        return fragment.isLast()
                ? outcome
                : outcome.<@Nullable Void>thenComposeAsync(
                        _ -> proposeFragments(machine.nextBasis(), round, number + 1), OWN_THREAD);
    }

    private boolean isUpgraded() {
        return view.placement().format() >= 2;
    }

    /** Gives up on a round that has been in flight for too long. */
    void checkTimeout() {
        reads.checkTimeout();
        catchUp.tick();
        machine.checkTimeout();
    }

    /** Commits an entry that is not a round, or fails with a {@link RetryException}. */
    public void commitAndWait(Entry entry) {
        try {
            if (group.propose(group.nextCall(), entry.encode())
                    .orTimeout(ShardMachine.DECISION_SECONDS, TimeUnit.SECONDS)
                    .join()) {
                return;
            }
        } catch (CompletionException _) {
            // reported below
        }
        throw new RetryException(
                shard + " has no leader that can reach a majority of its replicas");
    }

    /** Returns whether this replica leads, and has applied the entries of earlier terms. */
    public boolean leads() {
        return group.leads();
    }

    /** Returns the time at a reading of the node's clock, or null unless it may run rounds. */
    Clocks.@Nullable Time servedTime(long nodeMillis) {
        return !isSuspended() && leads()
                ? view.clocks().time(nodeMillis, group.hasOneVoter())
                : null;
    }

    /** Returns whether a split or a recovery has made the group, and it has seen no election. */
    boolean isNewGroup() {
        return shard.generation() != ShardId.FOUNDED && group.term() == 0;
    }

    /** Returns whether it was elected, and waits for an entry to be applied. */
    boolean isWaitingLeader() {
        return group.isElected() && (!leads() || machine.awaitsEntry());
    }

    /**
     * Lets no further round lead, because the leadership is about to move. The result completes
     * with the server's next round, which any waiting request starts.
     */
    CompletableFuture<Boolean> suspend() {
        var suspended = new CompletableFuture<Boolean>();
        suspension = suspended;
        return suspended;
    }

    void resume() {
        suspension = null;
    }

    public boolean isSuspended() {
        return suspension != null;
    }

    /** Returns the latest configuration. It is stable only once this replica has applied it. */
    public Report.Configuration configuration() {
        RaftGroup.Configuration latest = group.configuration();
        return new Report.Configuration(
                latest.index(),
                !latest.isJoint() && latest.index() <= store.applied().index(),
                latest.voters().stream().map(Voter::id).sorted().toList());
    }

    /** Returns the size of all entries that were applied since the start. */
    long appliedBytes() {
        return machine.appliedBytes();
    }

    public ReplicaStore replicaStore() {
        return store;
    }

    public RaftGroup group() {
        return group;
    }

    /** Stops the group. The store stays open. */
    void stop() throws IOException {
        var _ = suspend();
        try {
            group.stop();
        } finally {
            machine.stopped();
            reads.stop();
            catchUp.stop();
        }
    }

    /**
     * Returns the headroom that other nodes should know. A bounded store always has little, which
     * is no reason to warn or to place replicas elsewhere.
     */
    long reportedHeadroomBytes() {
        long bound = store().diskBytesMax();
        long bytes = ownHeadroomBytes();
        return bound != 0 && bytes - RESERVE_BYTES > bound / LOW_HEADROOM_PART
                ? Long.MAX_VALUE
                : bytes;
    }

    /** The Raft log of a bounded store has its own {@link DiskShare}. */
    private long ownHeadroomBytes() {
        long bytes = store().headroomBytes();
        return store().diskBytesMax() == 0 ? bytes : bytes + RESERVE_BYTES;
    }

    /** A replica whose disk fills up must stop, so the fullest one decides. */
    private long headroomBytes() {
        long bytes = ownHeadroomBytes();
        boolean coversOwnDisk = store().diskBytesMax() == 0;
        for (String id : view.placement().replicas().get(shard.index())) {
            Report report = view.reports().recent(id);
            if (report != null && !(coversOwnDisk && id.equals(view.id()))) {
                bytes = Math.min(bytes, report.headroomBytes());
            }
        }
        return bytes - RESERVE_BYTES;
    }
}
