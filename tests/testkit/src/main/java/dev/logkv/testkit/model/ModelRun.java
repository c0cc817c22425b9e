package dev.logkv.testkit.model;

import dev.logkv.LogKV;
import dev.logkv.testkit.model.StoreOperation.Reading;
import dev.logkv.testkit.model.StoreOperation.Work;
import dev.logkv.testkit.model.StoreOperation.Writing;
import java.util.List;

/**
 * Applies operations to both a store and a {@link ModelStore}, and fails at the first difference.
 * It also hashes the store's results, so that runs with different options can be compared.
 *
 * <p>Compaction drops expired entries permanently. If the clock moved back past an expiry, results
 * would depend on whether a compaction had run, so clock jumps never revive an entry. Only {@link
 * StoreOperation.ReadLater} does, and no compaction runs during it.
 *
 * <p>Not thread-safe.
 */
public final class ModelRun {

    private final ModelSession session;
    private final ModelEnvironment home;
    private final ModelStore model;
    private final Answers answers;
    private final ModelViews views;
    private final ModelWrites writes;
    private final ModelReads reads;
    private final ModelStats stats;
    private final ModelFollower follower;

    private ModelRun(ModelEnvironment home, RandomKeys keys) {
        this.session = new ModelSession(home, keys);
        this.home = home;
        this.model = session.model;
        this.answers = session.answers;
        this.views = new ModelViews(session);
        this.writes = new ModelWrites(session);
        this.reads = new ModelReads(session, views);
        this.stats = new ModelStats(session, views);
        this.follower = new ModelFollower(session);
    }

    /**
     * Runs selected operations of a stream on a new store, then closes the store and its
     * environment.
     *
     * @param numbers the indexes of the operations, in the order to run them
     * @return a hash of the store's results
     * @throws AssertionError if the store differs from the model
     */
    public static long of(
            ModelEnvironment home, OperationStream operations, Iterable<Integer> numbers) {
        ModelRun run = new ModelRun(home, operations.keys());
        int at = -1;
        StoreOperation operation = null;
        try {
            for (int number : numbers) {
                at = number;
                operation = operations.at(number);
                run.apply(operation);
            }
            operation = new StoreOperation.Reopen();
            run.apply(operation);
            run.follower.close();
            run.session.store().close();
            home.close();
            return run.answers.number();
        } catch (Throwable t) {
            throw new AssertionError("operation " + at + ", " + operation + ": " + t, t);
        }
    }

    private void apply(StoreOperation operation) {
        switch (operation) {
            case StoreOperation.Steps steps -> steps.steps().forEach(this::apply);
            case StoreOperation.Following following -> follower.apply(following);
            case Writing writing -> writes.apply(writing);
            case Reading reading -> reads.apply(reading);
            case StoreOperation.Sync ignored -> sync();
            case StoreOperation.Run(Work work) -> run(work);
            case StoreOperation.RunWith(Work work, int boundary, List<Reading> readings) ->
                    runWith(work, boundary, readings);
            case StoreOperation.RunPasses(int passes) -> home.runPasses(passes);
            case StoreOperation.ReadStats ignored -> stats.check();
            case StoreOperation.ClockJump(long millis) -> jump(millis);
            case StoreOperation.Advance(long millis) -> home.advance(millis);
            case StoreOperation.Reopen ignored -> reopen();
            case StoreOperation.Kill(Work work, int boundary) -> kill(work, boundary);
            case StoreOperation.PowerLoss(Work work, int boundary, int choice) ->
                    losePower(work, boundary, choice);
        }
    }

    private void sync() {
        String segment;
        long unsynced;
        do { // a background flush can start a segment after the fsync, with an unsynced header
            segment = activeSegment();
            session.store().sync();
            unsynced = session.store().stats().unsyncedBytes();
            if (unsynced != 0) {
                session.store().sync(); // waits for a roll that the statistics do not list yet
            }
        } while (!segment.equals(activeSegment()));
        model.durable();
        answers.checkEqual("bytes that are not synced", 0L, unsynced);
    }

    private String activeSegment() {
        return session.store().stats().segments().getLast().file();
    }

    private void run(Work work) {
        call(work);
        switch (work) {
            case NOTHING -> {}
            case FLUSH -> {
                model.durable();
                stats.checkFlushed();
            }
            case COMPACT -> {
                model.durable();
                stats.checkCompacted();
            }
        }
    }

    private void call(Work work) {
        LogKV store = session.store();
        switch (work) {
            case NOTHING -> {}
            case FLUSH -> store.flush();
            case COMPACT -> store.compact();
        }
    }

    private void runWith(Work work, int boundary, List<Reading> readings) {
        home.runWith(() -> call(work), boundary, () -> readings.forEach(reads::apply));
        model.durable();
        stats.checkFlushed();
    }

    private void jump(long millis) {
        long now = session.now();
        home.clock().set(Math.max(Math.max(0, now + millis), model.lastExpiry(now)));
    }

    private void reopen() {
        session.store().close();
        views.checkUnusable();
        answers.expectIllegalState("a closed store", () -> session.store().get(new byte[0]));
        session.store().close();
        model.durable();
        openAgain();
    }

    private void kill(Work work, int boundary) {
        follower.close();
        home.kill(session.store(), () -> call(work), boundary);
        openAgain();
    }

    /**
     * A third of the power losses directly follow recovery from a process crash, with no writes in
     * between. This checks that recovery makes the recovered data durable.
     */
    private void losePower(Work work, int boundary, int choice) {
        if (choice % 3 == 0) {
            kill(work, boundary);
        }
        follower.close();
        home.losePower(session.store(), () -> call(work), boundary, choice);
        session.open();
        model.rollBackTo(session.store().stats().sequence());
        afterOpen();
    }

    private void openAgain() {
        session.open();
        answers.checkEqual("sequence", model.sequence(), session.store().stats().sequence());
        model.durable();
        afterOpen();
    }

    /** Discards the old store's handles, snapshots and cursors, and checks the reopened store. */
    private void afterOpen() {
        views.forget();
        session.renewHandles();
        stats.check();
        reads.readAll();
    }
}
