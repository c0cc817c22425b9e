package dev.logkv.engine.tree;

import dev.logkv.engine.compaction.Garbage;
import dev.logkv.engine.compaction.GarbageSurvey;
import dev.logkv.engine.compaction.Progress;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.read.Snapshots;
import dev.logkv.engine.read.View;
import dev.logkv.engine.task.Scheduler;
import java.util.Arrays;

/**
 * Runs the {@link GarbageSurvey} on an open store, and publishes its results to the metrics and the
 * throttle. Thread-safe; only {@link #measure} blocks.
 */
public final class GarbageMeter {

    /** Only the newest memtables are searched. Many pile up if flushes fail. */
    private static final int MEMTABLES_MAX = 4;

    private final ReadState state;
    private final Snapshots snapshots;
    private final Scheduler scheduler;

    /** Guarded by this. */
    private final GarbageSurvey survey;

    private volatile long reclaimableBytes;
    private volatile boolean hasMeasured;
    private volatile double debt;

    public GarbageMeter(ReadState state, Snapshots snapshots, Scheduler scheduler, long hashSeed) {
        this.state = state;
        this.snapshots = snapshots;
        this.scheduler = scheduler;
        this.survey = new GarbageSurvey(hashSeed);
    }

    /**
     * Measures the current view. Engine threads only.
     *
     * @param nowMillis see {@link Snapshots#expiryMillis}
     * @param isUrgent whether even recent results must account for the latest writes
     */
    public synchronized Garbage measure(long nowMillis, boolean isUrgent, Progress progress) {
        View view = state.pin();
        try {
            GarbageSurvey.Subject subject =
                    new GarbageSurvey.Subject(
                            view.version(),
                            view.tables(),
                            Arrays.stream(view.memtables()).limit(MEMTABLES_MAX).toList(),
                            snapshots.sequences(),
                            nowMillis);
            Garbage garbage = survey.measure(subject, scheduler.millis(), isUrgent, progress);
            reclaimableBytes = garbage.reclaimableBytes(view.version());
            hasMeasured = true;
            return garbage;
        } finally {
            state.unpin(view);
        }
    }

    public boolean hasMeasured() {
        return hasMeasured;
    }

    /** Returns the result of the last measurement. */
    public long reclaimableBytes() {
        return reclaimableBytes;
    }

    /** Returns the throttle's debt for garbage. */
    public double debt() {
        return debt;
    }

    /** Sets the debt, and returns whether it has changed. */
    boolean setDebt(double debt) {
        boolean changes = debt != this.debt;
        this.debt = debt;
        return changes;
    }
}
