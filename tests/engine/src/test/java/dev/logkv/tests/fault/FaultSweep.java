package dev.logkv.tests.fault;

import dev.logkv.build.Effort;
import dev.logkv.testkit.crash.CrashWorkload;
import dev.logkv.testkit.fs.Faults;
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
     * Tries one call in this many on average, and different ones in each sweep; all, in a workload
     * that was selected by name. The workload that only creates a store always uses 1, since every
     * workload starts that way.
     */
    private static final int STRIDE = Effort.only() == null ? 401 : 1;

    /** Far more calls than any workload makes; a guard against an endless sweep. */
    private static final int CALLS_MAX = 10_000;

    /** Returns a workload's sweeps: each kind of fault, both transient and permanent. */
    static List<FaultSweep> allOf(CrashWorkload workload) {
        List<FaultSweep> all = new ArrayList<>();
        for (Faults.Kind kind : Faults.Kind.values()) {
            all.add(new FaultSweep(workload, kind, false));
            all.add(new FaultSweep(workload, kind, true));
        }
        return all;
    }

    /** Runs the sweep, and returns the number of runs. */
    int run() {
        int stride = workload.actions().isEmpty() ? 1 : STRIDE;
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

    /** Runs the workload with a fault at its n-th call, and returns whether it has that many. */
    public boolean happens(int nth) {
        try {
            return new FaultRun(workload).withFault(nth, kind, forEver);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "call %s fails %s with %s: %s\nagain with '-Dlogkv.only=%s' -Dlogkv.seed=%s"
                            .formatted(
                                    nth,
                                    forEver ? "and all later ones" : "once",
                                    kind,
                                    e.getMessage(),
                                    workload.name(),
                                    workload.seed()),
                    e);
        }
    }
}
