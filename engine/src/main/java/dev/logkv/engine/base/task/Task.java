package dev.logkv.engine.base.task;

/** A background job, such as flushing or compaction, that a {@link Supervisor} runs repeatedly. */
@FunctionalInterface
public interface Task {

    /**
     * Does the pending work. Anything thrown, including an error, counts as a failure, and the next
     * run is a retry. A run must therefore cope with a previous run that stopped at any point.
     *
     * @return milliseconds until the next run unless signalled earlier, like {@link
     *     Scheduler.Step#run}
     */
    long run() throws Exception;
}
