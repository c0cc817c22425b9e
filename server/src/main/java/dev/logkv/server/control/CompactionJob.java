package dev.logkv.server.control;

import dev.logkv.LogKV;
import dev.logkv.ProgressListener;
import dev.logkv.Stats;
import dev.logkv.server.control.CompactionStatus.State;
import dev.logkv.server.node.Failures;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One manual compaction of a server's stores, one after another. Thread-safe.
 *
 * <p>A node's replicas can be closed at any time, so the stores are listed again after each one.
 * The job ends when all current stores have been visited. It thus skips a replica that has moved
 * away, and starts over on one that was rebuilt, whose files come from another node. A failure of
 * one store does not stop the compaction of the other stores.
 */
final class CompactionJob implements Runnable {
    /**
     * The stores of the server at one point in time.
     *
     * @param missing the number of replicas that the node should have, but that are not open
     */
    record Targets(List<LogKV> open, int missing) {}

    private static final System.Logger LOG = System.getLogger(CompactionJob.class.getName());

    /** The interval at which a missing replica is looked for. */
    private static final long CHECK_MILLIS = 100;

    private final long id;
    private final CompactionScope scope;
    private final Supplier<Targets> targets;
    private final long startNanos = System.nanoTime();

    // Guarded by this.
    private State state = State.RUNNING;
    private long endNanos;
    private int storesDone;
    private int storesTotal;
    private long doneBytes;
    private long knownBytes;
    private @Nullable String error;

    CompactionJob(long id, CompactionScope scope, Supplier<Targets> targets) {
        this.id = id;
        this.scope = scope;
        this.targets = targets;
    }

    @Override
    public void run() {
        log("started");
        try {
            compactStores();
        } catch (CancellationException _) {
            // The state is already set.
        } catch (InterruptedException _) {
            cancel();
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            fail(e);
        }
        finish();
        log(status().state().label());
    }

    /** Logs a job event, so that operators have a record of when deleted data was erased. */
    private void log(String event) {
        LOG.log(System.Logger.Level.INFO, "manual compaction " + id + ": " + event);
    }

    /** Ends the job; the store stops after its current step. Returns whether it was active. */
    synchronized boolean cancel() {
        return end(State.CANCELLED);
    }

    /** Returns the progress. The total assumes that unvisited stores are of average size. */
    synchronized CompactionStatus status() {
        int begun = Math.min(storesDone + (state == State.WAITING ? 0 : 1), storesTotal);
        return new CompactionStatus(
                id,
                state,
                scope.label(),
                storesDone,
                storesTotal,
                doneBytes,
                knownBytes + knownBytes / Math.max(begun, 1) * (storesTotal - begun),
                TimeUnit.NANOSECONDS.toMillis(
                        (state.isActive() ? System.nanoTime() : endNanos) - startNanos),
                error);
    }

    private void compactStores() throws InterruptedException {
        Set<LogKV> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        boolean hasSteps = false;
        while (true) {
            Targets now = targets.get();
            List<LogKV> left = now.open().stream().filter(s -> !visited.contains(s)).toList();
            count(now, left.size());
            if (!left.isEmpty()) {
                visited.add(left.getFirst());
                hasSteps |= compact(left.getFirst());
            } else if (now.missing() > 0) {
                awaitReplica();
            } else {
                break;
            }
        }
        if (!hasSteps && scope instanceof CompactionScope.OneBucket) {
            fail("ERR this server has no " + scope.label());
        }
    }

    /** Compacts one store. Returns false if the store has nothing in the scope. */
    private boolean compact(LogKV store) {
        try {
            List<Consumer<ProgressListener>> steps = scope.steps(store);
            steps.forEach(step -> step.accept(nextListener()));
            List<Stats.CorruptFile> corrupt = store.stats().corruptFiles();
            if (scope instanceof CompactionScope.All && !corrupt.isEmpty()) {
                fail("CORRUPT the store has corrupt files, such as " + corrupt.getFirst().file());
            }
            return !steps.isEmpty();
        } catch (RuntimeException e) {
            checkActive();
            // Ignore the failure if the replica was closed. A closed store is never listed.
            if (targets.get().open().contains(store)) {
                fail(e);
            }
            return true;
        }
    }

    /**
     * Returns the progress listener for the next step. Bytes that earlier steps announced but did
     * not process are dropped from the total.
     */
    private synchronized ProgressListener nextListener() {
        checkActive();
        long before = doneBytes;
        return (done, total) -> report(before + done, before + total);
    }

    private synchronized void report(long done, long known) {
        checkActive();
        doneBytes = done;
        knownBytes = known;
    }

    private synchronized void count(Targets now, int left) {
        checkActive();
        storesDone = now.open().size() - left;
        storesTotal = now.open().size() + now.missing();
        state = left == 0 && now.missing() > 0 ? State.WAITING : State.RUNNING;
    }

    @SuppressWarnings("WaitNotInLoop") // the caller loops
    private synchronized void awaitReplica() throws InterruptedException {
        checkActive();
        wait(CHECK_MILLIS);
    }

    private synchronized void checkActive() {
        if (!state.isActive()) {
            throw new CancellationException();
        }
    }

    /** Ends a job that could not start, or that an error has ended. */
    void abort(Throwable cause) {
        fail(cause);
        finish();
    }

    private void fail(Throwable cause) {
        fail(Failures.reply(cause));
        LOG.log(System.Logger.Level.WARNING, "a manual compaction has failed", cause);
    }

    private synchronized void fail(String reply) {
        if (error == null && state.isActive()) {
            error = reply;
        }
    }

    private synchronized void finish() {
        end(error == null ? State.DONE : State.FAILED);
    }

    private synchronized boolean end(State result) {
        if (!state.isActive()) {
            return false;
        }
        state = result;
        endNanos = System.nanoTime();
        notifyAll();
        return true;
    }
}
