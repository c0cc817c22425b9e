package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.shape.Fixture;
import dev.logkv.benchmarks.shape.Shape;
import dev.logkv.benchmarks.shape.Shapes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * Measures whether application access patterns slow down as a store is used. A {@link Shape} is one
 * such pattern, like a queue or a leaderboard, and a step is the group of operations that it
 * repeats. The result is the calling thread's CPU time per step, in a small and a large run, each
 * on a new store.
 */
public final class ApplicationShapes extends Family {

    /** The figure for CPU microseconds per step of the small run. */
    public static final String SMALL_MICROS = "small us";

    /** The figure for the steps that the small run completed. */
    public static final String SMALL_STEPS = "small steps";

    /** The figure for CPU microseconds per step of the large run. */
    public static final String LARGE_MICROS = "large us";

    /** The figure for the steps that the large run completed. */
    public static final String LARGE_STEPS = "large steps";

    /** The figure for the large run's time per step divided by the small run's. */
    public static final String GROWTH = "growth";

    /** A small run can be over in milliseconds, so the median of several is reported. */
    private static final int SMALL_RUNS = 3;

    /** Reading a thread's CPU time is a system call. */
    private static final int STEPS_PER_CLOCK_READ = 128;

    private record Run(int steps, double cpuSeconds) {

        double microsPerStep() {
            return cpuSeconds * 1e6 / steps;
        }
    }

    ApplicationShapes() {
        super("shapes", Shapes.names(), Capability.RANGES);
    }

    @Override
    public long dataBytes(Plan plan) {
        return scale(plan, plan.shapes().largeSteps()).dataBytes();
    }

    @Override
    public void run(Session session, int step) {
        for (Shape shape : Shapes.all()) {
            if (session.plan().wants(shape.name()) && session.can(shape.needs())) {
                warmUp(session, shape);
                session.report(measure(session, shape));
            }
        }
    }

    /** Repeats the small run, so that its code is compiled before it is measured. */
    private static void warmUp(Session session, Shape shape) {
        double secondsLeft = session.plan().warmUpSeconds();
        while (secondsLeft > 0) {
            int steps = session.plan().shapes().smallSteps();
            secondsLeft -= time(session, shape, steps, secondsLeft).cpuSeconds();
        }
    }

    private static Measured measure(Session session, Shape shape) {
        ShapePlan plan = session.plan().shapes();
        var smallRuns = new ArrayList<Run>();
        for (int i = 0; i < SMALL_RUNS; i++) {
            smallRuns.add(time(session, shape, plan.smallSteps(), plan.cpuSeconds() / SMALL_RUNS));
        }
        smallRuns.sort(Comparator.comparingDouble(Run::microsPerStep));
        Run small = smallRuns.get(SMALL_RUNS / 2);
        Run large = time(session, shape, plan.largeSteps(), plan.cpuSeconds());
        return Measured.figures(
                shape.name(),
                Map.of(
                        SMALL_MICROS,
                        small.microsPerStep(),
                        SMALL_STEPS,
                        (double) small.steps(),
                        LARGE_MICROS,
                        large.microsPerStep(),
                        LARGE_STEPS,
                        (double) large.steps(),
                        GROWTH,
                        large.microsPerStep() / small.microsPerStep()));
    }

    private static Run time(Session session, Shape shape, int steps, double secondsMax) {
        try {
            Path directory = Files.createDirectory(session.directory().resolve(shape.name()));
            Scale scale = scale(session.plan(), steps);
            try (var store =
                    new Fixture(
                            session.kind().open(directory, scale), InstantSource.system(), steps)) {
                return timeSteps(shape.setup().apply(store), steps, secondsMax);
            } finally {
                Trees.delete(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Run timeSteps(IntConsumer step, int steps, double secondsMax) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long began = threads.getCurrentThreadCpuTime();
        int done = 0;
        double seconds;
        do {
            int end = done + Math.min(STEPS_PER_CLOCK_READ, steps - done);
            while (done < end) {
                step.accept(done++);
            }
            seconds = (threads.getCurrentThreadCpuTime() - began) / 1e9;
        } while (done < steps && seconds < secondsMax);
        return new Run(done, seconds);
    }

    private static Scale scale(Plan plan, int steps) {
        return new Scale(
                steps, Fixture.KEY_BYTES_MAX, Fixture.VALUE_BYTES, plan.memoryBytes(), false);
    }
}
