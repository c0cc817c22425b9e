package dev.logkv.engine.tree;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.compaction.HiddenTables;
import dev.logkv.engine.compaction.ManualCompaction;
import dev.logkv.engine.compaction.Outcome;
import dev.logkv.engine.compaction.Picker;
import dev.logkv.engine.compaction.PickerInput;
import dev.logkv.engine.compaction.Plan;
import dev.logkv.engine.compaction.Plan.TableOfRun;
import dev.logkv.engine.compaction.Progress;
import dev.logkv.engine.compaction.Recompression;
import dev.logkv.engine.compaction.StepContext;
import dev.logkv.engine.compaction.TreeTools;
import dev.logkv.engine.measure.Recorded;
import dev.logkv.engine.table.TableSettings;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.Signal;
import dev.logkv.engine.task.Task;
import dev.logkv.engine.version.Version;
import dev.logkv.engine.write.Faults;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The background compaction task of a store. It executes the steps that the {@link Picker} chooses,
 * one at a time, until no work is left. It also serves manual compactions and writers that wait for
 * disk space.
 */
public final class CompactionTask implements Task {

    /** A store with no writes for this long is idle, and is compacted more eagerly. */
    private static final long IDLE_MILLIS = 1_000;

    /**
     * A store with at most this many bytes written per second is compacted like an idle one.
     * Compactions do not disturb such a load, and it may last for the life of the process.
     */
    private static final long LITTLE_BYTES = 16 << 10;

    private static final long AT_ONCE = 0;

    /** Polling interval while a writer waits for a flush, or a flush has just been requested. */
    private static final long SOON_MILLIS = 5;

    private final CompactionContext context;
    private final Signal signal;
    private final LongSupplier appendedBytes;
    private final LongUnaryOperator whenIdle;
    private final BooleanSupplier flushForSpace;
    private final UnflushedDeletions deletions = new UnflushedDeletions();
    private final RecentScans recentScans = new RecentScans();
    private final Containment containment;
    private final Scrub scrub;

    /** The callers of {@link #compact} that are waiting, by request number. */
    private final Waiters waiters = new Waiters();

    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong steps = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();

    /**
     * Whether the store was idle at the task's last check. Set before the task reads the snapshots.
     */
    private volatile boolean idle;

    // The remaining fields are confined to the task.

    /** The scope of the manual compaction in progress, or null if there is none. */
    private @Nullable ManualCompaction backlog;

    /** The last request that the backlog serves. Later requests get a new backlog afterwards. */
    private long backlogRequest;

    private long lastSequence;
    private long changedMillis;

    /**
     * Whether little was written in the last second; the next two fields mark the start of the
     * current second.
     */
    private boolean calm;

    private long secondMillis;
    private long secondBytes;

    /**
     * @param signal wakes this task
     * @param appendedBytes returns the total bytes written to the log
     * @param whenIdle called when there are almost no writes and nothing is left to compact, with
     *     the milliseconds since the last write; returns the milliseconds until its next call, like
     *     a task
     * @param flushForSpace requests a flush; called when a writer lacks disk space and nothing is
     *     left to compact, when the {@link Headroom} is low, or when a flush would clear a corrupt
     *     file or reclaim a deleted range; returns true if space may be freed soon
     */
    public CompactionTask(
            CompactionContext context,
            Signal signal,
            LongSupplier appendedBytes,
            LongUnaryOperator whenIdle,
            BooleanSupplier flushForSpace) {
        this.context = context;
        this.signal = signal;
        this.appendedBytes = appendedBytes;
        this.whenIdle = whenIdle;
        this.flushForSpace = flushForSpace;
        this.lastSequence = context.state().visibleSequence();
        this.changedMillis = context.scheduler().millis();
        this.secondMillis = changedMillis;
        this.secondBytes = appendedBytes.getAsLong();
        this.containment = new Containment(context);
        this.scrub = new Scrub(context.tables());
        context.health().onCorruption(this::suspect);
    }

    private void suspect(LogKVException.Corruption cause) {
        if (context.tables().corruptFiles().suspect(cause)) {
            signal.send();
        }
    }

    /**
     * Wakes the task if the store is idle, when the task may be in a long sleep; otherwise it runs
     * soon anyway. A workload that closes a snapshot after every write therefore does not keep it
     * awake.
     */
    public void wakeIfIdle() {
        if (idle) {
            signal.send();
        }
    }

    /** Runs a manual compaction: blocks until the data that is now in tables is fully compacted. */
    public void compact() {
        CompletableFuture<@Nullable Void> done;
        synchronized (this) {
            long number = requests.get() + 1;
            done = waiters.await(number); // register before the task can see the number
            requests.set(number);
        }
        signal.send();
        Faults.await(context.scheduler(), done);
    }

    /** {@inheritDoc} Each call executes one step, so that other tasks can run in between. */
    @Override
    public long run() throws IOException {
        if (!context.isWanted()) {
            return Scheduler.UNTIL_WOKEN;
        }
        try {
            return stepOrContain();
        } catch (RuntimeException | InternalError failure) {
            if (MappedReads.isFault(failure)) {
                throw new IOException("cannot read a table or a large value", failure);
            }
            throw failure;
        }
    }

    private long stepOrContain() throws IOException {
        try {
            boolean isFlushNear = context.headroom().wantsFlush() && flushForSpace.getAsBoolean();
            long next = step();
            context.throttle().setSpaceDebt(next == AT_ONCE ? context.headroom().debt() : 0);
            return isFlushNear ? Math.min(next, SOON_MILLIS) : next;
        } catch (LogKVException.Corruption cause) {
            if (containment.contain(cause)) {
                return AT_ONCE;
            }
            throw cause;
        }
    }

    private long step() throws IOException {
        context.show();
        context.leaks().look();
        context.tables().lookAtMemory();
        long asked =
                requests.get(); // read before the version, which must be at least as new as the
        // request
        boolean isShort = !context.diskBudget().makeRoom();
        long free = context.freeBytes();
        idle = isIdle();
        boolean tidy = isCalm() || idle;
        if (tidy || backlog != null) {
            context.garbage().reset();
        }
        Version version = context.tables().version();
        long[] snapshots = context.snapshots().sequences();
        long now = context.snapshots().expiryMillis(context.expiryClock());
        if (backlog == null && asked > backlogRequest) {
            backlog = backlogOf(version);
            backlogRequest = asked;
            scrub.begin(version);
        }
        long wanted = context.spaceWait().wantedBytes();
        PickerInput input =
                new PickerInput(
                        snapshots[0],
                        now,
                        tidy || wanted > 0 || isShort,
                        backlog == null ? ManualCompaction.NONE : backlog,
                        free,
                        leastWanted(wanted, context.headroom().wantedBytes()),
                        recentScans.count(
                                version.log().number(),
                                context.measures().scans().latency().count()),
                        context.garbage().isRoundDue(version));
        TreeTools tools = context.diskBudget().tools();
        CorruptFiles.Known corrupt = containment.update(version);
        if (containment.announce()) {
            var _ = flushForSpace.getAsBoolean();
        }
        Progress progress = context.progress();
        StepContext step =
                new StepContext(
                        tools,
                        version,
                        context.tables(),
                        snapshots,
                        now,
                        free,
                        corrupt.segments(),
                        progress);
        try {
            long next = runStep(step, input, asked, tidy, wanted > 0);
            // Nothing wakes this task when a lost range is deleted.
            return corrupt.isEmpty() ? next : Math.min(next, IDLE_MILLIS);
        } catch (IOException e) {
            if (context.isSpaceLow(
                    e, Math.max(tools.shape().stepBytes(), progress.writtenBytes()))) {
                return awaitSpace();
            }
            throw e;
        }
    }

    private ManualCompaction backlogOf(Version version) throws IOException {
        TableSettings settings = context.diskBudget().tools().settings();
        return ManualCompaction.of(version)
                .with(Recompression.of(version, context.tables(), settings));
    }

    /** Returns the smaller of two demands for disk space, of which 0 means none. */
    private static long leastWanted(long first, long second) {
        return first == 0 || second == 0 ? first + second : Math.min(first, second);
    }

    private long runStep(
            StepContext step, PickerInput input, long asked, boolean tidy, boolean isRefused)
            throws IOException {
        Version version = containment.forPicker(step.version());
        List<TableOfRun> hidden =
                HiddenTables.of(version, context.tables(), input.oldestSnapshot());
        if (!hidden.isEmpty()) {
            return execute(new Plan.Drop(hidden), step);
        }
        if (containment.isNeeded(version)) {
            if (!prepareEdit(step)) {
                return awaitSpace();
            }
            if (install(containment.isolate(step))) {
                backlog = backlog == null ? null : backlogOf(context.tables().version());
                return AT_ONCE;
            }
        }
        Picker picker = step.tools().picker();
        Plan plan = picker.pick(version, input);
        boolean nothing = plan instanceof Plan.Nothing;
        boolean stuck = nothing || plan instanceof Plan.AwaitSpace;
        if (backlog != null && (nothing || picker.isSettled(version, input))) {
            if (install(containment.trim(step, backlogRequest))) {
                return AT_ONCE;
            }
            if (scrub.step()) {
                return stuck ? AT_ONCE : execute(plan, step); // new writes still need compaction
            }
            backlog = null;
            waiters.finish(number -> number <= backlogRequest, scrub.failure());
        }
        if ((nothing && asked > backlogRequest) || (stuck && install(containment.trim(step, 0)))) {
            return AT_ONCE;
        }
        if (isRefused && stuck) {
            if (context.state().view().hasSealed() || flushForSpace.getAsBoolean()) {
                return SOON_MILLIS;
            }
            context.spaceWait().exhausted();
        }
        if (nothing && tidy) {
            long next =
                    Math.min(
                            untilNextExpiry(version, input.nowMillis()),
                            whenIdle.applyAsLong(context.scheduler().millis() - changedMillis));
            // Must follow atRest: from that call on, a range deletion wakes this task.
            if (deletions.isWorthAFlush(context.state(), version, context.tables())) {
                return flushForSpace.getAsBoolean() ? SOON_MILLIS : IDLE_MILLIS;
            }
            return idle ? next : Math.min(next, IDLE_MILLIS);
        }
        if (nothing) {
            return IDLE_MILLIS;
        }
        return execute(plan, step);
    }

    private long execute(Plan plan, StepContext step) throws IOException {
        if (plan instanceof Plan.AwaitSpace || !prepareEdit(step)) {
            return awaitSpace();
        }
        Recorded event = context.measures().merge(plan.getClass().getSimpleName());
        boolean isUnderLoad = !calm && !idle && backlog == null;
        TreeTools tools =
                isUnderLoad
                        ? step.tools().underLoad(context.diskBudget().tableBytes())
                        : step.tools();
        Outcome outcome =
                tools.compactor()
                        .execute(
                                plan,
                                step.version(),
                                step.files(),
                                step.snapshots(),
                                step.nowMillis(),
                                step.progress());
        if (outcome != null) {
            install(outcome);
            context.headroom().executed(plan);
            context.garbage().observe(plan, step.version(), context.tables().version());
            backlog = backlog == null ? null : backlog.after(plan, outcome);
            event.ended(CompactionContext.bytes(outcome), outcome.tables().size());
        }
        return AT_ONCE;
    }

    /** Cleans up after a failed edit; returns false if there is no disk space for the next edit. */
    private boolean prepareEdit(StepContext step) throws IOException {
        if (step.freeBytes() < context.tables().editBytes()) {
            return false;
        }
        context.tables().settle();
        return true;
    }

    /** Installs the outcome of a step, unless it is null; returns whether it installed one. */
    private boolean install(@Nullable Outcome outcome) throws IOException {
        if (outcome != null) {
            context.install(outcome);
            steps.incrementAndGet();
            writtenBytes.addAndGet(CompactionContext.bytes(outcome));
        }
        return outcome != null;
    }

    /**
     * Returns the milliseconds until expiry may next give an idle store something to compact. Only
     * the system clock is predictable; any other may stop or jump, and is polled.
     *
     * @param pickedMillis the time at which the picker found nothing to do
     */
    private long untilNextExpiry(Version version, long pickedMillis) {
        if (!context.expiryClock().equals(context.clock())) {
            boolean isPending = Picker.nextExpiryMillis(version, pickedMillis) != Picker.NEVER;
            return isPending ? IDLE_MILLIS : Scheduler.UNTIL_WOKEN;
        }
        long nowMillis = context.clock().millis();
        long expiryMillis = Picker.nextExpiryMillis(version, nowMillis);
        return expiryMillis == Picker.NEVER
                ? Scheduler.UNTIL_WOKEN
                : Math.max(1, expiryMillis - nowMillis);
    }

    private long awaitSpace() throws IOException {
        backlog = null;
        backlogRequest = requests.get(); // all pending requests fail
        waiters.fail(context.outOfSpace("a compaction"));
        if (!context.state().view().hasSealed()) {
            context.spaceWait().exhausted();
        }
        return CompactionContext.SPACE_RETRY_MILLIS;
    }

    private boolean isIdle() {
        long sequence = context.state().visibleSequence();
        long now = context.scheduler().millis();
        if (sequence != lastSequence) {
            lastSequence = sequence;
            changedMillis = now;
        }
        return now - changedMillis >= IDLE_MILLIS;
    }

    private boolean isCalm() {
        long bytes = appendedBytes.getAsLong();
        long now = context.scheduler().millis();
        boolean little = bytes - secondBytes <= LITTLE_BYTES;
        if (!little || now - secondMillis >= IDLE_MILLIS) {
            calm = little;
            secondMillis = now;
            secondBytes = bytes;
        }
        return calm;
    }

    /** Fails all current and future callers of {@link #compact}. */
    public void abandon(Throwable reason) {
        waiters.abandon(reason);
    }

    public long steps() {
        return steps.get();
    }

    /** Returns the total bytes of tables and value segments that compactions have written. */
    public long writtenBytes() {
        return writtenBytes.get();
    }
}
