package dev.logkv.engine.store.load;

import dev.logkv.engine.base.task.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bulk load in progress, which distributes input buffers to worker threads in turn. While one
 * worker finishes a table, the next has already started another. Unsorted buffers are sorted
 * concurrently, one worker per buffer. Only the loading thread may use it, except that any thread
 * may close it to abort the load.
 */
final class OpenLoad implements LoadInput.Target, AutoCloseable {

    /**
     * The number of worker threads. One can build a table while the other two wait for the disk.
     */
    private static final int THREADS = 3;

    /** The number of merge threads; merging is mostly CPU-bound. */
    private static final int MERGING = 2;

    private final Scheduler scheduler;
    private final LoadTables tables;
    private final List<LoadWorker> workers;
    private final List<LoadTables.Part> parts;
    private int current;

    /** The approximate size of the current table, for sorted input. */
    private long tableBytes;

    OpenLoad(Scheduler scheduler, LoadTables tables) {
        this.scheduler = scheduler;
        this.tables = tables;
        this.parts = Stream.generate(tables::newPart).limit(THREADS).toList();
        this.workers = new ArrayList<>(THREADS);
        try {
            while (workers.size() < THREADS) {
                workers.add(new LoadWorker(scheduler));
            }
        } catch (Throwable failure) { // no more threads can be started
            while (!workers.isEmpty()) {
                workers.removeLast().stop();
            }
            throw failure;
        }
    }

    @Override
    public void await(EntryBuffer taken) {
        taken.awaitFree(scheduler);
    }

    @Override
    public void take(EntryBuffer entries, boolean isOrdered) {
        if (!isOrdered) {
            endTable();
        }
        LoadTables.Part part = parts.get(current);
        if (isOrdered) {
            tableBytes += entries.end();
            entries.busyUntil(workers.get(current).begin(() -> part.addOrdered(entries)));
            if (tableBytes >= tables.tableBytes()) {
                endTable();
            }
        } else {
            long first = tables.expect(entries.count());
            entries.busyUntil(workers.get(current).begin(() -> part.addAny(entries, first)));
            current = (current + 1) % THREADS;
        }
    }

    /** Finishes the current table of sorted input, if any, and switches to the next worker. */
    private void endTable() {
        if (tableBytes > 0) {
            workers.get(current).begin(parts.get(current)::end);
            current = (current + 1) % THREADS;
            tableBytes = 0;
        }
    }

    /** Waits until all submitted entries are in tables. */
    void endInput() {
        endTable();
        workers.forEach(worker -> worker.call(() -> Boolean.TRUE));
    }

    LoadTables tables() {
        return tables;
    }

    /** Waits for all running tasks, ignoring their outcomes. */
    void settle() {
        // An indexed loop allocates no iterator, so it works on a full heap.
        for (int i = 0; i < THREADS; i++) {
            workers.get(i).settle();
        }
    }

    /** Merges all tables, one key range per worker, and reports progress. */
    void merge(LoadMerge merge, MergeProgress progress) {
        List<LoadMerge.Range> ranges = call(() -> merge.ranges(MERGING));
        List<CompletableFuture<Boolean>> parts = new ArrayList<>();
        try {
            for (LoadMerge.Range range : ranges) {
                Callable<Boolean> part = () -> tables.write(merge, range, progress);
                parts.add(workers.get(parts.size()).begin(() -> progress.watch(part)).done());
            }
            progress.await(
                    scheduler, CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new)));
        } finally {
            // Wait for the workers, because the caller then closes the tables that they read.
            settle();
        }
    }

    /** Runs a task on the first worker after its previous one, and returns the result. */
    <T extends @Nullable Object> T call(Callable<T> work) {
        return workers.getFirst().call(work);
    }

    /** Ends the load and deletes the files that were not installed. Idempotent. */
    @Override
    public void close() {
        for (int i = 1; i < THREADS; i++) {
            workers.get(i).end(parts.get(i)::close);
        }
        workers.getFirst()
                .end(() -> {
                    parts.getFirst().close();
                    tables.close();
                    return true;
                });
    }
}
