package dev.logkv.engine.store.background;

import dev.logkv.Event;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.base.task.Task;
import dev.logkv.engine.tree.compaction.policy.Pressure;
import java.util.SplittableRandom;

/**
 * The background task that runs the {@link Scrub} at a limited rate, one pass after another. A pass
 * verifies the checksums of all tables and value segments. It starts at a random position, so that
 * all data is eventually verified even if no process lives long enough to finish a pass.
 */
public final class BackgroundScrub implements Task {

    /**
     * The cap on the pause between the starts of two passes. The pause grows with the store's
     * uptime.
     */
    private static final long PAUSE_MILLIS_MAX = 3_600_000;

    /**
     * The maximum number of bytes to verify in one run. Large enough to make wake-ups rare, and
     * small enough not to delay a close.
     */
    private static final long SLICE_BYTES_MAX = 8 << 20;

    private final CompactionContext context;
    private final Scrub scrub;
    private final long bytesPerSecond;
    private final long openedMillis;

    private long sliceBytes;
    private long dueMillis;
    private long nextPassMillis;

    /** Whether the task sleeps without a timer, because the store has no files. */
    private volatile boolean awaitsFiles;

    /**
     * @param bytesPerSecond the rate limit, at least 1
     * @param signal wakes this task
     */
    public BackgroundScrub(CompactionContext context, long bytesPerSecond, Signal signal) {
        this.context = context;
        this.scrub =
                new Scrub(
                        context,
                        e -> context.health().report(new Event.TaskFailed("scrub", 1, 0, e)));
        this.bytesPerSecond = bytesPerSecond;
        this.openedMillis = context.scheduler().millis();
        this.dueMillis = openedMillis + Pressure.TICK_MILLIS;
        this.sliceBytes = Math.min(bytesPerSecond, SLICE_BYTES_MAX);
        context.tables().onShown(() -> wakeIfWaiting(signal));
    }

    private void wakeIfWaiting(Signal signal) {
        if (awaitsFiles) {
            signal.send();
        }
    }

    @Override
    public long run() {
        long now = context.scheduler().millis();
        if (awaitsFiles) {
            dueMillis = now + Pressure.TICK_MILLIS;
        }
        awaitsFiles = true; // before the view is read, or a new table could be missed
        if (context.state().view().version().runs().isEmpty()) {
            return Scheduler.UNTIL_WOKEN;
        }
        awaitsFiles = false;
        if (now >= dueMillis) {
            if (scrub.isDone()) {
                nextPassMillis =
                        now
                                + Math.clamp(
                                        now - openedMillis, Pressure.TICK_MILLIS, PAUSE_MILLIS_MAX);
                scrub.begin(new SplittableRandom(context.clock().millis()).nextDouble());
            }
            long bytes = scrub.verify(sliceBytes);
            sliceBytes = Math.min(2 * sliceBytes, SLICE_BYTES_MAX);
            dueMillis = now + Math.ceilDiv(Math.max(bytes, sliceBytes) * 1000, bytesPerSecond);
            dueMillis = scrub.isDone() ? Math.max(dueMillis, nextPassMillis) : dueMillis;
        }
        return Math.max(1, dueMillis - context.scheduler().millis());
    }
}
