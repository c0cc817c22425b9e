package dev.logkv.engine.write;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.memtable.MemtableMemory;
import dev.logkv.engine.task.Events;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.Signal;
import dev.logkv.engine.task.Task;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The background task that rebuilds a memtable from its log segment after an insert has failed, for
 * example for lack of memory.
 *
 * <p>The affected writer waits while holding the write lock, because its operation is already in
 * the log and must become visible before any later one. Meanwhile, readers use the old memtable,
 * which contains everything that is visible.
 */
public final class MemtableRebuilder implements Task {

    private record Request(
            Segment segment,
            Memtable failed,
            Throwable cause,
            CompletableFuture<Memtable> future) {}

    private final Scheduler scheduler;
    private final MemoryAllocator allocator;
    private final Events events;
    private final long hashSeed;
    private final int longFrom;
    private final Signal signal;

    // Guarded by this.
    private @Nullable Request request;
    private @Nullable Throwable abandoned;

    /**
     * Creates the task.
     *
     * @param signal wakes this task
     */
    public MemtableRebuilder(
            Scheduler scheduler,
            MemoryAllocator allocator,
            Events events,
            long hashSeed,
            int longFrom,
            Signal signal) {
        this.scheduler = scheduler;
        this.allocator = allocator;
        this.events = events;
        this.hashSeed = hashSeed;
        this.longFrom = longFrom;
        this.signal = signal;
    }

    /**
     * Returns a new memtable over all records of a segment. Blocks until the task has built it.
     *
     * @throws LogKVException.Io if the rebuild fails repeatedly
     */
    Memtable rebuild(Segment segment, Memtable failed, Throwable cause) {
        CompletableFuture<Memtable> future = new CompletableFuture<>();
        synchronized (this) {
            if (abandoned == null) {
                request = new Request(segment, failed, cause, future);
                signal.send();
            } else {
                future.completeExceptionally(abandoned);
            }
        }
        try {
            return scheduler.await(future);
        } catch (CompletionException e) {
            throw new LogKVException.Io(
                    "the write is in the log, but the memtable failed and could not be rebuilt",
                    e.getCause());
        }
    }

    @Override
    public long run() throws IOException {
        Request wanted;
        synchronized (this) {
            wanted = request;
        }
        if (wanted != null) {
            Memtable rebuilt = build(wanted);
            // Release the writer first: a later failure must not leave it waiting.
            boolean taken = wanted.future().complete(rebuilt);
            synchronized (this) {
                // The writer may already have made a new request.
                if (request != null && request.future() == wanted.future()) {
                    request = null;
                }
            }
            if (taken) {
                events.fire(
                        new Event.IndexRebuilt(
                                wanted.segment().name(), rebuilt.entries(), wanted.cause()));
            } else {
                rebuilt.close();
            }
        }
        return Scheduler.UNTIL_WOKEN;
    }

    private Memtable build(Request wanted) throws IOException {
        Segment segment = wanted.segment();
        MemtableMemory memory = new MemtableMemory(allocator, wanted.failed().entries() + 1);
        try {
            Memtable rebuilt =
                    new Memtable(
                            memory,
                            segment.bytes(),
                            segment.header().firstSequence(),
                            hashSeed,
                            longFrom);
            RecordScanner scanner =
                    new RecordScanner(segment.bytes(), segment.header(), segment.usedBytes());
            while (scanner.next()) {
                rebuilt.index(scanner.operationsFrom(), scanner.end());
            }
            if (scanner.end() != segment.usedBytes()) {
                throw new LogKVException.Corruption(segment.name(), scanner.end(), scanner.stop());
            }
            return rebuilt;
        } catch (Throwable failure) {
            memory.close();
            throw failure;
        }
    }

    /** Fails the waiting request and all later ones. */
    public void abandon(Throwable cause) {
        Request waiting;
        synchronized (this) {
            abandoned = cause;
            waiting = request;
            request = null;
        }
        if (waiting != null) {
            waiting.future().completeExceptionally(cause);
        }
    }
}
