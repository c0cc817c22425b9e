package dev.logkv.engine.store;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.FullDevice;
import dev.logkv.engine.base.task.OutOfMemory;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.PointReads;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.store.write.Faults;
import dev.logkv.engine.store.write.SegmentSupply;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Closes a store in an order that loses no data. It stops writes, stops background work, syncs the
 * log, {@linkplain LogShrinker shrinks} it, releases files, mappings and memory, and releases the
 * directory lock last.
 *
 * <p>It waits briefly for point reads, and not at all for cursors. A reader whose memory is
 * released gets an {@link IllegalStateException} in its own thread, and nothing worse.
 *
 * <p>Every step can be repeated. If a step fails with a {@linkplain OutOfMemory memory shortage}, a
 * background worker repeats the steps until they succeed, so the lock is released without another
 * call to {@code close}. The worker is registered in advance, when the store is opened.
 */
final class StoreCloser {

    /** The maximum number of waits for point reads, each a few milliseconds long. */
    private static final int READS_AWAITED = 100;

    /**
     * The maximum number of attempts to close a mapping that a native call is using, {@link
     * #CALL_NANOS} apart.
     */
    private static final int CALLS_AWAITED = 50;

    private static final long CALL_NANOS = 1_000_000;

    /**
     * The maximum time for which {@link #close} waits for the background retries during a memory
     * shortage. The wait is limited because memory may not be freed until the call returns.
     */
    private static final long PATIENCE_MILLIS_MAX = 5_000;

    private static final long RETRY_MILLIS = 250;

    private final StoreParts parts;
    private final long patienceMillis;
    private final LogShrinker shrinker;

    /** Null unless the store is read-only. */
    private final @Nullable StoreReader reader;

    private final Cleanup.Step closeFeeds;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final Scheduler.Worker fallback;

    // Guarded by this.
    private boolean hasEndedLog;

    /**
     * The first failure of a step, other than a memory shortage. Cleared when it is thrown to a
     * caller.
     */
    private @Nullable Throwable failure;

    /** Creates the closer. It must be closed, or its worker keeps the engine's threads alive. */
    StoreCloser(StoreParts parts, @Nullable StoreReader reader, Cleanup.Step closeFeeds) {
        this.parts = parts;
        this.reader = reader;
        this.closeFeeds = closeFeeds;
        this.patienceMillis =
                Math.min(parts.options().stallTimeout().toMillis(), PATIENCE_MILLIS_MAX);
        this.shrinker = new LogShrinker(parts);
        this.fallback = parts.environment().scheduler().standBy("close", this::resume);
    }

    LogShrinker shrinker() {
        return shrinker;
    }

    /**
     * Closes the store. Waits for the event listener last and without a lock, because the listener
     * may also call close.
     *
     * @param shrinks whether to replace oversized log segments
     */
    void close(boolean shrinks) {
        if (closed.isDone()) {
            // Report any failure of a close that finished in the background.
            throwFailure();
            return;
        }
        Scheduler scheduler = parts.environment().scheduler();
        long end = scheduler.millis() + patienceMillis;
        try {
            closeOnce(shrinks);
        } catch (Throwable t) {
            parts.health().close();
            fallback.wake();
            if (!scheduler.await(closed, Math.max(0, end - scheduler.millis()))) {
                throw t;
            }
        }
        fallback.stop();
        parts.events().await();
        throwFailure();
    }

    private long resume() {
        if (!parts.health().isClosed()) {
            return Scheduler.UNTIL_WOKEN;
        }
        try {
            parts.environment().scheduler().checkMemory();
            closeOnce(false);
            warnOfFailure();
            return Scheduler.DONE;
        } catch (Throwable t) {
            return RETRY_MILLIS;
        }
    }

    private synchronized void warnOfFailure() {
        if (failure != null) {
            parts.events().warn("an error occurred while the store was closed: %s", failure);
        }
    }

    private synchronized void throwFailure() {
        Throwable cause = failure;
        failure = null;
        if (cause != null) {
            throw new LogKVException.Io(
                    "the store in "
                            + parts.directory().path()
                            + " is closed, but an error occurred",
                    cause);
        }
    }

    /**
     * Makes one attempt to close the store. Synchronized so that a concurrent caller also returns
     * only when the directory can be reopened.
     */
    private synchronized void closeOnce(boolean shrinks) {
        if (closed.isDone()) {
            return;
        }
        parts.writePath().close();
        IllegalStateException reason = Health.closedException(null);
        parts.pressure().throttle().end(reason);
        parts.pressure().spaceWait().end();
        parts.tasks().supervisor().close();
        parts.tasks().flush().abandon(reason);
        parts.tasks().compaction().abandon(reason);
        parts.groupCommit().close();
        try {
            parts.environment()
                    .scheduler()
                    .call(
                            "close",
                            () -> {
                                closeFiles(shrinks);
                                return closed.complete(true);
                            });
        } catch (Exception e) {
            throw Faults.rethrow(e);
        }
    }

    private void closeFiles(boolean shrinks) {
        parts.checkpointer().close();
        shrinker.await();
        run(parts.loads()::close);
        if (reader != null) {
            reader.await();
        }
        PointReads reads = parts.state().readers().pointReads();
        long ticket = reads.ticket();
        for (int i = 0; i < READS_AWAITED && !reads.await(ticket); i++) {
            // a long read is in progress
        }
        if (!hasEndedLog) {
            if (!parts.health().isPoisoned()) {
                run(parts.writePath()::endLog);
            }
            run(this::deleteUnused);
            // A segment that the shrinker starts may not be durable.
            Segment last = parts.state().view().segments()[0];
            if (shrinks && failure == null) {
                run(shrinker::atClose);
                // Delete the shrinker's new segment, in case the log failed to roll to it.
                run(this::deleteUnused);
            }
            if (reader == null && failure == null && !parts.health().isReadOnly()) {
                run(() -> recordLogEnd(last));
            }
            hasEndedLog = true;
        }
        run(patiently(parts.tasks().reclaimer()::close));
        run(parts.segments().finished()::deletePassing);
        View view = parts.state().view();
        for (Memtable memtable : view.memtables()) {
            run(memtable::close);
        }
        for (Segment segment : view.segments()) {
            run(patiently(segment::close));
        }
        run(patiently(parts.writePath()::closeActive));
        if (reader != null) {
            run(patiently(reader::close));
        }
        run(patiently(parts.tables()::close));
        run(closeFeeds);
        run(parts.directory()::close);
    }

    /**
     * Runs a step, and records any failure so that the later steps still run. Only a memory
     * shortage is rethrown.
     */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    private void run(Cleanup.Step step) {
        try {
            step.run();
        } catch (Throwable t) {
            if (OutOfMemory.caused(t)) {
                throw Faults.rethrow(t);
            }
            if (failure == null) {
                failure = t;
            } else if (failure != t) {
                failure.addSuppressed(t);
            }
        }
    }

    /**
     * Wraps the closing of a mapping in a brief retry. A thread that writes a zero-copy value to a
     * channel keeps the mapping in use during the native call. If all attempts fail, the mapping
     * stays open.
     */
    private static Cleanup.Step patiently(Cleanup.Step close) {
        return () -> {
            for (int i = 0; i < CALLS_AWAITED; i++) {
                try {
                    close.run();
                    return;
                } catch (IllegalStateException inUse) {
                    LockSupport.parkNanos(CALL_NANOS);
                }
            }
        };
    }

    /**
     * Deletes the preallocated next segment. The file is kept if a failure has left the state on
     * disk uncertain, because the manifest may already name it as the start of the log. The next
     * open then decides whether it is needed.
     */
    private void deleteUnused() throws Exception {
        SegmentSupply.Ready unused = parts.segments().supply().surrender();
        if (unused != null) {
            unused.memory().close();
            if (parts.health().isPoisoned() || parts.segments().active().isInDoubt()) {
                unused.segment().close();
            } else {
                parts.segments().factory().delete(unused.segment());
            }
        }
    }

    /** Records where the log ends. The data is safe without that, so a failure is only logged. */
    private void recordLogEnd(Segment last) {
        try {
            parts.tables().recordLogEnd(last.header().number(), last.header().capacity());
        } catch (IOException e) {
            if (!FullDevice.isReasonOf(e)) {
                parts.events().warn("the end of the log was not recorded in the manifest: %s", e);
            }
        }
    }
}
