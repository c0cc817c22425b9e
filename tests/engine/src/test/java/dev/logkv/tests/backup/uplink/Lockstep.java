package dev.logkv.tests.backup.uplink;

import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.testkit.VirtualClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A scheduler whose detached actions overlap in simulated time. Each has a thread, but only one
 * thread runs at a time, until it waits. The oldest that can continue is next, so a run is
 * reproducible. Time passes only while all threads wait.
 */
final class Lockstep implements Scheduler {
    private static final class Actor {
        final Semaphore turn = new Semaphore(0);
        BooleanSupplier condition = () -> true;
        long wakeMillis;
    }

    private final VirtualClock clock;
    private final List<Actor> actors = new ArrayList<>(List.of(new Actor()));
    private Actor current = actors.getFirst();
    private long now;

    Lockstep(VirtualClock clock) {
        this.clock = clock;
    }

    /** Lets the other threads run until a condition holds or the time has passed. */
    boolean waitFor(BooleanSupplier condition, long millis) {
        Actor waiting = current;
        waiting.condition = condition;
        waiting.wakeMillis = now + millis;
        passOn();
        waiting.turn.acquireUninterruptibly();
        return condition.getAsBoolean();
    }

    void sleep(long millis) {
        waitFor(() -> false, millis);
    }

    /** Returns the number of detached actions that have not ended. */
    int detached() {
        return actors.size() - 1;
    }

    @Override
    public Errand detach(String name, Runnable action) {
        var actor = new Actor();
        actors.add(actor);
        Thread.ofPlatform()
                .name(name)
                .daemon()
                .start(() -> {
                    actor.turn.acquireUninterruptibly();
                    try {
                        action.run();
                    } finally {
                        actors.remove(actor);
                        passOn();
                    }
                });
        return millis -> waitFor(() -> !actors.contains(actor), millis);
    }

    @Override
    public boolean await(CompletableFuture<?> future, long millis) {
        return waitFor(future::isDone, millis);
    }

    @Override
    public void pause(long nanos) {
        sleep(Math.ceilDiv(nanos, 1_000_000));
    }

    @Override
    public long millis() {
        return now;
    }

    @Override
    public Worker start(String name, Step step) {
        throw new UnsupportedOperationException("a backup has no workers");
    }

    @Override
    public Worker startConfined(String name, Step step) {
        return start(name, step);
    }

    @Override
    public <T extends @Nullable Object> T call(String name, Callable<T> action) {
        throw new UnsupportedOperationException("a backup detaches its work");
    }

    @Override
    public <T extends @Nullable Object> T await(CompletableFuture<T> future) {
        throw new UnsupportedOperationException("a backup waits only with a timeout");
    }

    private void passOn() {
        Actor next = actors.getFirst();
        for (Actor actor : actors) {
            if (actor.wakeMillis <= now || actor.condition.getAsBoolean()) {
                current = actor;
                actor.turn.release();
                return;
            }
            next = actor.wakeMillis < next.wakeMillis ? actor : next;
        }
        clock.advance(next.wakeMillis - now);
        now = next.wakeMillis;
        current = next;
        next.turn.release();
    }
}
