package dev.logkv.benchmarks.shape;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.benchmarks.engine.Engines;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.tree.compaction.TreeShape;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/** Runs a store on one thread, with a fixed seed and with time that advances with the steps. */
public final class InlineWorkMeter implements WorkMeter {

    /** After this many steps the clock advances, and background work runs until it is idle. */
    private static final int STEPS_PER_MILLI = 64;

    private static final int EARLY_RUNS_PER_LEVEL = 2;

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @Override
    public Work run(String shape, int steps, Path directory, Predicate<Work> stop) {
        var counter = new WorkCounter();
        var scheduler = new InlineScheduler(counter);
        InstantSource clock = () -> START.plusMillis(scheduler.millis());
        var environment =
                new Environment(
                        new DiskFileSystem(),
                        scheduler,
                        clock,
                        new SplittableRandom(1),
                        Arena::allocate);
        Options options = Options.builder().syncInterval(Duration.ZERO).build();
        LogKV db = StoreOpener.open(environment, directory, options, tree(options));
        try (var store = new Fixture(Engines.of(db), clock, steps)) {
            IntConsumer step = Shapes.named(shape).setup().apply(store);
            long visitsBefore = counter.visits();
            long bytesBefore = counter.bytes();
            int done = 0;
            Work work;
            do {
                scheduler.advance(1);
                int end = Math.min(steps, done + STEPS_PER_MILLI);
                while (done < end) {
                    step.accept(done++);
                }
                work =
                        new Work(
                                done,
                                counter.visits() - visitsBefore,
                                counter.bytes() - bytesBefore);
            } while (done < steps && !stop.test(work));
            return work;
        }
    }

    /**
     * Smaller segments would also bring compactions forward, but they would limit the size of a
     * memtable, and so hide any cost that grows with it.
     */
    private static TreeShape tree(Options options) {
        TreeShape usual = TreeShape.of(options.tableBytes());
        return new TreeShape(
                usual.tableBytes(), EARLY_RUNS_PER_LEVEL, usual.upperLevels(), usual.batchBytes());
    }
}
