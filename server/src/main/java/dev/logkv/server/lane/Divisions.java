package dev.logkv.server.lane;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.server.rank.Division;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayDeque;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Builds the rank trees of large sorted sets in steps, and wakes the requests that wait for them.
 * Each {@link Round} runs one step of one {@link Division} before it serves clients, so the delay
 * for other clients depends on neither the set's size nor the number of waiters. Confined to the
 * event loop.
 */
final class Divisions {
    private record Waiter(Division division, Runnable onEnd, Runnable onFailure) {}

    private final Scheduler lane;
    private final ScheduledExecutorService loop;
    private final Overlay overlay;
    private final Rehearsals rehearsals;
    private final Parking parking;
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();

    /** Whether the next step waits for a loader thread to read its keys, or for a commit. */
    private boolean isPaused;

    /**
     * Whether a loader thread has read the next step's keys. If the step still misses the cache, it
     * reads from disk on the event loop.
     */
    private boolean hasLoaded;

    Divisions(
            Scheduler lane,
            ScheduledExecutorService loop,
            Overlay overlay,
            Rehearsals rehearsals,
            Parking parking) {
        this.lane = lane;
        this.loop = loop;
        this.overlay = overlay;
        this.rehearsals = rehearsals;
        this.parking = parking;
    }

    /**
     * Adds a waiting request, and returns an action that cancels the wait.
     *
     * @param onFailure runs before {@code onEnd} if a step has failed
     */
    Runnable add(Division division, Runnable onEnd, Runnable onFailure) {
        var waiter = new Waiter(division, onEnd, onFailure);
        waiters.add(waiter);
        return () -> waiters.remove(waiter);
    }

    boolean hasWork() {
        return !waiters.isEmpty() && !isPaused;
    }

    /**
     * Wakes the finished waiters at the front of the queue, and runs one step for the next waiter,
     * in round-robin order.
     */
    void step() {
        while (!waiters.isEmpty() && waiters.element().division().isDone()) {
            waiters.remove().onEnd().run();
        }
        if (!hasWork()) {
            return;
        }
        Waiter next = waiters.element();
        if (next.division().awaitsCommit()) {
            isPaused = true;
            var _ = loop.schedule(() -> resume(false), 1, TimeUnit.MILLISECONDS);
            return;
        }
        try {
            step(next.division());
        } catch (CacheMiss miss) {
            load(miss, next.division().readAhead());
            return;
        } catch (RuntimeException | Error e) {
            // Rethrow only a lack of memory. The retried request hits any other failure again, and
            // reports it.
            Shortage.rethrow(e);
            next.onFailure().run();
            waiters.remove().onEnd().run();
            return;
        }
        waiters.add(waiters.remove());
    }

    private void step(Division division) {
        try {
            division.step(overlay);
        } catch (CacheMiss miss) {
            if (!hasLoaded) {
                throw miss;
            }
            parking.readInline(() -> division.step(overlay));
        } finally {
            hasLoaded = false;
        }
    }

    private void resume(boolean isLoaded) {
        isPaused = false;
        hasLoaded = isLoaded;
        lane.scheduleRound();
    }

    private void load(CacheMiss miss, Consumer<Overlay> read) {
        isPaused = true;
        parking.loaders()
                .followedBy(() -> resume(true))
                .execute(rehearsals.after(miss, own -> read.accept(own.overlay())));
    }
}
