package dev.logkv.engine.store;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.FullDevice;
import dev.logkv.engine.base.fs.MemoryFileSystem;
import dev.logkv.engine.log.retention.SegmentTrimmer;
import dev.logkv.engine.store.write.Faults;
import java.io.IOException;

/**
 * Frees the log's space when a store is compacted or closed. Like an idle store, it rolls to a
 * short segment, and the flush then deletes the longer ones. A closing store also catches up on
 * compaction.
 *
 * <p>The data is safe whether or not this succeeds, so an I/O error is only logged, and a full disk
 * is ignored. Thread-safe.
 *
 * <p>These are the ordinary, crash-safe steps. Truncating the file would fault in other processes
 * that map it, change hard-linked copies, and fail on Windows. A copy with a smaller capacity would
 * look like another timeline to backups and feeds, which identify a segment by its header.
 */
final class LogShrinker {

    private final StoreParts parts;

    LogShrinker(StoreParts parts) {
        this.parts = parts;
    }

    /**
     * Trims the unused space of the flushed segments that are retained for change feeds or backups.
     * Must be called after the log has been flushed.
     */
    void afterCompaction() {
        try {
            parts.environment()
                    .scheduler()
                    .call(
                            "compact",
                            () -> {
                                trimIfWritable();
                                return Boolean.TRUE;
                            });
        } catch (Exception e) {
            throw Faults.rethrow(e);
        }
    }

    private synchronized void trimIfWritable() throws Exception {
        if (parts.health().takesWrites()) {
            attempt(this::trimFlushed);
        }
    }

    /** Waits for {@link #afterCompaction} to end. Called after the store has been marked closed. */
    synchronized void await() {
        // acquiring the monitor is the wait
    }

    /**
     * Shrinks the log of a closing store and catches up on compaction. Must be called on an engine
     * thread, after the background tasks have stopped and the log is durable.
     */
    void atClose() throws Exception {
        boolean isInMemory = parts.environment().fileSystem() instanceof MemoryFileSystem;
        if (!isInMemory && !parts.health().isReadOnly()) {
            attempt(parts.tasks().flush()::shrinkAtClose);
            attempt(() ->
                    parts.tasks().compaction().catchUpAtClose(parts.tasks().flush()::flushAtClose));
            attempt(this::trimFlushed);
        }
    }

    private void trimFlushed() throws IOException {
        parts.tasks().reclaimer().releaseNow();
        new SegmentTrimmer(parts.directory(), parts.segments().finished()).trim();
    }

    private void attempt(Cleanup.Step step) throws Exception {
        try {
            step.run();
        } catch (IOException | LogKVException | InternalError e) {
            if (!(e instanceof LogKVException.OutOfSpace) && !FullDevice.isReasonOf(e)) {
                parts.events().warn("unused disk space was not freed: %s", e);
            }
        }
    }
}
