package dev.logkv.tests.api;

import dev.logkv.engine.base.task.Scheduler;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A scheduler wrapper that never waits for detached actions, as if each wait timed out at once. */
record HastyScheduler(Scheduler delegate) implements Scheduler {

    @Override
    public Errand detach(String name, Runnable action) {
        Errand errand = delegate.detach(name, action);
        return ignored -> errand.await(0);
    }

    @Override
    public Worker start(String name, Step step) {
        return delegate.start(name, step);
    }

    @Override
    public Worker startConfined(String name, Step step) {
        return delegate.startConfined(name, step);
    }

    @Override
    public <T extends @Nullable Object> T call(String name, Callable<T> action) throws Exception {
        return delegate.call(name, action);
    }

    @Override
    public <T extends @Nullable Object> T await(CompletableFuture<T> future) {
        return delegate.await(future);
    }

    @Override
    public boolean await(CompletableFuture<?> future, long millis) {
        return delegate.await(future, millis);
    }

    @Override
    public void pause(long nanos) {
        delegate.pause(nanos);
    }

    @Override
    public long millis() {
        return delegate.millis();
    }
}
