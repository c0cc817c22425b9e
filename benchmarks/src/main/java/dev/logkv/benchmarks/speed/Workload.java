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

    /** The same scans as {@link #SCAN} in a compacted store, where steps take most of the time. */
    STEP(10, 20, 30),

    /**
     * Long bursts of puts between a few scans. The cold phase has only one scan before its burst.
     */
    BURST(10, 0, 10),

    /** Snapshots on two threads, whose CPU time grows if they write the same cache line. */
    THREADS(8, 12, 30),

    SET(24, 56, 80),

    /** A compaction comes about every 90 slices, and costs as much as 7 of them. */
    MIX(15, 45, 180),

    RANKS(10, 30, 40),
    PAGES(10, 30, 40),
    CLUSTER(8, 24, 28),

    /** The warm-up lasts until most of the code of a read is optimized. */
    READER(4, 120, 24);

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
            case STEP -> new EngineInstance(setup, Step.SCAN, 2_000).compacted();
            case BURST -> new EngineInstance(setup, Step.PUT, 50_000).withScans();
            case THREADS -> new EngineInstance(setup, Step.SNAPSHOTS, 200_000).compacted();
            case RANKS -> new ServerInstance(setup, Traffic.RANKS, false);
            case PAGES -> new ServerInstance(setup, Traffic.PAGES, false);
            case READER -> new ServerInstance(setup, Traffic.ONE_READER, true);
            case SET -> new ServerInstance(setup, Traffic.SET, false);
            case MIX -> new ServerInstance(setup, Traffic.MIX, false);
            case CLUSTER -> new ServerInstance(setup, Traffic.SET_AND_GET, true);
        };
    }
}
