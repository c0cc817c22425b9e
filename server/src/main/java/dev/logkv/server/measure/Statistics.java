package dev.logkv.server.measure;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The server's counters and gauges. Except for {@link #addInlineRead}, only the event loop writes
 * them, with opaque stores, which cost no more than plain ones. Any thread may read them without
 * waiting; two values need not be from the same point in time. {@code CONFIG RESETSTAT} sets the
 * counters to zero.
 */
public final class Statistics {

    /** A count that only grows. Its name in lower case is its field in {@code INFO}. */
    public enum Counter {
        TOTAL_CONNECTIONS_RECEIVED,
        /** Connections that were refused, because of {@code maxclients} or a shutdown. */
        REJECTED_CONNECTIONS,
        TOTAL_COMMANDS_PROCESSED,
        TOTAL_ERROR_REPLIES,
        TOTAL_NET_INPUT_BYTES,
        TOTAL_NET_OUTPUT_BYTES,
        EXPIRED_KEYS,
        /** Hash fields that were deleted because they expired. */
        EXPIRED_SUBKEYS,
        EVICTED_KEYS,
        KEYSPACE_HITS,
        KEYSPACE_MISSES,
        /** Clients that were closed because their input or their unread output exceeded a limit. */
        EVICTED_CLIENTS,
        /** Rounds (batches of commands that commit together) that ran at least one command. */
        TOTAL_ROUNDS,
        FAILED_COMMITS,
        /** Times that a request has waited for the disk while other clients were served. */
        TOTAL_PARKS,
        /** Commands and background sweeps that blocked the event loop on a disk read. */
        TOTAL_INLINE_READS,
        /** Reads that a follower has served although no leader had confirmed its data. */
        STALE_READS,
        /** Short pipelines during which other clients ran, because replies were left unread. */
        TOTAL_INTERRUPTED_PIPELINES
    }

    /** A current value. Its name in lower case is its field in {@code INFO}. */
    public enum Gauge {
        CONNECTED_CLIENTS,
        /** Clients that wait for a key, or for the end of a pause. */
        BLOCKED_CLIENTS,
        /** Clients whose request waits for a disk read, or for the end of a write stall. */
        PARKED_CLIENTS
    }

    /** A count that is kept for each command. */
    public enum CommandCounter {
        /** Executions, including those that failed. */
        CALLS,
        /**
         * The total execution time in nanoseconds. It includes parsing, but not waits or commits.
         */
        NANOS,
        /** Requests that were refused before their execution. */
        REJECTED_CALLS,
        FAILED_CALLS
    }

    private static final int ERROR_CODES_MAX = 128;
    private static final int COMMAND_COUNTERS = CommandCounter.values().length;

    private final AtomicLongArray counters = new AtomicLongArray(Counter.values().length);
    private final BusyThreads busyThreads = new BusyThreads();
    private final Samples samples = new Samples();
    private final UnsupportedCommands unsupported = new UnsupportedCommands();
    private final AtomicLongArray gauges = new AtomicLongArray(Gauge.values().length);
    private final Map<String, Long> errors = new ConcurrentHashMap<>();
    private volatile AtomicLongArray commands = new AtomicLongArray(0);
    private @Nullable Latencies latencies;
    private LongSupplier clock = () -> 0;
    private volatile Runnable progressListener = () -> {};

    // Confined to the event loop. A command's histogram is created at its first execution.
    private final LatencySpikes spikes = new LatencySpikes();
    private @Nullable Histogram[] durations = new Histogram[0];
    private boolean tracksDurations = true;
    private List<Command> writeCommands = List.of();
    private long writesBeforeReset;

    /**
     * Enables the latencies, which cost extra clock reads. Call it before the server starts.
     *
     * @param nanos {@link System#nanoTime}, or a test's clock
     */
    public Latencies measureLatencies(LongSupplier nanos) {
        clock = nanos;
        latencies = new Latencies(new Histogram(), new Histogram(), new Delays(nanos));
        return latencies;
    }

    /** Returns the time by which latencies are measured, or 0 if they are not. */
    public long nanos() {
        return clock.getAsLong();
    }

    /** Returns the latencies, or null unless {@link #measureLatencies} has enabled them. */
    public @Nullable Latencies latencies() {
        return latencies;
    }

    /** Sets the listener that runs when the event loop calls {@link #reportProgress}. */
    public void onProgress(Runnable listener) {
        progressListener = listener;
    }

    /** Reports that the calling thread is not stuck, although a long command occupies it. */
    public void reportProgress() {
        if (!busyThreads.renew(System.nanoTime())) {
            progressListener.run();
        }
    }

    public BusyThreads busyThreads() {
        return busyThreads;
    }

    public LatencySpikes spikes() {
        return spikes;
    }

    /** Returns the durations of a command, or null if there are none. Call it on the event loop. */
    public @Nullable Histogram histogram(Command command) {
        return durations[command.index()];
    }

    public boolean tracksDurations() {
        return tracksDurations;
    }

    public void setTracksDurations(boolean tracks) {
        tracksDurations = tracks;
    }

    public UnsupportedCommands unsupported() {
        return unsupported;
    }

    public Samples samples() {
        return samples;
    }

    /** Samples the command and network counters. The event loop calls this periodically. */
    public void sample(long nanos) {
        samples.add(
                nanos,
                get(Counter.TOTAL_COMMANDS_PROCESSED),
                get(Counter.TOTAL_NET_INPUT_BYTES),
                get(Counter.TOTAL_NET_OUTPUT_BYTES));
    }

    /** Counts a disk read that blocked a command. Unlike other updates, this is thread-safe. */
    public void addInlineRead() {
        counters.incrementAndGet(indexOf(Counter.TOTAL_INLINE_READS));
    }

    public long get(Counter counter) {
        return counters.getOpaque(indexOf(counter));
    }

    public long get(Gauge gauge) {
        return gauges.getOpaque(indexOf(gauge));
    }

    /** Returns one of a command's counters. {@link #start} must have been called. */
    public long get(Command command, CommandCounter counter) {
        return commands.getOpaque(indexOf(command, counter));
    }

    /**
     * Returns how many write commands have succeeded since the start, regardless of {@link #reset}.
     * Call it on the event loop.
     */
    public long writes() {
        long count = writesBeforeReset;
        for (Command command : writeCommands) {
            count += get(command, CommandCounter.CALLS) - get(command, CommandCounter.FAILED_CALLS);
        }
        return count;
    }

    /** Returns the number of error replies by their code, such as {@code WRONGTYPE}. */
    public SortedMap<String, Long> errors() {
        return new TreeMap<>(errors);
    }

    /** Sets all counters to zero. Must be called on the event loop. */
    public void reset() {
        writesBeforeReset = writes();
        for (int i = 0; i < counters.length(); i++) {
            counters.setOpaque(i, 0);
        }
        samples.clear();
        unsupported.clear();
        errors.clear();
        durations = new Histogram[durations.length];
        commands = new AtomicLongArray(commands.length());
    }

    public void start(CommandTable table) {
        writeCommands =
                table.declared().stream().filter(command -> command.has(Flag.WRITE)).toList();
        durations = new Histogram[table.declared().size()];
        commands = new AtomicLongArray(table.declared().size() * COMMAND_COUNTERS);
    }

    public void add(Counter counter, long amount) {
        add(counters, indexOf(counter), amount);
    }

    public void add(Gauge gauge, long amount) {
        add(gauges, indexOf(gauge), amount);
    }

    public void add(Command command, CommandCounter counter, long amount) {
        add(commands, indexOf(command, counter), amount);
    }

    /** Adds executions to a command's {@link #histogram}. */
    public void addDuration(Command command, long nanos, int count) {
        if (tracksDurations && count > 0) {
            Histogram histogram = durations[command.index()];
            if (histogram == null) {
                histogram = new Histogram();
                durations[command.index()] = histogram;
            }
            histogram.record(nanos, count);
        }
    }

    /** Counts an error reply under its code, which is the reply's first word. */
    public void addError(String reply) {
        add(Counter.TOTAL_ERROR_REPLIES, 1);
        String code = reply.split(" ", 2)[0];
        // Bound the number and form of the codes, because a script can return any text as an error.
        boolean isListed =
                errors.containsKey(code)
                        || (errors.size() < ERROR_CODES_MAX && code.matches("\\w{1,32}"));
        errors.merge(isListed ? code : "ERR", 1L, Long::sum);
    }

    private static void add(AtomicLongArray values, int index, long amount) {
        values.setOpaque(index, values.getPlain(index) + amount);
    }

    private static int indexOf(Command command, CommandCounter counter) {
        return command.index() * COMMAND_COUNTERS + indexOf(counter);
    }

    @SuppressWarnings("EnumOrdinal") // an index into an array that is never stored
    private static int indexOf(Enum<?> constant) {
        return constant.ordinal();
    }
}
