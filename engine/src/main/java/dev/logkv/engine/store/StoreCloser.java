package dev.logkv.engine.store;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.View;
import dev.logkv.engine.write.Faults;
import dev.logkv.engine.write.SegmentSupply;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Closes a store in an order that loses no data. It stops writes, stops background work, syncs the
 * log, {@linkplain LogShrinker shrinks} it, releases files, mappings and memory, and releases the
 * directory lock last.
 *
 * <p>It waits briefly for point reads, and not at all for cursors. A reader whose memory is
 * released gets an {@link IllegalStateException} in its own thread, and nothing worse.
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

    private final StoreParts parts;
    private final LogShrinker shrinker;

    /** Null unless the store is read-only. */
    private final @Nullable StoreReader reader;

    private volatile boolean closed;

    StoreCloser(StoreParts parts, @Nullable StoreReader reader) {
        this.parts = parts;
        this.reader = reader;
        this.shrinker = new LogShrinker(parts);
    }

    LogShrinker shrinker() {
        return shrinker;
    }

    /** Closes a store whose opening has failed, and leaves its log as it is. */
    void close() {
        close(false);
    }

    /**
     * Closes the store. Waits for the event listener last and without a lock, because the listener
     * may also call close.
     *
     * @param shrinks whether to replace oversized log segments
     */
    void close(boolean shrinks) {
        if (isClosed()) {
            return;
        }
        try {
            closeOnce(shrinks);
        } finally {
            parts.events().await();
        }
    }

    /**
     * Synchronized to wait for a concurrent close, so that the directory can be reopened on return.
     */
    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized void closeOnce(boolean shrinks) {
        if (closed) {
            return;
        }
        parts.writePath().close();
        IllegalStateException reason = Health.closedException(null);
        parts.throttle().end(reason);
        parts.spaceWait().end();
        parts.supervisor().close();
        parts.flush().abandon(reason);
        parts.compaction().abandon(reason);
        parts.groupCommit().close();
        try {
            parts.environment()
                    .scheduler()
                    .call(
                            "close",
                            () -> {
                                closed = true; // only once the engine thread is running
                                closeFiles(shrinks);
                                return Boolean.TRUE;
                            });
        } catch (Exception e) {
            throw Faults.rethrow(e);
        }
    }

    private void closeFiles(boolean shrinks) {
        Cleanup cleanup = new Cleanup();
        parts.checkpointer().close();
        shrinker.await();
        cleanup.run(parts.loads()::close);
        if (reader != null) {
            reader.await();
        }
        long ticket = parts.reads().ticket();
        for (int i = 0; i < READS_AWAITED && !parts.reads().await(ticket); i++) {
            // a long read is in progress
        }
        if (!parts.health().isPoisoned()) {
            cleanup.run(parts.writePath()::endLog);
        }
        cleanup.run(this::deleteUnused);
        if (shrinks && cleanup.failure() == null) {
            cleanup.run(shrinker::atClose);
            cleanup.run(this::deleteUnused); // the short segment, if the roll has failed
        }
        cleanup.run(patiently(parts.reclaimer()::close));
        cleanup.run(parts.finished()::deletePassing);
        View view = parts.state().view();
        for (Memtable memtable : view.memtables()) {
            cleanup.run(memtable::close);
        }
        for (Segment segment : view.segments()) {
            cleanup.run(patiently(segment::close));
        }
        cleanup.run(patiently(parts.writePath()::closeActive));
        if (reader != null) {
            cleanup.run(patiently(reader::close));
        }
        cleanup.run(patiently(parts.tables()::close));
        cleanup.run(parts.directory()::close);
        if (cleanup.failure() != null) {
            throw new LogKVException.Io(
                    "the store in "
                            + parts.directory().path()
                            + " is closed, but an error occurred",
                    cleanup.failure());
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
     * Deletes the preallocated next segment. A poisoned store keeps it, because the log may start
     * with that segment by now; the next open decides.
     */
    private void deleteUnused() throws Exception {
        SegmentSupply.Ready unused = parts.supply().surrender();
        if (unused != null) {
            unused.memory().close();
            if (parts.health().isPoisoned()) {
                unused.segment().close();
            } else {
                parts.factory().delete(unused.segment());
            }
        }
    }
}
