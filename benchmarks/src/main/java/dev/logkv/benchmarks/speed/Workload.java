package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.workload.SteppedEngine.Step;
import java.io.IOException;

/** What is measured, with the number of slices in a new process, to warm it up, and when warm. */
enum Workload {
    PUT(10, 6, 16),
    GET(15, 20, 60),
    SCAN(15, 20, 50),

    /** Its workload E. The scans pay for a compaction, which falls into the warm-up. */
    YCSB(8, 40, 50),

    SET(24, 56, 80),

    /** A compaction comes about every 90 slices, and costs as much as 7 of them. */
    MIX(15, 45, 180),

    CLUSTER(8, 24, 28);

    final int coldSlices;
    final int warmUpSlices;
    final int warmSlices;

    Workload(int coldSlices, int warmUpSlices, int warmSlices) {
        this.coldSlices = coldSlices;
        this.warmUpSlices = warmUpSlices;
        this.warmSlices = warmSlices;
    }

    /** Returns an instance that is not started yet. */
    Instance instance(Instance.Setup setup) throws IOException {
        return switch (this) {
            case PUT -> new EngineInstance(setup, Step.PUT, 50_000);
            case GET -> new EngineInstance(setup, Step.GET, 20_000);
            case SCAN -> new EngineInstance(setup, Step.SCAN, 2_000);
            case YCSB -> new EngineInstance(setup, Step.SCAN_AND_INSERT, 2_000);
            case SET -> new ServerInstance(setup, Traffic.SET, false);
            case MIX -> new ServerInstance(setup, Traffic.MIX, false);
            case CLUSTER -> new ServerInstance(setup, Traffic.SET_AND_GET, true);
        };
    }
}
