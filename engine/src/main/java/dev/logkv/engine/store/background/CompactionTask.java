package dev.logkv.engine.store.background;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.fs.FullDevice;
import dev.logkv.engine.base.measure.Recorded;
import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.base.task.Task;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentSizes;
import dev.logkv.engine.store.background.CompactionRequests.Request;
import dev.logkv.engine.store.read.DeadSteps;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.store.write.ActiveSegment;
import dev.logkv.engine.table.write.TableSettings;
import dev.logkv.engine.tree.compaction.Compactor;
import dev.logkv.engine.tree.compaction.ManualCompaction;
import dev.logkv.engine.tree.compaction.Outcome;
import dev.logkv.engine.tree.compaction.Plan;
import dev.logkv.engine.tree.compaction.StepContext;
import dev.logkv.engine.tree.compaction.TreeTools;
import dev.logkv.engine.tree.compaction.WorkControl;
import dev.logkv.engine.tree.compaction.policy.Garbage;
import dev.logkv.engine.tree.compaction.policy.LogState;
import dev.logkv.engine.tree.compaction.policy.Picker;
import dev.logkv.engine.tree.compaction.policy.PickerInput;
import dev.logkv.engine.tree.compaction.policy.Pressure;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The background compaction task of a store. Each run measures the store, asks the {@link Picker}
 * for a step, and executes it. The task decides nothing itself, except when to check again: every
 * second during writes, and in an idle store at the next write, expiry or release of a snapshot.
 */
public final class CompactionTask implements Task {

    private static final long AT_ONCE = 0;

    /**
     * The delay before the task checks again, when it wants a flush but the write lock is held, the
     * next segment is not ready, or an earlier flush is still running.
     */
    private static final long SOON_MILLIS = 5;

    /** The most live data that a close rewrites to reclaim garbage. That takes a few seconds. */
    private static final long SMALL_STORE_BYTES = 128 << 20;

    /**
     * The write budget of {@link #catchUpAtClose}, as a multiple of the size of a full compaction
     * step, or of a small store.
     */
    private static final int CLOSE_FULL_STEPS = 2;

    /**
     * The maximum number of compaction steps when a large store closes. The write budget alone is
     * not enough, because a step may read much and write little.
     */
    private static final int CLOSE_STEPS_MAX = 16;

    /**
     * The least that a run counts as having written, so that its close ignores up to 1 MiB of
     * garbage.
     */
    private static final long CLOSE_RUN_BYTES_MIN = 256 << 10;

    /**
     * How long after the open old tables are first rewritten. Until then, the program and the JIT
     * compiler are busy with its start, and a short program has ended.
     */
    private static final long FIRST_UPDATE_MILLIS = 10_000;

    /** Flushes the log on the calling thread, if there is space for that. */
    public interface FlushAtClose {
        void run() throws IOException;
    }

    private final CompactionContext context;
    private final Signal signal;
    private final Events events;
    private final LongSupplier appendedBytes;
    private final ActiveSegment active;
    private final CompactionRequests requests;
    private final AtomicLong steps = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();

    /**
     * Whether the store was idle at the task's last check. Set before the task reads the snapshots.
     */
    private volatile boolean idle;

    // The remaining fields are confined to the task, and to the close that follows it.

    private final Containment containment;
    private final WriteRate rate;
    private final ReaderPriority readers;
    private final long openedSequence;
    private final DeadSteps deadSteps;
    private @Nullable ManualRun manual;

    /** The tables that are being swept, because scans have wasted many steps in them. */
    private ManualCompaction sweep = ManualCompaction.NONE;

    /** The oldest snapshot during the last sweep, whose entries another would keep again; or -1. */
    private long sweptSnapshot = -1;

    private long nextFlushMillis = Long.MIN_VALUE;
    private long nextUpdateMillis;

    /** The store's scan count when a compaction step last wrote to the bottom level. */
    private long compactedScans;

    /** The {@link #excessGets} at the last step of any compaction. */
    private long compactedGets;

    /** The number of scans when the task last considered a long sleep. */
    private long checkedScans;

    /**
     * Flushes the log in place of the stopped flush task while the store closes; null until then.
     */
    private @Nullable FlushAtClose flushAtClose;

    /**
     * The count of writes refused for lack of space, as of the last flush that this task triggered.
     * A further refusal allows another flush without the usual delay.
     */
    private long flushedRefusals;

    /**
     * @param signal wakes this task
     * @param appendedBytes returns the total bytes written to the log
     */
    public CompactionTask(
            CompactionContext context,
            Signal signal,
            Events events,
            LongSupplier appendedBytes,
            ActiveSegment active) {
        this.context = context;
        this.signal = signal;
        this.events = events;
        this.appendedBytes = appendedBytes;
        this.active = active;
        this.requests = new CompactionRequests(context.scheduler(), signal);
        this.containment = new Containment(context);
        this.openedSequence = context.state().visibleSequence();
        this.compactedGets = -openedSequence;
        this.nextUpdateMillis = context.scheduler().millis() + FIRST_UPDATE_MILLIS;
        this.rate =
                new WriteRate(
                        openedSequence, appendedBytes.getAsLong(), context.scheduler().millis());
        this.readers =
                new ReaderPriority(
                        context.scheduler()::millis,
                        context.tables().residency().shared()::readNanos);
        context.health().onCorruption(this::suspect);
        deadSteps = context.state().view().hints().deadSteps();
        deadSteps.onMany(signal::send);
    }

    private void suspect(LogKVException.Corruption cause) {
        if (context.tables().corruptFiles().suspect(cause)) {
            signal.send();
        }
    }

    /**
     * Wakes the task if the store is idle, because the task may then be in a long sleep. In a busy
     * store it runs soon anyway, and waking it for every closed snapshot would keep it running
     * constantly.
     */
    public void wakeIfIdle() {
        if (idle) {
            signal.send();
        }
    }

    /**
     * Runs a manual compaction: blocks until the data that is now in tables is compacted.
     *
     * @param span the keys to compact, or null for all
     * @param listener cancels the compaction by throwing
     */
    public void compact(@Nullable KeySpan span, ProgressListener listener) {
        requests.run(span, listener);
    }

    /** {@inheritDoc} Each call executes one step, so that other tasks can run in between. */
    @Override
    public long run() throws IOException {
        if (!context.isWanted()) {
            return Scheduler.UNTIL_WOKEN;
        }
        try {
            long next = pass();
            if (next != AT_ONCE) {
                context.throttle().setSpaceDebt(0); // no space is being reclaimed
            }
            return next;
        } catch (RuntimeException | InternalError failure) {
            if (failure instanceof LogKVException.Corruption cause && containment.contain(cause)) {
                return AT_ONCE;
            }
            if (MappedReads.isFault(failure)) {
                throw new IOException("cannot read a table or a large value", failure);
            }
            throw failure;
        }
    }

    private long pass() throws IOException {
        context.show();
        context.leaks().poll();
        context.tables().updateResidency();
        Request request = requests.first();
        if (request != null && manual == null) {
            manual = new ManualRun(context, request);
        }
        BooleanSupplier isStopped =
                () -> context.health().isClosed() || (request != null && request.isCancelled());
        long sequence = context.state().visibleSequence();
        rate.update(sequence, appendedBytes.getAsLong(), context.scheduler().millis());
        idle = rate.isIdle();
        return step(pressure(), new WorkControl(isStopped));
    }

    /** Measures the store and takes one step; returns the milliseconds until the next. */
    private long step(Pressure pressure, WorkControl control) throws IOException {
        boolean isUrgent = pressure.wantsSpace() || flushAtClose != null;
        long nowMillis = context.state().readers().expiryMillis(context.expiryClock());
        Garbage garbage = context.garbage().measure(nowMillis, isUrgent, control);
        StepContext step = stepContext(nowMillis, control);
        if (containment.announce()) {
            var ignored = active.trySeal(false);
        }
        try {
            updateSweep(step, pressure);
            long next = maintain(step, input(step, garbage, pressure, mayRoll(pressure)));
            // Poll while files are corrupt. Deleting a file's unreadable key ranges makes it
            // removable, but does not wake this task.
            return containment.hasCorruptFiles() ? Math.min(next, Pressure.TICK_MILLIS) : next;
        } catch (IOException e) {
            long neededBytes = Math.max(step.tools().shape().stepBytes(), control.writtenBytes());
            if (context.isSpaceLow(e, neededBytes)) {
                return awaitSpace();
            }
            throw e;
        }
    }

    /** Ends a sweep that is done or must give way, and starts one that is justified. */
    private void updateSweep(StepContext step, Pressure pressure) {
        boolean mayRun = manual == null && isAtEase(pressure) && !containment.hasCorruptFiles();
        if (sweep.range() != null
                && (!mayRun || sweep.isSettled(step.version(), step.nowMillis()))) {
            sweep = ManualCompaction.NONE;
            deadSteps.clearTables();
        }
        // The last sequence number is the store's own, not a snapshot's.
        long[] sequences = context.state().readers().sequences();
        long oldest = sequences.length > 1 ? sequences[0] : -1;
        if (mayRun && sweep.range() == null && (oldest < 0 || oldest != sweptSnapshot)) {
            sweep = DeadEntries.toSweep(deadSteps.waste(context.state().view()), step.version());
            sweptSnapshot = sweep.range() == null ? sweptSnapshot : oldest;
        }
    }

    /** Returns whether the store may do work that only serves readers. */
    private boolean isAtEase(Pressure pressure) {
        return flushAtClose == null && !pressure.isShort() && !pressure.wantsSpace();
    }

    private Pressure pressure() throws IOException {
        return new Pressure(
                context.diskBudget().longestSegmentBytes(),
                rate.bytesPerSecond(),
                rate.idleMillis(),
                !context.diskBudget().makeRoom(),
                context.spaceWait().wantedBytes(),
                context.headroom().lowBytes());
    }

    private StepContext stepContext(long nowMillis, WorkControl control) throws IOException {
        Version version = context.tables().version();
        return new StepContext(
                context.diskBudget().tools(),
                version,
                context.tables(),
                context.state().readers().sequences(),
                nowMillis,
                context.freeBytes(),
                containment.update(version).segments(),
                control);
    }

    private boolean mayRoll(Pressure pressure) {
        boolean isUnanswered =
                context.spaceWait().refusals() != flushedRefusals
                        || context.state().view().hasSealed();
        return (pressure.isExhausted() && isUnanswered)
                || (manual == null && context.scheduler().millis() >= nextFlushMillis);
    }

    private PickerInput input(
            StepContext step, Garbage garbage, Pressure pressure, boolean mayRoll) {
        View view = context.state().view();
        Segment segment = view.segments()[0];
        return new PickerInput(
                step.nowMillis(),
                garbage,
                pressure,
                new LogState(
                        segment.capacity(),
                        segment.usedBytes(),
                        view.active().entries() == 0,
                        view.sealedBytes(),
                        mayRoll,
                        SegmentSizes.quietFlush(
                                context.diskBudget().storeBytes(), pressure.segmentBytes())),
                manual == null ? sweep : manual.backlog(),
                Math.max(0, step.freeBytes() - context.diskBudget().editBytes()),
                scans() - compactedScans,
                Math.max(0, excessGets() - compactedGets));
    }

    private long scans() {
        return context.measures().scans().latency().count();
    }

    /**
     * Returns the number of gets minus the number of writes; only the difference between two
     * results is meaningful. Writes are subtracted because many of them begin with a get.
     */
    private long excessGets() {
        return context.measures().gets().latency().count() - context.state().visibleSequence();
    }

    private long maintain(StepContext step, PickerInput input) throws IOException {
        Version version = containment.forPicker(step.version());
        ManualRun run = manual;
        if (run != null && run.request.isCancelled()) {
            return cancel(run, step);
        }
        if (input.garbage().hidden().isEmpty() && containment.isNeeded(version)) {
            if (!prepareEdit(step)) {
                return awaitSpace();
            }
            if (install(containment.isolate(step))) {
                if (run != null) {
                    run.restart();
                }
                return AT_ONCE;
            }
        }
        Picker picker = new Picker(step.tools());
        Plan plan = picker.pick(version, input);
        if (plan instanceof Plan.Nothing
                && isAtEase(input.pressure())
                && DeadEntries.justifyFlush(deadSteps.waste(context.state().view()), input.log())) {
            plan = new Plan.Flush(false);
        }
        if (plan instanceof Plan.Flush(boolean shrinks)) {
            long next = flush(shrinks);
            if (next != Scheduler.UNTIL_WOKEN) {
                return next;
            }
            plan = picker.pick(version, input(step, input.garbage(), input.pressure(), false));
        }
        if (run != null) {
            run.reportProgress(version);
            boolean isSettled = run.backlog().isSettled(version, step.nowMillis());
            boolean isLast = isSettled || plan instanceof Plan.Nothing;
            if (isLast && (finish(run, step, isSettled) || !plan.isStep())) {
                return AT_ONCE;
            }
        }
        if (plan instanceof Plan.Nothing && mayUpdateFormat()) {
            TableSettings settings = step.tools().settings();
            Plan update =
                    picker.toUpdateFormat(
                            version,
                            input,
                            number -> context.tables().table(number).isOutdated(settings));
            if (update.isStep()) {
                return updateFormat(update, step, input.pressure());
            }
        }
        if (plan.isStep()) {
            long pause = run == null && flushAtClose == null ? readers.pauseMillis() : 0;
            if (pause > 0 && picker.canWait(version, input)) {
                return Math.min(pause, Pressure.TICK_MILLIS);
            }
            double debt = Math.max(Picker.garbageDebt(version, input), context.headroom().debt());
            context.throttle().setSpaceDebt(debt);
            return execute(plan, step, step.tools(), input.pressure()) ? AT_ONCE : awaitSpace();
        }
        if (install(containment.trim(step, 0))) {
            return AT_ONCE;
        }
        if (input.pressure().isExhausted()) {
            context.spaceWait().exhausted();
        }
        return plan instanceof Plan.Nothing ? untilNextCheck(input) : awaitSpace();
    }

    /**
     * Seals the active segment. Returns the milliseconds until the next step, or {@link
     * Scheduler#UNTIL_WOKEN} if no flush is possible.
     */
    private long flush(boolean shrinks) throws IOException {
        if (flushAtClose != null) {
            flushAtClose.run();
            nextFlushMillis = Long.MAX_VALUE;
            return AT_ONCE;
        }
        if (context.state().view().hasSealed()) {
            return SOON_MILLIS;
        }
        return switch (active.trySeal(shrinks)) {
            case DONE -> {
                nextFlushMillis =
                        context.scheduler().millis() + CompactionContext.SPACE_RETRY_MILLIS;
                flushedRefusals = context.spaceWait().refusals();
                yield Pressure.TICK_MILLIS; // the flush wakes this task
            }
            case SOON -> SOON_MILLIS;
            case IMPOSSIBLE -> Scheduler.UNTIL_WOKEN;
        };
    }

    /**
     * Runs one final step of a manual compaction whose merging is done: rewrites a quarantined
     * table, verifies more files, or completes the request. Returns whether the version has
     * changed.
     *
     * @param isSettled false if some of its values could not be relocated for lack of space
     */
    private boolean finish(ManualRun run, StepContext step, boolean isSettled) throws IOException {
        if (install(containment.trim(step, run.isFull() ? run.request.number : 0))) {
            return true;
        }
        if (!run.scrubMore(step.tools().shape().stepBytes())) {
            if (!forgetEdits() || !isSettled) {
                events.warn(
                        "the compaction of %s has left deleted data in the value log or the manifest, because the"
                                + " disk is too full to rewrite them: free some disk space and"
                                + " compact again",
                        context.directory().path());
            }
            manual = null;
            requests.finish(run.request, run.failure());
        }
        return false;
    }

    /** Removes the keys of deleted tables from the manifest. Returns false if the disk is full. */
    private boolean forgetEdits() throws IOException {
        try {
            context.tables().forgetEdits();
            return true;
        } catch (IOException e) {
            if (FullDevice.isReasonOf(e)) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Ends a cancelled request. For a full compaction, also abandons the unfinished compaction into
     * the bottom level, which would otherwise carry on with most of the cancelled work.
     */
    private long cancel(ManualRun run, StepContext step) throws IOException {
        manual = null;
        requests.finish(run.request, null);
        if (run.isFull() && prepareEdit(step)) {
            var ignored = install(Compactor.abandonBottomCompaction(step.version()));
        }
        return AT_ONCE;
    }

    /**
     * Rewrites a table of an old format. Nothing waits for that, so it leaves the CPU to the
     * program: it uses one thread, and then rests for as long as it has worked.
     */
    private long updateFormat(Plan plan, StepContext step, Pressure pressure) throws IOException {
        long began = context.scheduler().millis();
        long pause = Math.max(readers.pauseMillis(), nextUpdateMillis - began);
        if (pause > 0) {
            return Math.min(pause, Pressure.TICK_MILLIS);
        }
        context.throttle().setSpaceDebt(0); // no space is being reclaimed
        boolean isDone = execute(plan, step, step.tools().unassisted(), pressure);
        nextUpdateMillis = 2 * context.scheduler().millis() - began;
        return isDone ? AT_ONCE : awaitSpace();
    }

    /** Executes a step; returns false if there is no disk space for its edit. */
    private boolean execute(Plan plan, StepContext step, TreeTools tools, Pressure pressure)
            throws IOException {
        if (!prepareEdit(step)) {
            return false;
        }
        Recorded event = context.measures().compaction(plan.getClass().getSimpleName());
        TreeTools sized =
                pressure.isQuiet() || manual != null
                        ? tools
                        : tools.underLoad(context.diskBudget().tableBytes());
        readers.beginStep();
        Outcome outcome = sized.compactor().execute(plan, step);
        readers.endStep();
        if (outcome != null) {
            var ignored = install(outcome.equals(Outcome.NONE) ? null : outcome);
            if (plan instanceof Plan.OfCompaction done) {
                compactedGets = excessGets();
                if (done.target().level() == Version.BOTTOM) {
                    compactedScans = scans();
                }
            }
            if (manual != null) {
                manual.executed(plan, step.version(), outcome);
            } else if (sweep.range() != null) {
                sweep = sweep.after(plan, step.version(), outcome);
            }
            event.ended(CompactionContext.bytes(outcome), outcome.tables().size());
        }
        return true;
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

    /** Returns how long the task may sleep when there is nothing to do. */
    private long untilNextCheck(PickerInput input) {
        if (!idle
                || !input.garbage().isCurrent()
                || !input.log().mayRoll()
                || !active.wakeCompactionAfter(rate.sequence())) {
            return Pressure.TICK_MILLIS;
        }
        // With several runs, scans alone can make a compaction worthwhile, so watch for them.
        if (context.state().view().runCount() > 1) {
            long before = checkedScans;
            checkedScans = scans();
            if (checkedScans != before) {
                return Pressure.TICK_MILLIS;
            }
            context.measures().scans().onNextSample(signal::send);
        }
        long shrink = input.log().untilShrinkMillis(rate.idleMillis());
        // A delay of 0 means that shrinking the log has just failed, so set no timer for it.
        long next = shrink == 0 ? Scheduler.UNTIL_WOKEN : shrink;
        long expiryMillis = input.garbage().nextExpiryMillis();
        if (expiryMillis == Garbage.NEVER) {
            return next;
        }
        // Only the system clock is predictable; any other may stop or jump, and is polled.
        long expiry =
                context.expiryClock().equals(context.clock())
                        ? expiryMillis - context.clock().millis()
                        : 0;
        return Math.min(next, Math.max(Pressure.TICK_MILLIS, expiry));
    }

    private long awaitSpace() throws IOException {
        manual = null;
        sweep = ManualCompaction.NONE;
        deadSteps.clearTables();
        requests.fail(context.outOfSpace("a compaction"));
        if (!context.state().view().hasSealed()) {
            context.spaceWait().exhausted();
        }
        return CompactionContext.SPACE_RETRY_MILLIS;
    }

    /**
     * Runs compaction steps while a store closes that was written to. A small store reclaims its
     * garbage down to {@link Pressure#AT_CLOSE}. That would take too long in a large one, which
     * only catches up, so that it does not fall behind if it is only ever open briefly. Must be
     * called on an engine thread, after the background tasks have stopped.
     */
    public void catchUpAtClose(FlushAtClose flush) throws IOException {
        if (context.state().visibleSequence() == openedSequence) {
            return;
        }
        manual = null;
        flushAtClose = flush;
        compactedScans = scans();
        compactedGets = excessGets();
        DiskBudget budget = context.diskBudget();
        if (budget.storeBytes() - context.garbage().reclaimableBytes() <= SMALL_STORE_BYTES) {
            long bytesMax = writtenBytes.get() + CLOSE_FULL_STEPS * SMALL_STORE_BYTES;
            stepAtClose(Pressure.AT_CLOSE, Integer.MAX_VALUE, bytesMax);
        } else {
            // Tolerate garbage in proportion to what this run has written. All compaction output
            // since the open counts against the budget, so a long run usually does nothing here.
            long runBytes = Math.max(appendedBytes.getAsLong(), CLOSE_RUN_BYTES_MIN);
            stepAtClose(
                    Pressure.atFullSpeed(Math.min(runBytes, budget.longestSegmentBytes())),
                    CLOSE_STEPS_MAX,
                    CLOSE_FULL_STEPS * budget.tools().shape().stepBytes());
        }
    }

    private void stepAtClose(Pressure pressure, int stepsMax, long writtenBytesMax)
            throws IOException {
        boolean isDue = true;
        for (int i = 0; isDue && i < stepsMax && writtenBytes.get() < writtenBytesMax; i++) {
            context.show();
            isDue =
                    !context.health().isReadOnly()
                            && context.diskBudget().hasSpaceToShrink()
                            && !containment.isNeeded(context.tables().version())
                            && step(pressure, WorkControl.neverCancelled()) == AT_ONCE;
        }
    }

    /** Fails all current and future callers of {@link #compact}. */
    public void abandon(Throwable reason) {
        requests.abandon(reason);
    }

    public long steps() {
        return steps.get();
    }

    /** Returns the total bytes of tables and value segments that compactions have written. */
    public long writtenBytes() {
        return writtenBytes.get();
    }

    private boolean mayUpdateFormat() {
        return manual == null && flushAtClose == null && !containment.hasCorruptFiles();
    }
}
