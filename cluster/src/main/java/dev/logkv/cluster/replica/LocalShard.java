package dev.logkv.cluster.replica;

import dev.logkv.Stats;
import dev.logkv.cluster.base.Activity;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.base.UnusableException;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.placement.Reports;
import dev.logkv.cluster.raft.RaftDirectory;
import dev.logkv.server.spi.Shortage;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Manages this node's replica of one shard on a dedicated thread: opens, maintains, repairs or
 * deletes the replica, as the cluster's {@link Placement} requires. Thread-safe.
 *
 * <p>Whatever is wrong with a store, the remedy is the same: it is replaced by a snapshot from
 * another replica, and the group is restarted on the new store. A new replica is treated as a
 * replica whose store is missing. A snapshot copy may take several <i>passes</i>, each of which
 * resumes the previous pass. The old store is deleted only when the new store is durable and its
 * first complete pass has been verified. A crash between the deletion and the rename leaves no
 * store, so the snapshot is copied again.
 *
 * <p>A replica is deleted only when it is no longer assigned, and a leader reports a committed
 * configuration without it that is at least as new as the replica's own configuration. Until then
 * the shard may need its vote.
 */
public final class LocalShard {
    private static final long STEP_MILLIS = 100;
    private static final long URGENT_STEP_MILLIS = 10;
    private static final long RETRY_MILLIS = 500;
    private static final long BACKOFF_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int BACKOFF_DOUBLINGS_MAX = 6;

    /**
     * The number of passes without progress after which a snapshot copy restarts from another
     * source.
     */
    private static final int RESUMPTIONS_MAX = 3;

    private static final long MEASURE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private record Running(
            ShardReplica replica,
            Leadership leadership,
            LogRetention retention,
            Stalemate stalemate,
            Watchdog watchdog) {}

    private final ShardDirectory directory;
    private final ShardId shard;
    private final RaftDirectory raft;
    private final Path storePath;
    private final Path incoming;
    private final ShardResources resources;
    private final ClusterView view;
    private final NodeClock clock;
    private final ReplicaListener listener;
    private final Origin origin;
    private final Problems problems;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;

    private volatile @Nullable Running running;
    private volatile @Nullable SnapshotFetch fetch;

    /** Why the replica needs a snapshot; null if it does not. */
    private volatile @Nullable String defect;

    private volatile long storeBytes;
    private volatile long headroomBytes = Long.MAX_VALUE;

    // Only the shard's thread uses the following fields.
    private long measuredNanos;
    private int attempts;

    /**
     * The applied index of the snapshot that the leader offered when it confirmed that this replica
     * is not a voter, or -1 without such a confirmation. Only a replica without Raft files needs
     * the confirmation; see {@link #isCleared}.
     */
    private long clearedIndex = -1;

    /**
     * The number of consecutive snapshot passes that failed without progress. Each failure doubles
     * the retry delay, because every pass makes the source node create a checkpoint.
     */
    private int failedCopies;

    private long nextCopyNanos;

    /** An incomplete snapshot copy that has made progress and should be resumed, or null. */
    private @Nullable SnapshotFetch unfinished;

    public LocalShard(
            ShardDirectory directory,
            ShardResources resources,
            ClusterView view,
            NodeClock clock,
            ReplicaListener listener) {
        this.directory = directory;
        this.resources = resources;
        this.view = view;
        this.clock = clock;
        this.listener = listener;
        shard = directory.shard();
        raft = directory.raft();
        storePath = directory.store();
        incoming = directory.incoming();
        origin = new Origin(directory, resources, view);
        problems = new Problems(clock);
        nextCopyNanos = clock.nanos();
        measuredNanos = clock.nanos() - MEASURE_NANOS;
        thread =
                Thread.ofPlatform()
                        .name("logkv-shard-" + shard.index())
                        .daemon()
                        .unstarted(Shortage.guard(this::run, this::fail));
    }

    public void start() {
        thread.start();
    }

    /** Returns whether the replica has been closed or deleted, or its group superseded. */
    public boolean hasEnded() {
        return thread.getState() == Thread.State.TERMINATED;
    }

    public void beginClose() {
        closing.countDown();
        view.activity().record();
    }

    public boolean awaitClose(Duration timeout) throws InterruptedException {
        return thread.join(timeout);
    }

    public @Nullable ShardReplica replica() {
        Running current = running;
        return current == null ? null : current.replica();
    }

    /**
     * Returns whether this replica might own a hash slot. Returns false if the replica needs a
     * snapshot. Otherwise returns true if the replica is not open yet, or if its slot range
     * contains the slot.
     */
    public boolean mayHave(int slot) {
        ShardReplica replica = replica();
        return defect == null && (replica == null || replica.slots().contains(slot));
    }

    /**
     * Runs the {@link Watchdog}, which reacts to a slow or hung disk and never blocks. Only the
     * node's periodic tick calls this.
     */
    public void watch() {
        Running current = running;
        if (current != null) {
            current.watchdog().step();
        }
    }

    /** Returns the disk space left for writes, or {@link Long#MAX_VALUE} if no store is open. */
    public long headroomBytes() {
        return headroomBytes;
    }

    public Report.Copy report(long nodeMillis) {
        ShardReplica replica = replica();
        SnapshotFetch copying = fetch;
        boolean serves = replica != null && replica.servedTime(nodeMillis) != null;
        return new Report.Copy(
                shard.index(),
                replica != null && defect == null,
                serves,
                replica == null ? 0 : replica.group().term(),
                copying != null
                        ? copying.index()
                        : replica == null ? -1 : replica.replicaStore().applied().index(),
                replica == null ? Report.Configuration.UNKNOWN : replica.configuration(),
                replica != null && serves ? replica.group().lags() : Map.of(),
                copying == null ? storeBytes : copying.progressBytes(),
                copying == null ? 0 : copying.totalBytes());
    }

    private void run() {
        try {
            try {
                origin.setAsideSuperseded();
                DurableFiles.deleteTree(incoming);
                while (!isClosing() && !isSuperseded() && !mayDelete()) {
                    pause(step());
                }
            } finally {
                stop();
            }
            if (!isClosing() && !isSuperseded()) {
                origin.discardClone();
                DurableFiles.deleteTree(directory.root());
                Problems.info(
                        shard + ": deleted this node's replica, which has moved to another node");
            }
        } catch (IOException | InterruptedException e) {
            fail(e);
        }
    }

    /** Waits for the next step, which is due later on an idle node. */
    private void pause(long millis) throws InterruptedException {
        if (view.activity().isIdle()) {
            view.activity().awaitWhileIdle(Activity.IDLE_INTERVAL);
        } else {
            var _ = closing.await(millis, TimeUnit.MILLISECONDS);
        }
    }

    private void fail(Throwable cause) {
        listener.fail(shard + " has failed", cause);
    }

    /**
     * Opens, replaces or maintains the replica, and returns the milliseconds until the next step.
     */
    private long step() throws IOException {
        Running current = running;
        try {
            if (current == null && defect == null) {
                open();
            } else if (current == null) {
                replaceStore(raft.exists() ? raft.indexMin() : clearedIndex);
            } else if (!current.replica().group().isAlive()) {
                stop(); // Ratis has closed the group, as it does for a removed member
                return RETRY_MILLIS;
            } else {
                maintain(current);
            }
            ShardReplica replica = replica();
            return defect == null && (replica == null || replica.isNewGroup())
                    ? URGENT_STEP_MILLIS
                    : STEP_MILLIS;
        } catch (RetryException e) {
            if (!isClosing()) {
                problems.warn(shard + ": " + e.getMessage());
            }
            return RETRY_MILLIS;
        } catch (OutOfMemoryError e) {
            // Retry only if a running replica could not start a thread. A failure while opening is
            // fatal, because a partly started Raft group cannot be started again.
            if (current == null || !Shortage.isOfThreads(e)) {
                throw e;
            }
            problems.warn(shard + ": cannot start a thread, and will try again: " + e.getMessage());
            return RETRY_MILLIS;
        }
    }

    private void open() throws IOException {
        if (!raft.exists() && origin.awaitsClone()) {
            return;
        }
        try {
            ReplicaStore store =
                    raft.exists()
                            ? ReplicaStore.open(
                                    storePath, shard, resources.storeOptions().apply(directory))
                            : origin.begin();
            if (store == null) {
                defect = "this node has no replica";
                return;
            }
            try {
                origin.recordStart();
                raft.alignWith(store.applied().position(), store.configuration());
                var replica = new ShardReplica(store, raft, resources, view, clock, listener);
                running =
                        new Running(
                                replica,
                                new Leadership(replica, view, clock, listener),
                                new LogRetention(
                                        replica, raft, resources.memoryBytes(), view, clock),
                                new Stalemate(replica, view, clock),
                                new Watchdog(replica, resources.electionTimeout(), view, clock));
                listener.attach(replica);
                listener.changed();
            } catch (IOException | RuntimeException e) {
                // Rethrow a lack of memory or threads, so that it is not reported as corrupt files.
                Shortage.rethrow(e);
                throw new IOException(
                        "cannot start from "
                                + raft.root()
                                + ": "
                                + Problems.rootMessage(e)
                                + ". If these files are corrupt and the other replicas run, delete that directory; the shard is then copied again");
            } finally {
                if (running == null) {
                    store.close();
                }
            }
        } catch (UnusableException e) {
            setDefect(String.valueOf(e.getMessage()));
        }
    }

    private void maintain(Running current) throws IOException {
        ShardReplica replica = current.replica();
        if (clock.nanos() - measuredNanos >= MEASURE_NANOS) {
            measuredNanos = clock.nanos();
            Stats stats = replica.store().stats();
            storeBytes = stats.diskBytes();
            headroomBytes = replica.reportedHeadroomBytes();
            if (stats.readOnlyReason().isPresent()) {
                throw new IOException("the store is read-only: " + stats.readOnlyReason().get());
            }
            if (!stats.corruptFiles().isEmpty()) {
                setDefect("the store has corrupt files");
            }
        }
        if (replica.group().neededIndex() > replica.replicaStore().applied().index()) {
            setDefect("the leader's log no longer has the entries that this replica needs");
        }
        if (!replica.isNewGroup()) {
            origin.discardClone();
        }
        replica.group().shortenElectionTimer();
        if (current.stalemate().step()) {
            setDefect(
                    "this replica has missed a membership change or the creation of the shard, and no leader can be elected without its vote");
        }
        current.retention().step(storeBytes, headroomBytes < ShardReplica.RESERVE_BYTES);
        current.leadership().step(defect != null);
        if (defect != null && !replica.leads()) {
            replaceStore(
                    Math.max(
                            replica.replicaStore().applied().index(),
                            replica.group().neededIndex()));
        }
    }

    private void setDefect(String reason) {
        if (defect == null) {
            defect = reason;
            Problems.LOG.log(
                    Level.WARNING, shard + " needs a snapshot from another replica: " + reason);
        }
    }

    /**
     * Copies a snapshot from another replica, and restarts this replica on it. The old store and
     * its Raft group keep running until the copy is complete. Does nothing if no copy can start
     * now.
     *
     * @param indexMin the lowest applied index that the snapshot may have
     */
    private void replaceStore(long indexMin) throws IOException {
        Placement.Member source = chooseSource();
        if (source == null
                || clock.nanos() - nextCopyNanos < 0
                || !resources.fetches().tryAcquire()) {
            return;
        }
        SnapshotFetch copying =
                unfinished != null && unfinished.source().equals(source)
                        ? unfinished
                        : new SnapshotFetch(
                                resources.peers(),
                                source,
                                clock,
                                line -> Problems.info(shard + ": " + line),
                                () -> isClosing() || isSuperseded() || mayDelete());
        fetch = copying;
        try {
            copy(copying, indexMin);
            stop();
            inheritFeeds();
            DurableFiles.deleteTree(storePath);
            DurableFiles.move(incoming, storePath);
            if (!raft.exists()) {
                createRaftFiles();
            }
            Problems.info(
                    String.format(
                            Locale.ROOT,
                            "%s: installed a snapshot of %,d bytes from %s",
                            shard,
                            copying.totalBytes(),
                            source));
            unfinished = null;
            clearedIndex = -1;
            failedCopies = 0;
            defect = null;
            open();
        } finally {
            fetch = null;
            resources.fetches().release();
        }
    }

    /**
     * Runs one pass of a snapshot copy. A failed pass throws {@link RetryException}, so that a
     * faulty source node cannot stop this node.
     */
    private void copy(SnapshotFetch copying, long indexMin) throws IOException {
        try {
            copying.run(shard.index(), isCleared(), indexMin, incoming);
            Reports.Leader leader = view.reports().leader(shard.index());
            Report report = leader == null ? null : view.reports().last(leader.id());
            if (report != null && report.indexMin(shard.index()) > copying.index()) {
                throw new RetryException(
                        "the leader's log no longer reaches back to this snapshot; fetching the newer files next");
            }
        } catch (IOException | RuntimeException e) {
            if (copying.index() >= 0 || copying.equals(unfinished)) {
                clearedIndex = isCleared() ? clearedIndex : copying.index();
                failedCopies = copying.hasAdvanced() ? 0 : failedCopies + 1;
                nextCopyNanos =
                        clock.nanos()
                                + (BACKOFF_NANOS_MIN
                                        << Math.min(failedCopies, BACKOFF_DOUBLINGS_MAX));
            }
            if (copying.hasAdvanced() && !(e instanceof IOException)) {
                unfinished = copying;
            } else if (unfinished == null
                    || !unfinished.equals(copying)
                    || failedCopies >= RESUMPTIONS_MAX
                    || e instanceof IOException) {
                attempts++;
                unfinished = null;
                DurableFiles.deleteTree(incoming);
            }
            throw new RetryException(
                    "cannot get a snapshot from "
                            + copying.source()
                            + " yet: "
                            + Problems.rootMessage(e));
        }
    }

    /**
     * Copies the hold files, which record the positions of named change feeds, from the old store
     * to the new store. The new store then reports these feeds as lost. Otherwise it would treat a
     * returning consumer as new, and the consumer would silently miss changes.
     */
    private void inheritFeeds() throws IOException {
        if (!Files.isDirectory(storePath)) {
            return;
        }
        try (var holds = Files.newDirectoryStream(storePath, "feed%20*.hold")) {
            for (Path hold : holds) {
                Path copy = incoming.resolve(hold.getFileName());
                Files.copy(hold, copy, StandardCopyOption.REPLACE_EXISTING);
                DurableFiles.sync(copy);
            }
        }
        DurableFiles.sync(incoming);
    }

    private void createRaftFiles() throws IOException {
        try (ReplicaStore store =
                ReplicaStore.open(storePath, shard, resources.storeOptions().apply(directory))) {
            raft.create(Objects.requireNonNull(store.configuration()));
        } catch (UnusableException e) {
            throw new RetryException("the snapshot is unusable: " + e.getMessage());
        }
    }

    /**
     * Returns the node to copy a snapshot from, or null if there is none. Any running replica
     * qualifies once {@link #isCleared} is true. Until then only the leader does, because only the
     * leader knows whether this node is a voter.
     */
    private Placement.@Nullable Member chooseSource() {
        Placement placement = view.placement();
        Reports.Leader leader = view.reports().leader(shard.index());
        var sources = new ArrayList<Placement.Member>();
        for (Placement.Member member : placement.members()) {
            Report.Copy copy = view.reports().copy(member.id(), shard.index());
            if (leader != null && leader.id().equals(member.id())) {
                sources.addFirst(member);
            } else if (copy != null && copy.isRunning() && isCleared()) {
                sources.add(member);
            }
        }
        sources.removeIf(
                member -> member.id().equals(view.id()) || !view.reports().works(member.id()));
        if (unfinished != null && sources.contains(unfinished.source())) {
            return unfinished.source();
        }
        return sources.isEmpty() || !(isAssigned() || raft.exists())
                ? null
                : sources.get(attempts % sources.size());
    }

    /**
     * Returns whether this replica can start without having forgotten a vote: it still has its Raft
     * files, the leader has confirmed that it is not a voter, or it has never voted.
     */
    private boolean isCleared() {
        return raft.exists() || clearedIndex >= 0 || origin.hasUnusedVote();
    }

    /** Returns whether a recovery has given the shard another Raft group. */
    public boolean isSuperseded() {
        return !view.placement().shard(shard.index()).equals(shard);
    }

    private boolean isAssigned() {
        return view.placement().replicas().get(shard.index()).contains(view.id());
    }

    private boolean mayDelete() {
        Reports.Leader leader = isAssigned() ? null : view.reports().leader(shard.index());
        ShardReplica replica = replica();
        return leader != null
                && leader.copy().configuration().excludes(view.id())
                && (replica == null
                        || replica.configuration().index()
                                <= leader.copy().configuration().index());
    }

    private boolean isClosing() {
        return closing.getCount() == 0;
    }

    private void stop() throws IOException {
        ShardReplica replica = replica();
        if (replica == null) {
            return;
        }
        running = null;
        headroomBytes = Long.MAX_VALUE;
        try (ReplicaStore _ = replica.replicaStore()) {
            replica.stop();
            CompletableFuture<?> detached =
                    isClosing()
                            ? CompletableFuture.completedFuture(true)
                            : listener.detach(replica);
            while (!detached.isDone() && !isClosing()) {
                RetryException.pause();
            }
        }
        listener.changed();
    }
}
