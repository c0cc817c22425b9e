package dev.logkv.engine.store.background;

import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.store.read.Pin;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.tree.compaction.WorkControl;
import dev.logkv.engine.tree.compaction.policy.Garbage;
import dev.logkv.engine.tree.compaction.policy.GarbageSurvey;
import dev.logkv.engine.tree.version.Version;
import java.util.Arrays;

/**
 * Runs the {@link GarbageSurvey} on an open store, and publishes its results to the metrics.
 * Thread-safe; only the measurements block.
 */
public final class GarbageMeter {

    /**
     * The maximum number of memtables, newest first, that {@link #measure} searches. It bounds the
     * cost when failing flushes let memtables pile up.
     */
    private static final int MEMTABLES_MAX = 4;

    /**
     * The maximum number of memtables that {@link #measureLive} searches. It is high because data
     * deleted in an unsearched memtable would count as live.
     */
    private static final int LIVE_MEMTABLES_MAX = 64;

    private final ReadState state;
    private final Scheduler scheduler;

    /** Guarded by this. */
    private final GarbageSurvey survey;

    /**
     * The survey for {@link #measureLive}. It ignores snapshots, so it cannot share cached results
     * with {@link #survey}. Guarded by its own monitor.
     */
    private final GarbageSurvey liveSurvey;

    private volatile long reclaimableBytes;
    private volatile boolean hasMeasured;

    public GarbageMeter(ReadState state, Scheduler scheduler, long hashSeed) {
        this.state = state;
        this.scheduler = scheduler;
        this.survey = new GarbageSurvey(hashSeed);
        this.liveSurvey = new GarbageSurvey(hashSeed);
    }

    /**
     * Measures the current view. Engine threads only.
     *
     * @param nowMillis see {@link dev.logkv.engine.store.read.Readers#expiryMillis}
     * @param isUrgent whether to account for the latest writes even if the cached results are
     *     recent
     */
    public synchronized Garbage measure(long nowMillis, boolean isUrgent, WorkControl control) {
        try (Pin pin = state.pin()) {
            View view = pin.view();
            GarbageSurvey.Subject subject =
                    subject(view, MEMTABLES_MAX, state.readers().sequences(), nowMillis);
            Garbage garbage = survey.measure(subject, scheduler.millis(), isUrgent, control);
            reclaimableBytes = garbage.reclaimableBytes(view.version());
            hasMeasured = true;
            return garbage;
        }
    }

    /** Implements {@link dev.logkv.LogKV#liveBytes}. Engine threads only. */
    public long measureLive(long nowMillis, WorkControl control) {
        synchronized (liveSurvey) {
            try (Pin pin = state.pin()) {
                View view = pin.view();
                Version version = view.version();
                long stored =
                        Arrays.stream(view.segments()).mapToLong(Segment::usedBytes).sum()
                                + DiskBudget.tableBytesOf(version)
                                + DiskBudget.valueBytesOf(version);
                long[] newest = {state.visibleSequence()};
                var subject = subject(view, LIVE_MEMTABLES_MAX, newest, nowMillis);
                Garbage garbage;
                do { // a large store takes several calls, each of which measures some tables
                    garbage = liveSurvey.measure(subject, scheduler.millis(), true, control);
                } while (!garbage.isCurrent() && !control.isStopped());
                return Math.max(0, stored - garbage.reclaimableBytes(version));
            }
        }
    }

    public boolean hasMeasured() {
        return hasMeasured;
    }

    /** Returns the result of the last measurement. */
    public long reclaimableBytes() {
        return reclaimableBytes;
    }

    private static GarbageSurvey.Subject subject(
            View view, int memtablesMax, long[] sequences, long nowMillis) {
        return new GarbageSurvey.Subject(
                view.version(),
                view.tables(),
                Arrays.stream(view.memtables()).limit(memtablesMax).toList(),
                sequences,
                nowMillis);
    }
}
