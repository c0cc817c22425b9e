package dev.logkv.server.lane;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.AwaitedData;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Parsed;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Retry;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.rank.Division;
import dev.logkv.server.spi.Postponed;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps disk reads off the event loop. A request that misses the cache is undone and <i>parks</i>:
 * its client waits while loader threads read the data, and the request then runs again. To find all
 * the data, a loader may <i>rehearse</i> the command, that is, run it and discard the output.
 *
 * <p>This class decides whether a request may park and what is loaded for it. All lanes share one
 * instance. The package comment explains why retries are safe.
 */
final class Parking {
    /**
     * The most times that a single command may park. A rehearsal loads all data that the command
     * reads, so the command misses the cache again only if that data has been evicted.
     */
    private static final int PARKS_MAX = 4;

    /**
     * How often a script or a transaction may park. It parks once for each nested command whose
     * reads were not predicted.
     */
    private static final int NESTING_PARKS_MAX = 64;

    /**
     * A request no longer parks once its undone attempts have taken this long in total. Blocking on
     * the disk then delays other clients less than further retries.
     */
    private static final long UNDONE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * The longest time for which new requests may run ahead of a parked request whose data has been
     * loaded.
     */
    private static final long YIELD_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(3);

    /** The estimated heap size of a read that has not started. */
    private static final int READ_BYTES = 128;

    /**
     * The most reads for one parked client. With more, the loaded blocks would evict each other
     * before the retry.
     */
    private static final int READS_MAX = 4096;

    private final Loaders loaders;
    private final CommandTable commands;
    private final Statistics statistics;
    private final Function<byte[], @Nullable Lane> laneOfKey;
    private final int readsMax;
    private long prefetches;

    /**
     * Creates an instance without starting any threads.
     *
     * @param syncs whether commits wait for an fsync. If so, retries are not delayed in favor of
     *     new requests, so that the retries share one fsync
     * @param laneOfKey returns the lane that has a key or a bucket, or null if there is none
     */
    Parking(
            ScheduledExecutorService loop,
            CommandTable commands,
            Statistics statistics,
            int commandBytesMax,
            boolean syncs,
            Function<byte[], @Nullable Lane> laneOfKey) {
        this.commands = commands;
        this.statistics = statistics;
        this.laneOfKey = laneOfKey;
        loaders = new Loaders(loop, syncs ? 0 : YIELD_NANOS_MAX);
        readsMax = Math.min(commandBytesMax / 8 / READ_BYTES, READS_MAX);
    }

    Loaders loaders() {
        return loaders;
    }

    /** Returns how many reads one client may wait for. */
    int readsMax() {
        return readsMax;
    }

    /** Returns whether a request may be undone and parked if it misses. */
    static boolean mayPark(Run request) {
        Retry retry = request.retry();
        return retry == null
                || (retry.parks() < (nests(request) ? NESTING_PARKS_MAX : PARKS_MAX)
                        && retry.undoneNanos() < UNDONE_NANOS_MAX
                        && !retry.isGivenUp());
    }

    /**
     * Returns whether a request may park to load the data of later requests in its pipeline. One
     * park is reserved for its own data.
     *
     * @param request the request, or null if it has not been admitted yet
     */
    static boolean mayParkForOthers(@Nullable Run request) {
        Retry retry = request == null ? null : request.retry();
        return retry == null || retry.parks() < PARKS_MAX - 1;
    }

    /** Returns whether a request that was undone for this reason parks. */
    static boolean parksFor(Postponed.Reason reason) {
        return reason == Postponed.Reason.DISK
                || reason == Postponed.Reason.RANK_TREE
                || reason == Postponed.Reason.LARGE_COMMAND;
    }

    /** Makes a client wait until a rank tree is built. */
    void awaitRankTree(Workspace work, Attempt attempt, Retry retry, Division.Pending pending) {
        Client client = attempt.execution().client();
        retry.countUndone(Math.max(attempt.nanos(), UNDONE_NANOS_MAX / NESTING_PARKS_MAX));
        Runnable cancel = work.divisions().add(pending.division(), client::resume, retry::giveUp);
        park(client, new Waiting(Reason.RANK_TREE, READ_BYTES, cancel));
    }

    /** Makes a client wait until the large command that it has overtaken has ended. */
    void awaitWriter(EarlierState earlier, Client client) {
        park(client, new Waiting(Reason.LARGE_COMMAND, READ_BYTES, () -> {}));
        earlier.afterCommand(client::resume); // harmless if the client has ended
    }

    /**
     * Makes a client wait until the data of its request is loaded.
     *
     * @param miss the read that has failed, or null if the {@link Lookups} have foreseen the miss
     */
    @SuppressWarnings("ReferenceEquality") // the arguments identify a command
    void awaitDisk(Workspace work, Attempt attempt, Retry retry, @Nullable CacheMiss miss) {
        Client client = attempt.execution().client();
        Run request = attempt.execution().request();
        var reads = new ArrayList<>(takeLoads(request.parsed()));
        if (miss != null) {
            Step missed = attempt.execution().missed();
            reads.add(
                    missed.isRehearsable()
                            ? work.rehearsals().after(miss, missed, retry::giveUp)
                            : miss::load);
        }
        long prefetch = ++prefetches;
        Pipeline.walk(
                client,
                commands,
                (_, next, command, arguments, database) -> {
                    reads.addAll(takeLoads(next));
                    boolean isOwn = next == request.parsed();
                    if (miss != null
                            && arguments != request.arguments()
                            && (isOwn ? retry.parks() <= 1 : next.isNewTo(prefetch))) {
                        rehearse(Step.ahead(command, arguments, client, database), reads);
                    }
                    return reads.size() < readsMax;
                });
        retry.park(attempt.nanos());

        var load = new Loaders.Load(reads, client::resume);
        loaders.add(load);
        long bytes = (long) reads.size() * READ_BYTES;
        park(client, new Waiting(Reason.DISK, bytes, () -> loaders.cancel(load)));
    }

    private void park(Client client, Waiting wait) {
        statistics.add(Counter.TOTAL_PARKS, 1);
        client.beginWait(wait);
    }

    private static List<Runnable> takeLoads(Parsed request) {
        AwaitedData awaited = request.awaited();
        return awaited == null ? List.of() : awaited.takeLoads();
    }

    /**
     * Adds a rehearsal of a queued command to {@code reads}, if the command needs more data than
     * its keys' entries. After one cache miss that {@link Lookups} could not predict, the client's
     * next commands will probably miss too.
     */
    private void rehearse(@Nullable Step step, List<Runnable> reads) {
        if (step == null || !step.readsFurther()) {
            return;
        }
        Command command = step.command();
        List<byte[]> keys =
                command.usesBuckets() && !command.route().spansShards()
                        ? command.keys().keysOf(step.arguments())
                        : step.keys();
        Lane lane = keys.isEmpty() ? null : laneOfKey.apply(keys.getFirst());
        if (lane != null && !lane.isOffloaded()) {
            reads.add(lane.workspace().rehearsals().ahead(step));
        }
    }

    /**
     * Runs work that has missed the cache but cannot park, and lets it block on disk reads. The
     * whole lane waits meanwhile. Any thread may call this.
     */
    void readInline(Runnable work) {
        statistics.addInlineRead();
        CacheOnly.suspend(work);
    }

    /**
     * Evaluates a condition, and after a cache miss evaluates it again with {@link #readInline}.
     * The condition must be safe to repeat.
     */
    boolean testInline(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (CacheMiss _) {
            boolean[] result = {false};
            readInline(() -> result[0] = condition.getAsBoolean());
            return result[0];
        }
    }

    private static boolean nests(Run request) {
        return request.command().has(Flag.RUNS_SCRIPT)
                || request.command().has(Flag.RUNS_TRANSACTION);
    }
}
