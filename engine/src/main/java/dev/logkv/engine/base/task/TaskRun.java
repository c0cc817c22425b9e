package dev.logkv.engine.base.task;

import dev.logkv.Event;
import dev.logkv.Stats;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one supervised task: runs it, and retries or escalates after a failure.
 *
 * <pre>{@code
 *          returns                    threw                     threw once too often
 * idle <------------- running ----------------> backing off     ----------> escalating
 *  |                   ^   ^                        |                           |
 *  +---- delay, signal +   +---- delay alone -------+              given up <---+
 * }</pre>
 *
 * <p>A failure may be an {@link OutOfMemoryError}, and memory may still be short while it is
 * handled. So the state is updated first, without allocating, and the failure is reported
 * afterwards, when a second error does no harm. Such a {@linkplain OutOfMemory shortage} never
 * escalates.
 *
 * <p>One worker runs all passes. Any thread may read the statistics.
 */
final class TaskRun implements Scheduler.Step {

    private enum State {
        IDLE("idle"),
        RUNNING("running"),
        BACKING_OFF("backing off"),
        ESCALATING("given up"),
        GIVEN_UP("given up");

        final String words;

        State(String words) {
            this.words = words;
        }
    }

    private final String name;
    private final Task task;
    private final Scheduler scheduler;
    private final Events events;
    private final RetryPolicy policy;
    private final Supervisor.Escalation escalation;

    /**
     * The task's state. Only the task's worker writes this and the following fields. It holds the
     * monitor when it writes a field that {@link #stats} reads.
     */
    private State state = State.IDLE;

    private long runs;
    private long failures;
    private @Nullable Throwable lastFailure;
    private int failuresInRow;

    /** The number of failures since the last success, excluding shortages of memory or threads. */
    private int faultsInRow;

    /**
     * The last run's failure if it was a shortage of memory or threads, otherwise null. {@link
     * #shortageMillis} is when the shortage began.
     */
    private volatile @Nullable Throwable shortage;

    private long shortageMillis;

    private long dueMillis;

    TaskRun(
            String name,
            Task task,
            Scheduler scheduler,
            Events events,
            RetryPolicy policy,
            Supervisor.Escalation escalation) {
        this.name = name;
        this.task = task;
        this.scheduler = scheduler;
        this.events = events;
        this.policy = policy;
        this.escalation = escalation;
    }

    @Override
    public long run() {
        return switch (state) {
            case IDLE, RUNNING -> runTask();
            case BACKING_OFF -> leftMillis() > 0 ? leftMillis() : runTask(); // woken early
            case ESCALATING -> leftMillis() > 0 ? leftMillis() : escalate();
            case GIVEN_UP -> Scheduler.UNTIL_WOKEN;
        };
    }

    synchronized Stats.TaskStats stats() {
        return new Stats.TaskStats(
                name,
                state.words,
                runs,
                failures,
                Optional.ofNullable(lastFailure).map(Throwable::toString));
    }

    /** Returns the last failure, if a shortage has made the task fail for at least this long. */
    @Nullable Throwable shortage(long millis) {
        if (shortage == null) {
            return null;
        }
        synchronized (this) {
            // Do not fail a waiting caller while a retry is running, because it may succeed.
            boolean isRetrying = state == State.RUNNING && millis > 0;
            return !isRetrying && scheduler.millis() - shortageMillis >= millis ? shortage : null;
        }
    }

    private long leftMillis() {
        return dueMillis - scheduler.millis();
    }

    private long runTask() {
        begin();
        long delayMillis;
        try {
            scheduler.checkMemory();
            delayMillis = task.run();
        } catch (Throwable t) {
            return failed(t);
        }
        succeeded();
        return delayMillis;
    }

    private synchronized void begin() {
        state = State.RUNNING;
        runs++;
    }

    private void succeeded() {
        int overcome = failuresInRow;
        failuresInRow = 0;
        faultsInRow = 0;
        shortage = null;
        enter(State.IDLE);
        if (overcome > 0) {
            try {
                events.fire(new Event.TaskRecovered(name, overcome));
            } catch (Throwable t) {
                // No memory for the event (fire never throws). It only reports a success.
            }
        }
    }

    private long failed(Throwable cause) {
        failuresInRow++;
        boolean isShortage = OutOfMemory.caused(cause);
        faultsInRow += isShortage ? 0 : 1;
        boolean last = policy.givesUpAfter(faultsInRow);
        // Shortages are retried without limit. Cap their backoff at the longest delay of other
        // failures, so that the task resumes promptly.
        int step = Math.max(1, Math.min(failuresInRow, policy.failuresMax() - 1));
        long delayMillis = last ? Event.TaskFailed.NO_RETRY : policy.delayMillis(step);
        dueMillis = scheduler.millis() + delayMillis;
        noteFailure(last ? State.ESCALATING : State.BACKING_OFF, cause, isShortage);
        try {
            events.fire(new Event.TaskFailed(name, failuresInRow, delayMillis, cause));
        } catch (Throwable t) {
            // No memory for the event (fire never throws). The statistics show the failure.
        }
        return last ? escalate() : delayMillis;
    }

    private synchronized void noteFailure(State next, Throwable cause, boolean isShortage) {
        if (shortage == null) {
            shortageMillis = scheduler.millis();
        }
        shortage = isShortage ? cause : null;
        state = next;
        failures++;
        lastFailure = cause;
    }

    private synchronized void enter(State next) {
        state = next;
    }

    /** Calls the escalation handler, and retries until it returns normally once. */
    private long escalate() {
        try {
            escalation.giveUp(name, Objects.requireNonNull(lastFailure));
            enter(State.GIVEN_UP);
            return Scheduler.UNTIL_WOKEN;
        } catch (Throwable t) {
            dueMillis = scheduler.millis() + policy.maxDelayMillis();
            events.warn(
                    "could not shut down the failed background task '%s'; trying again", name, t);
            return policy.maxDelayMillis();
        }
    }
}
