package dev.logkv.tests.fault;

import dev.logkv.testkit.CrashWorkload;
import dev.logkv.testkit.Faults;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * Injects one kind of fault into the file system calls of a workload, with a separate {@link
 * FaultRun} for each call that it tries.
 */
public record FaultSweep(CrashWorkload workload, Faults.Kind kind, boolean forEver) {

    /**
     * Tries one call in this many on average, and different ones in each sweep; 1 tries all. The
     * workload that only creates a store always uses 1, since every workload starts that way.
     */
    private static final int STRIDE = Integer.getInteger("logkv.fault.stride", 401);

    /** Far more calls than any workload makes; a guard against an endless sweep. */
    private static final int CALLS_MAX = 10_000;

    /** Returns a workload's sweeps: each kind of fault, both transient and permanent. */
    public static List<FaultSweep> allOf(CrashWorkload workload) {
        List<FaultSweep> all = new ArrayList<>();
        for (Faults.Kind kind : Faults.Kind.values()) {
            all.add(new FaultSweep(workload, kind, false));
            all.add(new FaultSweep(workload, kind, true));
        }
        return all;
    }

    /** Runs the sweep with the default stride, and returns the number of runs. */
    int run() {
        return run(workload.actions().isEmpty() ? 1 : STRIDE);
    }

    /**
     * Fails one call in {@code stride} on average, and returns the number of runs.
     *
     * @param stride 1 for every call
     */
    public int run(int stride) {
        SplittableRandom random =
                new SplittableRandom(
                        Objects.hash(workload.name(), workload.seed(), kind.name(), forEver));
        int runs = 0;
        for (int nth = random.nextInt(1, 1 + stride);
                nth < CALLS_MAX;
                nth += random.nextInt(1, 2 * stride)) {
            if (!happens(nth)) {
                return runs;
            }
            runs++;
        }
        throw new AssertionError("the sweep does not end");
    }

    private boolean happens(int nth) {
        try {
            return new FaultRun(workload).withFault(nth, kind, forEver);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "workload '%s', seed %s, call %s fails %s with %s: %s"
                            .formatted(
                                    workload.name(),
                                    workload.seed(),
                                    nth,
                                    forEver ? "and all later ones" : "once",
                                    kind,
                                    e.getMessage()),
                    e);
        }
    }
}
