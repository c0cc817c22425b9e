package dev.logkv.server.lane;

import dev.logkv.server.command.CommandTable;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.node.Node;
import dev.logkv.server.rank.RankIndex;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.search.index.Catalog;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Splitting;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds each {@link Lane}, and owns what the lanes share: the disk loader threads and the memory
 * budget for commits.
 */
public final class LaneFactory {
    /** A round ends after the command whose writes or replies reach this size. */
    private static final long ROUND_BYTES_MAX = 1 << 20;

    // The capacity that a lane's reply buffer keeps between rounds. It is large for the server's
    // first (home) lane, and small for the others, because a node may have many shards.
    private static final int HOME_BUFFER_BYTES = 4 << 20;
    private static final int SHARD_BUFFER_BYTES = 64 << 10;

    private final Node node;
    private final CommandTable commands;
    private final ShardThreads threads;
    private final int commandBytesMax;
    private final CommitMemory memory;
    private final Parking parking;

    /**
     * Creates the factory without starting any threads.
     *
     * @param syncs whether commits wait for an fsync
     * @param laneOfKey returns the lane that has a key or a bucket, or null if there is none
     */
    public LaneFactory(
            Node node,
            CommandTable commands,
            ShardThreads threads,
            boolean syncs,
            Function<byte[], @Nullable Lane> laneOfKey) {
        this.node = node;
        this.commands = commands;
        this.threads = threads;
        commandBytesMax = node.limits().commandBytesMax();
        memory = new CommitMemory(node.loop(), commandBytesMax);
        parking =
                new Parking(
                        node.loop(),
                        commands,
                        node.statistics(),
                        commandBytesMax,
                        syncs,
                        laneOfKey);
    }

    /**
     * Creates a lane.
     *
     * @param home the server's first lane, or null to create that lane
     * @param onIdle called when a round has ended and no further round is due
     */
    public Lane create(Backend backend, @Nullable Lane home, Consumer<Lane> onIdle) {
        return new Lane(home == null, onIdle, lane -> assemble(lane, backend, home));
    }

    /** Waits for the disk reads in flight, and ends their threads. Any thread may call this. */
    public void close() {
        parking.loaders().close();
    }

    private Lane.Parts assemble(Lane lane, Backend backend, @Nullable Lane home) {
        // Reserve a margin: a command may start in an almost full round, and the writes of both
        // must fit into one commit.
        long commitBytesMax = backend.committer().bytesMax();
        long marginBytes = Math.min(ROUND_BYTES_MAX, commitBytesMax / 4);
        long roundBytesMax = Math.min(marginBytes, commandBytesMax / 4);
        var overlay = new Overlay(backend.store(), commandBytesMax, commitBytesMax - marginBytes);
        Workspace work = workspace(lane, backend, home, overlay, roundBytesMax);
        Evictor evictor = evictor(work);
        var undoLog = new UndoLog(work, evictor);
        var events = new KeyEvents(work, node.tracking());
        work.keyspace().keepEventsIf(events::isObserved);
        var savepoints = new Savepoints(work, evictor, undoLog, node.acl(), node.tracking());
        var dispatcher = new Dispatcher(work, savepoints, events, node.acl());
        var offload = new Offload(work, dispatcher);
        var timer = new RoundTimer(node.statistics());
        var turns = new Turns(work, dispatcher, offload, timer);
        var chores = new Chores(chores(work, evictor), work, dispatcher);
        Runnable invalidate = () -> invalidateCaches(Objects.requireNonNullElse(home, lane));
        var round =
                new Round(work, dispatcher, turns, chores, undoLog, timer, marginBytes, invalidate);
        return new Lane.Parts(work, turns, chores, offload, round);
    }

    private Workspace workspace(
            Scheduler lane,
            Backend backend,
            @Nullable Lane home,
            Overlay overlay,
            long roundBytesMax) {
        var keyspace = new Keyspace(overlay, backend.shardCount());
        keyspace.indexes().parseWith(Catalog::new);
        var ranks = new RankIndex(node.ranks(), overlay);
        if (backend.committer() instanceof Replica replica) {
            ranks.follow(
                    replica, Layout.SCORES, () -> Loaders.post(node.loop(), lane::scheduleRound));
        }
        boolean isHome = home == null;
        boolean isSentinel = node.sentinelName() != null;
        var replies =
                new ReplyBuffer(commandBytesMax, isHome ? HOME_BUFFER_BYTES : SHARD_BUFFER_BYTES);
        var outbox =
                new Outbox(lane, node.clients(), node.statistics(), replies, isHome, isSentinel);
        var rehearsals = new Rehearsals(keyspace, backend, parking.loaders(), commandBytesMax);
        return new Workspace(
                lane,
                backend,
                keyspace,
                outbox,
                new Watches(),
                new BlockedClients(lane, keyspace, node.pause(), parking, node.loop()),
                new Publisher(node.pubSub(), node.cluster(), outbox, home),
                rehearsals,
                new Lookups(keyspace, backend, commands, rehearsals, parking.readsMax()),
                ranks,
                new Divisions(lane, node.loop(), overlay, rehearsals, parking),
                new CommandTimer(),
                new RoundClock(node.clock()),
                isSentinel && !isHome
                        ? new Deliveries(keyspace, outbox, parking, node.clock(), roundBytesMax)
                        : null,
                roundBytesMax,
                node.loop(),
                node.clock(),
                node.clients(),
                node.statistics(),
                node.failures(),
                node.pause(),
                node.ticker(),
                node.monitors(),
                node.slowLog(),
                threads,
                parking,
                memory);
    }

    /**
     * Creates the lane's evictor, or returns null unless the lane writes to a store with a disk
     * space limit.
     */
    private @Nullable Evictor evictor(Workspace work) {
        Backend backend = work.backend();
        if (node.diskBound().bytesMax() == 0 || !backend.ownsStore()) {
            return null;
        }
        long memoryBytes = commandBytesMax / Math.max(1, backend.shardCount());
        return new Evictor(work, node.diskBound(), memoryBytes);
    }

    /** Returns the lane's background tasks in the order in which they run. */
    private static List<Chore> chores(Workspace work, @Nullable Evictor evictor) {
        var chores = new ArrayList<Chore>();
        Optional.ofNullable(work.deliveries()).ifPresent(chores::add);
        Optional.ofNullable(evictor).ifPresent(chores::add);
        Splitting splitting = work.backend().splitting();
        if (splitting != null) {
            chores.add(new Splitter(work, splitting));
        }
        chores.add(new ExpirySweep(work));
        chores.add(new IndexBuilds(work));
        return chores;
    }

    private void invalidateCaches(Lane home) {
        if (node.tracking().clientCount() > 0) {
            home.submit(() -> node.tracking().invalidateAll(home.workspace().outbox()));
        }
    }
}
