package dev.logkv.engine.store.load;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.base.fs.FullDevice;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.store.background.LoadInstaller;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.write.Faults;
import dev.logkv.engine.tree.version.TableMeta;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the bulk loads of a store. Each load writes its own tables, bypassing the log, and installs
 * them atomically with one version edit. Thread-safe.
 */
public final class Loads {

    /**
     * How far a load's sequence number is ahead of the store's. The load's number is written into
     * each entry up front, and must exceed the sequence numbers of all concurrent writes.
     */
    private static final long AHEAD = 1L << 32;

    /** Each of the two sort buffers gets 1/8 of the memory budget, within the limits below. */
    private static final int SORTED_PART = 8;

    private static final long BUFFER_BYTES_MIN = 1 << 20;
    private static final long BUFFER_BYTES_MAX = 64 << 20;

    private final Scheduler scheduler;
    private final MemoryAllocator allocator;
    private final InstantSource clock;
    private final ReadState state;
    private final Health health;
    private final LoadInstaller installer;
    private final Measures measures;
    private final long bufferBytes;

    /**
     * Serializes installation: a load must have the greatest sequence number when it is installed.
     */
    private final ReentrantLock installing = new ReentrantLock();

    /** The loads in progress. Guarded by the set's own monitor. */
    private final Set<OpenLoad> open = new HashSet<>();

    /**
     * Creates the bulk loader of a store.
     *
     * @param memoryBudget the store's memory budget, in bytes
     */
    public Loads(
            Scheduler scheduler,
            MemoryAllocator allocator,
            InstantSource clock,
            ReadState state,
            Health health,
            LoadInstaller installer,
            Measures measures,
            long memoryBudget) {
        this.scheduler = scheduler;
        this.allocator = allocator;
        this.clock = clock;
        this.state = state;
        this.health = health;
        this.installer = installer;
        this.measures = measures;
        this.bufferBytes =
                Math.clamp(memoryBudget / SORTED_PART, BUFFER_BYTES_MIN, BUFFER_BYTES_MAX);
    }

    /**
     * Loads the entries of a source.
     *
     * @param bucket the bucket id
     * @param listener receives the progress of merging unsorted input
     * @param before called right before the entries become visible; throws to abort the load
     * @param finisher called once the source has ended, with a task that merges and installs the
     *     tables; it must run the task and return its result
     * @return the number of entries stored
     */
    public <X extends Exception> long load(
            int bucket,
            LoadInput.Source<X> source,
            ProgressListener listener,
            Runnable before,
            ToLongFunction<LongSupplier> finisher)
            throws X {
        try {
            return run(bucket, source, listener, before, finisher);
        } catch (LogKVException.OutOfSpace e) {
            measures.writeRefused(); // counted here, since several steps of one load may fail
            throw e;
        }
    }

    private <X extends Exception> long run(
            int bucket,
            LoadInput.Source<X> source,
            ProgressListener listener,
            Runnable before,
            ToLongFunction<LongSupplier> finisher)
            throws X {
        OpenLoad load = open();
        try {
            LoadInput input = new LoadInput(bucket, bufferBytes, load);
            try {
                source.run(input);
                input.flush();
                load.endInput();
            } finally {
                // Wait for the load's background tasks before freeing the buffers that they read.
                load.settle();
                input.close();
            }
            return finisher.applyAsLong(
                    () -> finish(load, new MergeProgress(listener, health), before));
        } finally {
            close(load);
        }
    }

    private OpenLoad open() {
        health.checkWritable();
        try {
            LoadTables tables = scheduler.call("load", () -> guarded(this::begin));
            OpenLoad load = new OpenLoad(scheduler, tables);
            synchronized (open) {
                open.add(load);
            }
            return load;
        } catch (Exception e) {
            throw Faults.rethrow(e);
        }
    }

    private LoadTables begin() throws IOException {
        long sequence = state.visibleSequence() + AHEAD;
        return new LoadTables(
                installer.tools(), allocator, clock.millis(), sequence, this::guarded);
    }

    private long finish(OpenLoad load, MergeProgress progress, Runnable before) {
        LoadTables tables = load.tables();
        if (!tables.isOrdered()) {
            List<TableMeta> sources = tables.tables();
            progress.begin(tables.bytes());
            try (LoadMerge merge = load.call(tables::beginMerge)) {
                load.merge(merge, progress);
            }
            // Skip the check for free disk space, because this step frees space.
            load.call(() -> explained(() -> tables.endMerge(sources)));
        }
        return load.call(() -> guarded(() -> install(tables, before)));
    }

    private long install(LoadTables tables, Runnable before) throws IOException {
        long entries = tables.entries();
        if (entries > 0) {
            installing.lock();
            try {
                installNext(tables, before);
            } finally {
                installing.unlock();
            }
        }
        return entries;
    }

    /**
     * Installs a load. If the store's sequence number has reached the load's, gives the load a
     * higher number and retries. No other load is installed meanwhile, so only ordinary writes can
     * overtake the load again. The load's lead over the store's sequence number doubles with each
     * retry, so the loop ends at any write rate.
     */
    private void installNext(LoadTables tables, Runnable before) throws IOException {
        for (long lead = AHEAD; !tryInstall(tables, before); lead *= 2) {
            tables.renumber(state.visibleSequence() + lead);
        }
    }

    private boolean tryInstall(LoadTables tables, Runnable before) throws IOException {
        return installer.install(
                new LoadInstaller.Loaded(tables.tables(), tables.segments(), tables.sequence()),
                () -> {
                    before.run();
                    tables.release();
                });
    }

    /** Runs work that needs disk space, and translates its failures to public exceptions. */
    private <T> T guarded(Callable<T> work) {
        return explained(() -> {
            health.checkWritable();
            if (installer.isSpaceShort()) {
                throw outOfSpace(null);
            }
            return work.call();
        });
    }

    private <T> T explained(Callable<T> work) {
        try {
            return work.call();
        } catch (IOException e) {
            if (FullDevice.isReasonOf(e)) {
                throw outOfSpace(e);
            }
            throw new LogKVException.Io("a bulk load failed: " + e, e);
        } catch (RuntimeException e) {
            throw health.explain(e);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static LogKVException.OutOfSpace outOfSpace(@Nullable Throwable cause) {
        return new LogKVException.OutOfSpace(
                "there is not enough free disk space for this bulk load; none of it was stored",
                cause);
    }

    private void close(OpenLoad load) {
        load.close();
        synchronized (open) {
            open.remove(load);
        }
    }

    /** Aborts all loads and deletes their files. Called when the store is closing. */
    public void close() {
        List<OpenLoad> left;
        synchronized (open) {
            left = List.copyOf(open);
        }
        left.forEach(OpenLoad::close);
    }
}
