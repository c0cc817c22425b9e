/**
 * Scheduling and supervision of background work, such as fsyncs, flushes and compactions. A {@link
 * dev.logkv.engine.base.task.Supervisor} retries a failed task with bounded backoff, and a
 * persistent failure makes the store read-only. Tasks run on a {@link
 * dev.logkv.engine.base.task.Scheduler}: in production a thread pool that stores share, in tests a
 * deterministic simulation with virtual time. Event listeners and loggers are called on separate
 * threads, so that user code cannot block a task or a writer.
 */
@NullMarked
package dev.logkv.engine.base.task;

import org.jspecify.annotations.NullMarked;
