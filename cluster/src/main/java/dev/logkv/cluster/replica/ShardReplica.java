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
import dev.logkv.server.spi.ReplicaUpkeep;
import dev.logkv.server.spi.SlotRange;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A running replica: a store and its Raft group. While it leads, it commits the server's rounds
 * (see docs/reference/glossary.md). The package documentation explains why that is linearizable.
 * One server thread at a time begins and commits rounds. Any thread may call the methods that
 * {@link Replica} does not declare.
 */
public final class ShardReplica implements Replica {
    /**
     * The maximum size of a round's writes. Applying a larger round would take so long that the
     * disk would appear to hang.
     */
    private static final long EFFECTS_BYTES_MAX = 33 << 20;

    private static final int FRAGMENT_BYTES = 2 << 20;

    /**
     * The disk space that is kept free for the Raft log, and for writes made since a follower last
     * reported its free space.
     */
    public static final long RESERVE_BYTES = 32 << 20;

    /**
     * The heap to budget for each replica. It covers Ratis's cache of the log's tail, and a direct
     * buffer, which also counts against -Xmx.
     */
    public static final long HEAP_BYTES = 16 << 20;

    /**
     * The divisor that defines a nearly full store. A store with a disk limit reports its real free
     * space to other nodes only when at most 1/32 of the limit is free.
     */
    private static final int LOW_HEADROOM_PART = 32;

    /**
     * Runs each proposal on a new virtual thread. A proposal can block on a hung disk, and in a
     * shared pool it would delay the proposals of other shards.
     */
    private static final Executor OWN_THREAD = Thread::startVirtualThread;

    private final ShardId shard;
    private final ReplicaStore store;
    private final ShardMachine machine;
    private final RaftGroup group;
    private final ClusterView view;
    private final NodeClock clock;
    private final Headroom headroom;
    private final SplitState split;
    private final ReadIndex reads;
    private final CatchUp catchUp;

    /** The last result of {@link #completeMillis}. */
    private final AtomicLong complete = new AtomicLong();

    /**
     * The result of {@link #suspend}, or null if the replica is not suspended. It completes once no
     * round that began as leader is in progress.
     */
    private volatile @Nullable CompletableFuture<Boolean> suspension;

    private volatile @Nullable Drain drain;

    // The state of the current round. Only the thread that runs the round uses these fields; the
    // server may hand a round from one of its threads to another.
    private Entry.@Nullable Basis basis;
    private Applied read;
    private long millis;
    private long epoch;

    /** Starts the replica's Raft group. The Raft log must resume where the store ends. */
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
        this.clock = clock;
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
        return EFFECTS_BYTES_MAX;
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
    public long completeMillis() {
        long proven = view.tracker().completeMillis(view.id(), shard.index());
        long now = Objects.requireNonNull(view.clocks().time(clock.millis(), true)).millis();
        // The result goes back only with the cluster's clock, because a restore distrusts
        // timestamps that are out of order.
        return proven == 0
                ? 0
                : complete.updateAndGet(earlier -> Math.min(now, Math.max(earlier, proven)));
    }

    @Override
    public long appliedTerm() {
        Applied applied = store.applied();
        // The generation is in the high bits, because terms restart in each new Raft group.
        return ((long) applied.shard().generation() << 40) + applied.term();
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
    public ReplicaUpkeep upkeep() {
        return store.upkeep();
    }

    @Override
    public void observe(Observer observer) {
        store.observe(observer);
    }

    @Override
    public SplitState splitting() {
        return split;
    }

    @Override
    public @Nullable Lead beginRound(long nodeMillis) {
        Applied applied = store.applied();
        // Read the term before checking leadership, so that it cannot be a later leader's term.
        long term = group.term();
        Clocks.Time time = servedTime(nodeMillis);
        basis = null;
        split.beginRound();
        if (time == null) {
            CompletableFuture<Boolean> suspended = suspension;
            if (suspended != null) {
                // Rounds do not overlap, so the last round that began as leader has ended.
                suspended.complete(true);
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
        Entry round = split.entryOf(new Entry.Round(begun, millis, Entry.Round.changesOf(effects)));
        if (round instanceof Entry.Round && effects.buckets().isEmpty() && !effects.sawExpiry()) {
            return confirm(begun, round);
        }
        byte[] entry = round.encode();
        boolean fits = entry.length <= RaftGroup.ENTRY_BYTES_MAX;

        headroom.count(effects);
        return fits ? machine.propose(group, begun, entry) : proposeFragments(begun, entry, 0);
    }

    /**
     * Commits one part of a large round, and waits for the outcome. This method checks the timeout
     * itself, because the node's tick, which normally does so, may be waiting for the server.
     */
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
            // Report a definite failure. Even if this part is applied later, the round as a whole
            // never commits.
            throw e.getCause() instanceof NotCommittedException cause
                    ? new NotCommittedException(String.valueOf(cause.getMessage()), false)
                    : e;
        }
        basis = machine.nextBasis();
    }

    /**
     * Confirms that a read-only round has read the newest state. If asking the voters does not
     * prove that, proposes the round as a log entry. The proposal gets its own thread, because the
     * answer arrives on a network thread or the node's tick, which must not block on the log.
     */
    private CompletableFuture<@Nullable Void> confirm(Entry.Basis begun, Entry round) {
        var done = CompletableFuture.<@Nullable Void>completedFuture(null);
        return reads.confirm(read, begun.term())
                .<@Nullable Void>thenCompose(isConfirmed ->
                        isConfirmed
                                ? done
                                : done.<@Nullable Void>thenComposeAsync(
                                        _ -> machine.propose(group, begun, round.encode()),
                                        OWN_THREAD));
    }

    /** Proposes a round that exceeds one log entry as a series of fragments, one at a time. */
    private CompletableFuture<@Nullable Void> proposeFragments(
            Entry.Basis first, byte[] round, int number) {
        int from = number * FRAGMENT_BYTES;
        int to = from + Math.min(FRAGMENT_BYTES, round.length - from);
        var fragment =
                new Entry.Fragment(
                        first, number, to == round.length, Arrays.copyOfRange(round, from, to));
        CompletableFuture<@Nullable Void> outcome =
                machine.propose(group, first, fragment.encode());
        // Propose the next fragment on a new thread. The outcome is completed by the thread that
        // applies entries, which must not block on the log.
        return fragment.isLast()
                ? outcome
                : outcome.<@Nullable Void>thenComposeAsync(
                        _ -> proposeFragments(machine.nextBasis(), round, number + 1), OWN_THREAD);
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

    /**
     * Returns the cluster's agreed time for a reading of this node's clock, or null if this replica
     * cannot run rounds as leader now.
     */
    Clocks.@Nullable Time servedTime(long nodeMillis) {
        return !isSuspended() && leads()
                ? view.clocks().time(nodeMillis, group.hasOneVoter())
                : null;
    }

    /**
     * Returns whether the Raft group was created by a split or a recovery and has had no election.
     */
    boolean isNewGroup() {
        return shard.generation() != ShardId.FOUNDED && group.term() == 0;
    }

    /**
     * Returns whether this replica is the elected leader and is waiting for an entry to be applied.
     */
    boolean isWaitingLeader() {
        return group.isElected() && (!leads() || machine.awaitsEntry());
    }

    /**
     * Stops this replica from beginning rounds as leader, before a leadership transfer. The result
     * completes at the server's next call of {@link #beginRound}, which any waiting request
     * triggers.
     */
    CompletableFuture<Boolean> suspend() {
        var suspended = new CompletableFuture<Boolean>();
        suspension = suspended;
        return suspended;
    }

    @Override
    public void beforeHandover(Drain next) {
        drain = next;
    }

    @Nullable Drain drain() {
        return drain;
    }

    void resume() {
        suspension = null;
    }

    public boolean isSuspended() {
        return suspension != null;
    }

    /**
     * Returns the Raft group's latest configuration (its voters). The result is marked as stable
     * only if this replica has applied the configuration, and it is not a joint configuration of
     * old and new voters.
     */
    public Report.Configuration configuration() {
        RaftGroup.Configuration latest = group.configuration();
        return new Report.Configuration(
                latest.index(),
                !latest.isJoint() && latest.index() <= store.applied().index(),
                latest.voters().stream().map(Voter::id).sorted().toList());
    }

    /** Returns the total size of the Raft log entries applied since this replica started. */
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
     * Returns the headroom (disk space left for writes) to report to other nodes. A store with a
     * disk limit reports {@link Long#MAX_VALUE} until it is nearly full. The limit keeps the real
     * headroom small, so reporting that value would cause needless warnings and move replicas to
     * other nodes.
     */
    long reportedHeadroomBytes() {
        long bound = store().diskBytesMax();
        long bytes = ownHeadroomBytes();
        return bound != 0 && bytes - RESERVE_BYTES > bound / LOW_HEADROOM_PART
                ? Long.MAX_VALUE
                : bytes;
    }

    /**
     * Returns the disk space left for writes to the local store. Callers subtract {@link
     * #RESERVE_BYTES} from the result. A store with a disk limit needs no such reserve, because its
     * Raft log has a separate {@link DiskShare}, so this method adds the same amount for that
     * store.
     */
    private long ownHeadroomBytes() {
        long bytes = store().headroomBytes();
        return store().diskBytesMax() == 0 ? bytes : bytes + RESERVE_BYTES;
    }

    /**
     * Returns the disk space left for writes to the shard: the minimum over its replicas, less the
     * reserve. The fullest replica sets the limit, because a replica whose disk fills up must stop.
     */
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
