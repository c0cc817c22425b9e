package dev.logkv.testkit.model;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.VirtualClock;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * A {@link ModelEnvironment} with a real disk and real threads, so flushes and compactions run at
 * arbitrary times. Only the wall clock is simulated. A crash is replaced by a clean close.
 */
public final class DiskEnvironment implements ModelEnvironment {

    private final Path directory;
    private final Options options;
    private final TreeShape shape;
    private final VirtualClock clock = new VirtualClock();

    public DiskEnvironment(Path directory, Options options, TreeShape shape) {
        this.directory = directory;
        this.options = options;
        this.shape = shape;
    }

    @Override
    public Options options() {
        return options;
    }

    @Override
    public VirtualClock clock() {
        return clock;
    }

    @Override
    public LogKV open() {
        return StoreOpener.open(environment(), directory, options, shape);
    }

    @Override
    public LogKV openReadOnly() {
        return StoreOpener.openReadOnly(environment(), directory, options);
    }

    private Environment environment() {
        return new Environment(
                new DiskFileSystem(),
                new ThreadScheduler("logkv-model-"),
                clock,
                new SplittableRandom(),
                Arena::allocate);
    }

    @Override
    public void advance(long millis) {
        clock.advance(millis);
    }

    @Override
    public void runPasses(int passes) {}

    @Override
    public void runWith(Runnable work, int boundary, Runnable readings) {
        CompletableFuture<Void> running = CompletableFuture.runAsync(work);
        readings.run();
        running.join();
    }

    @Override
    public void kill(LogKV open, Runnable work, int boundary) {
        open.close();
    }

    @Override
    public void losePower(LogKV open, Runnable work, int boundary, int choice) {
        open.close();
    }

    @Override
    public void close() {}
}
