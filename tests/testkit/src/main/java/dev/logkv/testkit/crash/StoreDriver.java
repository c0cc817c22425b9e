package dev.logkv.testkit.crash;

import static java.util.Objects.requireNonNull;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.StoreLocation;
import dev.logkv.testkit.VirtualClock;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Performs a workload's actions on a store, records in a {@link History} which writes are begun,
 * acknowledged and durable, and marks crash points on the {@link StoreLocation}.
 */
public final class StoreDriver {

    /** The exclusive upper bound on the background passes run during a synced write. */
    private static final int PASSES_MAX = 5;

    private final StoreLocation location;
    private final History history;

    private final TreeShape shape;
    private final long seed;
    private final VirtualClock clock;
    private final MemoryAllocator memory;
    private final GroupSubmitter submitter;
    private final List<HeldSnapshot> held = new ArrayList<>();
    private Options options;
    private @Nullable SimulatedStore store;

    public StoreDriver(
            StoreLocation location,
            History history,
            Options options,
            TreeShape shape,
            long seed,
            VirtualClock clock,
            MemoryAllocator memory,
            GroupSubmitter submitter) {
        this.location = location;
        this.history = history;
        this.options = options;
        this.shape = shape;
        this.seed = seed;
        this.clock = clock;
        this.memory = memory;
        this.submitter = submitter;
    }

    /**
     * Opens the store.
     *
     * @throws AssertionError if an acknowledged write is missing
     */
    public void open() {
        store = SimulatedStore.open(location, options, shape, seed, clock, memory);
        history.cameUpAt(db().stats().sequence());
        boundary("opened");
    }

    /** Returns the open store. */
    public LogKV db() {
        return requireNonNull(store, "not open").db();
    }

    /**
     * Performs one action.
     *
     * @throws LogKVException if the store throws it; the history already reflects the failure
     */
    public void perform(StoreAction action) {
        switch (action) {
            case StoreAction.Write write -> {
                createBuckets(write.changes());
                write(write.changes(), write.durability());
            }
            case StoreAction.Group group -> {
                group.writes().forEach(this::createBuckets);
                group(group.writes());
            }
            case StoreAction.Create create -> createBucket(create.bucket());
            case StoreAction.Drop drop -> drop(drop.bucket());
            case StoreAction.Sync ignored -> {
                db().sync();
                boundary("synced");
                history.synced();
                boundary("sync acknowledged");
            }
            case StoreAction.Flush ignored -> tidy("flushed", db()::flush);
            case StoreAction.Compact ignored -> tidy("compacted", db()::compact);
            case StoreAction.Hold ignored ->
                    held.add(HeldSnapshot.take(db(), history.acknowledged()));
            case StoreAction.Scan ignored -> scan();
            case StoreAction.Copy ignored -> copy();
            case StoreAction.Release ignored -> release();
            case StoreAction.Reopen ignored -> {
                close();
                open();
            }
            case StoreAction.Configure to -> options = Compressed.with(options, to.compression());
            case StoreAction.Pass pass -> pass(pass.millis());
        }
    }

    /** Runs a flush or a compaction, which makes all acknowledged writes durable. */
    private void tidy(String label, Runnable call) {
        call.run();
        boundary(label);
        history.synced();
        boundary(label + " and acknowledged");
    }

    private void scan() {
        SortedMap<String, SortedMap<String, String>> found = read();
        SortedMap<String, SortedMap<String, String>> expected =
                history.readable(history.acknowledged(), clock.millis());
        if (!found.equals(expected)) {
            throw new AssertionError("the open store shows %s, not %s".formatted(found, expected));
        }
        held.forEach(snapshot -> snapshot.check(history, clock.millis()));
    }

    private void copy() {
        db().checkpoint(CrashOracle.copyOf(location.path()));
        boundary("copied");
        history.synced();
        history.copied();
        boundary("copy acknowledged");
    }

    private void release() {
        try {
            held.forEach(snapshot -> snapshot.release(history, clock.millis()));
        } finally {
            held.clear();
        }
    }

    private void createBuckets(List<Change> changes) {
        changes.forEach(change -> createBucket(change.bucket()));
    }

    private void createBucket(String name) {
        if (!name.isEmpty() && !history.bucketNames().contains(name)) {
            int point = history.beginCreate(name);
            call(point, options.durability(), () -> db().bucket(name));
        }
    }

    private void drop(String name) {
        if (history.bucketNames().contains(name)) {
            int point = history.beginDrop(name);
            call(point, options.durability(), () -> db().dropBucket(name));
        }
    }

    private void write(List<Change> changes, Durability durability) {
        int point = history.begin(changes, clock.millis());
        Change first = changes.getFirst();
        String value = first.value();
        boolean isSingle = changes.size() == 1 && first.bucket().isEmpty();
        byte[] key = Change.bytes(first.key());
        Range range = first.range();
        if (isSingle && value != null && first.timeToLiveMillis() == 0) {
            call(point, durability, () -> db().put(key, Change.bytes(value), durability));
        } else if (isSingle && range != null) {
            call(point, durability, () -> db().deleteRange(range, durability));
        } else if (isSingle && value == null) {
            call(point, durability, () -> db().delete(key, durability));
        } else if (point % 2 == 0) {
            call(point, durability, () -> db().write(Change.batch(db(), changes), durability));
        } else {
            call(point, durability, () -> transact(changes, durability));
        }
    }

    /** Writes a batch as a transaction that has read one of its keys. */
    private void transact(List<Change> changes, Durability durability) {
        Change first = changes.getFirst();
        db().transact(
                        transaction -> {
                            transaction.get(db().bucket(first.bucket()), Change.bytes(first.key()));
                            Change.batch(db(), changes).accept(transaction);
                            return changes;
                        },
                        durability);
    }

    private void call(int point, Durability durability, Runnable call) {
        try {
            call.run();
        } catch (Throwable failure) {
            if (!mayBeWritten(failure)) {
                history.takeBack();
            }
            throw failure;
        }
        if (durability == Durability.SYNC) {
            // Background tasks run while a real writer waits for fsync. In the simulation they need
            // explicit passes.
            requireNonNull(store).scheduler().runPasses(point % PASSES_MAX);
        }
        boundary("returned");
        history.acknowledge(point, durability == Durability.SYNC);
        boundary("acknowledged");
    }

    /**
     * Returns whether the write that just failed may have reached the log. After an {@code
     * OutOfMemoryError}, only the store can tell.
     */
    private boolean mayBeWritten(Throwable failure) {
        if (failure instanceof OutOfMemoryError) {
            askUntilAnswered();
        }
        return (failure instanceof LogKVException.Io || failure instanceof OutOfMemoryError)
                && (db().stats().readOnlyReason().isPresent()
                        || db().stats().sequence() >= history.sequence(history.begun()));
    }

    /**
     * Syncs so that the store settles the outcome of the failed write, retrying while memory runs
     * out.
     */
    private void askUntilAnswered() {
        while (true) {
            try {
                db().sync();
                return;
            } catch (LogKVException e) {
                return; // the store's metrics have the reason
            } catch (OutOfMemoryError e) {
                // retry
            }
        }
    }

    private void group(List<List<Change>> writes) {
        int before = history.begun();
        List<QueuedWrite> queued = new ArrayList<>();
        List<CompletableFuture<?>> ends = new ArrayList<>();
        for (List<Change> changes : writes) {
            int point = history.begin(changes, clock.millis());
            QueuedWrite write = submitter.submit(db(), Change.batch(db(), changes));
            queued.add(write);
            ends.add(write.acknowledged().thenRun(() -> history.acknowledge(point, true)));
        }
        CompletableFuture<?> all = CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new));
        try {
            requireNonNull(store).scheduler().await(all);
        } catch (CompletionException e) {
            history.takeBackTo(before);
            for (int i = 0; i < writes.size(); i++) {
                settle(writes.get(i), queued.get(i));
            }
            throw asUnchecked(e);
        }
        boundary("group acknowledged");
    }

    /**
     * Records the outcome of one write in a group in which some failed. A write that never reached
     * the log is omitted from the history, regardless of later writes. One that failed in the log
     * may or may not survive, and no later write may be acknowledged.
     */
    private void settle(List<Change> changes, QueuedWrite write) {
        boolean failed = write.acknowledged().isCompletedExceptionally();
        if (failed && write.lastSequence() == 0) {
            return;
        }
        int point = history.begin(changes, clock.millis());
        if (history.sequence(point) != write.lastSequence()) {
            throw new AssertionError(
                    "a write of a group has sequence number %s, not %s"
                            .formatted(write.lastSequence(), history.sequence(point)));
        }
        if (!failed && history.acknowledged() < point - 1) {
            throw new AssertionError(
                    "acknowledged behind a write that failed in the log: " + changes);
        }
        if (!failed) {
            history.acknowledge(point, true);
        }
    }

    private static RuntimeException asUnchecked(CompletionException e) {
        if (e.getCause() instanceof Error error) {
            throw error;
        }
        return e.getCause() instanceof RuntimeException cause ? cause : e;
    }

    private void pass(long millis) {
        requireNonNull(store).scheduler().advance(millis);
        boundary("time passed");
        long interval = options.syncInterval().toMillis();
        if (interval > 0 && millis > interval && db().stats().readOnlyReason().isEmpty()) {
            history.synced();
            boundary("background sync is due");
        }
    }

    /** Closes the store. This makes all writes durable, unless the store has turned read-only. */
    public void close() {
        SimulatedStore open = store;
        if (open != null) {
            boolean readOnly = open.db().stats().readOnlyReason().isPresent();
            release();
            store = null;
            open.db().close();
            boundary("closed");
            if (!readOnly) {
                history.synced();
            }
            boundary("close acknowledged");
        }
    }

    /** Returns the full contents of the store, by bucket. */
    public SortedMap<String, SortedMap<String, String>> read() {
        return StoreReader.read(db(), history.keys());
    }

    private void boundary(String label) {
        location.boundary(label);
    }
}
