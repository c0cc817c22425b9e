package dev.logkv.benchmarks.shape;

import static dev.logkv.benchmarks.engine.Capability.LOGKV_API;
import static dev.logkv.benchmarks.engine.Capability.RANGES;
import static dev.logkv.benchmarks.engine.Capability.SNAPSHOT;

import java.util.List;

/** The registry of all benchmarked access patterns ({@link Shape}), in report order. */
public final class Shapes {

    private static final List<Shape> ALL =
            List.of(
                    new Shape("queue", RANGES, QueueShapes::queue),
                    new Shape("timers", RANGES, 5_000, RankingShapes::timers),
                    new Shape("stack", RANGES, QueueShapes::stack),
                    new Shape("leaderboard", RANGES, 8_000, RankingShapes::leaderboard),
                    new Shape("drop-prefix-get", RANGES, RangeDeletionShapes::dropPrefixGet),
                    new Shape("drop-prefix-scan", RANGES, RangeDeletionShapes::dropPrefixScan),
                    new Shape(
                            "drop-prefix-ceiling", RANGES, RangeDeletionShapes::dropPrefixCeiling),
                    new Shape("trim-window", RANGES, RangeDeletionShapes::trimWindow),
                    new Shape("replace-document", RANGES, RangeDeletionShapes::replaceDocument),
                    new Shape("put-then-seek", RANGES, RecentWriteShapes::putThenSeek),
                    new Shape("last-trades", RANGES, 8_000, RecentWriteShapes::lastTrades),
                    new Shape("price-board", RANGES, RecentWriteShapes::priceBoard),
                    new Shape("hot-key-old-snapshot", SNAPSHOT, SnapshotShapes::hotKey),
                    new Shape("many-snapshots", SNAPSHOT, SnapshotShapes::manySnapshots),
                    new Shape("long-prefix", RANGES, RecentWriteShapes::longPrefix),
                    new Shape("expired-head", LOGKV_API, JobShapes::expiredHead),
                    new Shape("map-poll-first", LOGKV_API, JobShapes::mapPollFirst),
                    new Shape("take-first", LOGKV_API, JobShapes::takeFirst),
                    new Shape("guide-claims", LOGKV_API, JobShapes::guideClaims),
                    new Shape("long-transaction", LOGKV_API, TransactionShapes::putThenSeek),
                    new Shape("transaction-ranges", LOGKV_API, TransactionShapes::replaceRanges),
                    new Shape("bucket-per-tenant", LOGKV_API, BucketShapes::perTenant),
                    new Shape("bucket-per-job", LOGKV_API, BucketShapes::perJob),
                    new Shape("drain-backlog", RANGES, QueueShapes::drainBacklog),
                    new Shape("drain-backlog-reverse", RANGES, QueueShapes::drainBacklogReverse),
                    new Shape("many-queues", RANGES, 8_000, QueueShapes::manyQueues),
                    new Shape("queue-snapshot-head", SNAPSHOT, SnapshotShapes::queueHead),
                    new Shape("queue-snapshot-tail", SNAPSHOT, SnapshotShapes::queueTail),
                    new Shape("drain-in-transaction", LOGKV_API, TransactionShapes::drain),
                    new Shape("batch-over-buckets", LOGKV_API, BucketShapes::batchOverBuckets));

    private Shapes() {}

    /** Returns all of them. */
    public static List<Shape> all() {
        return ALL;
    }

    /** Returns the names of all of them. */
    public static List<String> names() {
        return ALL.stream().map(Shape::name).toList();
    }

    /** Returns the one with a name. */
    public static Shape named(String name) {
        return ALL.stream()
                .filter(shape -> shape.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown shape " + name));
    }
}
