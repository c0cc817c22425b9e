package dev.logkv.engine.store.write;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.base.task.Task;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.memtable.MemtableMemory;
import java.io.IOException;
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
            Segment segment, Memtable failed, Throwable cause, Answer<Memtable> answer) {}

    private final MemoryAllocator allocator;
    private final Events events;
    private final long hashSeed;
    private final int longFrom;
    private final Signal signal;

    // Guarded by this.
    private @Nullable Request request;
    private @Nullable Throwable abandoned;

    /** The rebuilt memtable, which this task owns until the writer calls {@link #taken}. */
    private @Nullable Memtable untaken;

    /**
     * Creates the task.
     *
     * @param signal wakes this task
     */
    public MemtableRebuilder(
            MemoryAllocator allocator, Events events, long hashSeed, int longFrom, Signal signal) {

        this.allocator = allocator;
        this.events = events;
        this.hashSeed = hashSeed;
        this.longFrom = longFrom;
        this.signal = signal;
    }

    /**
     * Returns a new memtable over all records of a segment. Blocks until the task has built it. If
     * this call or the caller fails before {@link #taken}, the next call gets the result of the
     * same rebuild.
     *
     * @throws LogKVException.Io if the rebuild fails repeatedly
     */
    Memtable rebuild(Segment segment, Memtable failed, Throwable cause) {
        Answer<Memtable> answer;
        synchronized (this) {
            if (abandoned != null) {
                throw failure(abandoned);
            }
            if (request == null) {
                request = new Request(segment, failed, cause, new Answer<>());
                signal.send();
            }
            answer = request.answer();
        }
        return answer.await(signal);
    }

    /** Gives up ownership of the memtable that {@link #rebuild} returned. */
    synchronized void taken() {
        request = null;
        untaken = null;
    }

    private static LogKVException.Io failure(Throwable cause) {
        return new LogKVException.Io(
                "the write is in the log, but the memtable failed and could not be rebuilt", cause);
    }

    @Override
    public long run() throws IOException {
        Request wanted;
        synchronized (this) {
            wanted = untaken == null && abandoned == null ? request : null;
        }
        if (wanted != null) {
            Memtable rebuilt = build(wanted);
            synchronized (this) {
                untaken = rebuilt;
            }
            // Release the writer first: a later failure must not leave it waiting.
            if (wanted.answer().complete(rebuilt)) {
                events.fire(
                        new Event.IndexRebuilt(
                                wanted.segment().name(), rebuilt.entries(), wanted.cause()));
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
    public synchronized void abandon(Throwable cause) {
        abandoned = cause;
        if (request != null) {
            request.answer().fail(failure(cause));
        }
    }

    /** Frees a memtable that no writer has taken. Call it after the task has stopped. */
    synchronized void close() {
        if (untaken != null) {
            untaken.close();
        }
    }
}
