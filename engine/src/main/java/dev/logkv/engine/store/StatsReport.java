package dev.logkv.engine.store;

import dev.logkv.Latencies.Cause;
import dev.logkv.Latencies.Stalls;
import dev.logkv.LogKVException;
import dev.logkv.Stats;
import dev.logkv.Stats.LevelStats;
import dev.logkv.Stats.SegmentStats;
import dev.logkv.Stats.TreeStats;
import dev.logkv.Stats.ValueSegmentStats;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.store.read.Leaks;
import dev.logkv.engine.store.read.Pin;
import dev.logkv.engine.store.read.StoreCursor;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.store.write.Faults;
import dev.logkv.engine.store.write.Throttle;
import dev.logkv.engine.tree.compaction.Quarantine;
import dev.logkv.engine.tree.compaction.WorkControl;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;

/** Collects the metrics of an open store into a {@link Stats}. */
final class StatsReport {

    /** The causes of write stalls that stop writers, as opposed to throttling them. */
    private static final List<Cause> STOPS = List.of(Cause.MEMORY, Cause.SPACE, Cause.LOAD);

    private StatsReport() {}

    static Stats of(StoreParts parts, int buckets) {
        try {
            return collect(parts, buckets);
        } catch (IllegalStateException | InternalError e) {
            throw parts.health().explain(e);
        }
    }

    static long liveBytes(StoreParts parts) {
        long nowMillis = parts.expiryClock().millis();
        WorkControl untilClosed = new WorkControl(parts.health()::isClosed);
        try {
            return parts.environment()
                    .scheduler()
                    .call(
                            "stats",
                            () -> parts.pressure().garbage().measureLive(nowMillis, untilClosed));
        } catch (Exception e) {
            throw Faults.rethrow(e);
        }
    }

    private static Stats collect(StoreParts parts, int buckets) {
        parts.leaks().poll();
        try (Pin pin =
                parts.state().pin()) { // keeps the memtables and tables open while they are read
            View view = pin.view();
            List<SegmentStats> segments = segments(view);
            long logBytes = segments.stream().mapToLong(SegmentStats::usedBytes).sum();
            TreeStats tree = tree(parts, view.version());
            Leaks.Census snapshots =
                    parts.leaks().census(Set.of(StoreSnapshot.KIND, StoreTransaction.KIND));
            Leaks.Census cursors = parts.leaks().census(Set.of(StoreCursor.KIND));
            return new Stats(
                    parts.readPath().visibleSequence(),
                    buckets,
                    segments,
                    logBytes,
                    diskBytes(parts, segments, tree),
                    ofDisk(parts, parts.directory()::freeBytes),
                    segments.stream().mapToLong(SegmentStats::entries).sum(),
                    segments.stream().mapToLong(SegmentStats::indexBytes).sum(),
                    parts.options().memoryBudget(),
                    // Cap at the unflushed log's size, because flushed data is durable in tables.
                    Math.min(parts.writePath().unsyncedBytes(), logBytes),
                    parts.writePath().syncs(),
                    parts.writePath().syncedWrites(),
                    parts.segments().active().rollStallNanosMax() / 1_000,
                    snapshots.count(),
                    snapshots.oldestAgeMillis(),
                    cursors.count(),
                    cursors.oldestAgeMillis(),
                    tree,
                    parts.tasks().supervisor().stats(),
                    parts.health().readOnlyReason(),
                    parts.tables().corruptFiles().stats(view),
                    parts.measures().refusedWrites(),
                    reclaimableBytes(parts),
                    parts.tables().residency().shared().stats());
        }
    }

    /**
     * Returns the size of all files. A read-only store has to look for those that it does not use.
     */
    private static long diskBytes(StoreParts parts, List<SegmentStats> segments, TreeStats tree) {
        long known =
                segments.stream().mapToLong(SegmentStats::capacityBytes).sum()
                        + parts.segments().supply().preparedBytes()
                        + tree.bytes()
                        + tree.valueBytes()
                        + tree.releasableBytes()
                        + parts.tables().manifestBytes();
        return parts.health().isForReading()
                ? Math.max(known, ofDisk(parts, parts.directory()::bytes))
                : known;
    }

    private static List<SegmentStats> segments(View view) {
        List<SegmentStats> stats = new ArrayList<>();
        for (int i = view.segments().length - 1; i >= 0; i--) {
            Segment segment = view.segments()[i];
            Memtable memtable = view.memtables()[i];
            stats.add(
                    new SegmentStats(
                            segment.name(),
                            segment.capacity(),
                            segment.usedBytes(),
                            memtable.entries(),
                            memtable.memoryBytes()));
        }
        return stats;
    }

    private static TreeStats tree(StoreParts parts, Version version) {
        List<LevelStats> levels = new ArrayList<>();
        for (int level = 0; level <= Version.BOTTOM; level++) {
            List<Run> runs = version.level(level);
            if (!runs.isEmpty()) {
                levels.add(level(level, level == Quarantine.bottomLevel(version), runs));
            }
        }
        Throttle throttle = parts.pressure().throttle();
        List<Stalls> stops = STOPS.stream().map(cause -> parts.measures().stalls(cause)).toList();
        return new TreeStats(
                levels,
                valueSegments(version),
                parts.tasks().reclaimer().waitingBytes(),
                parts.tasks().flush().flushes(),
                parts.tasks().flush().writtenBytes(),
                parts.tasks().compaction().steps(),
                parts.tasks().compaction().writtenBytes(),
                parts.writePath().appendedBytes(),
                throttle.debt(),
                throttle.pausedNanos() / 1_000,
                stops.stream().mapToLong(Stalls::totalNanos).sum() / 1_000,
                stops.stream().mapToLong(Stalls::maxNanos).max().orElse(0) / 1_000);
    }

    private static List<ValueSegmentStats> valueSegments(Version version) {
        return version.segments().stream()
                .map(segment ->
                        new ValueSegmentStats(
                                SegmentFiles.name(segment.id()),
                                segment.fileBytes(),
                                segment.liveBytes(),
                                segment.liveCount()))
                .toList();
    }

    private static LevelStats level(int level, boolean bottom, List<Run> runs) {
        int tables = 0;
        long bytes = 0;
        long liveBytes = 0;
        long entries = 0;
        long tombstones = 0;
        long uncompressedBytes = 0;
        for (Run run : runs) {
            liveBytes += run.liveBytes();
            entries += run.entries();
            for (TableMeta table : run.tables()) {
                tables++;
                bytes += table.properties().fileBytes();
                tombstones += table.properties().tombstones();
                uncompressedBytes += table.properties().dataBytes();
            }
        }
        return new LevelStats(
                level,
                bottom,
                runs.size(),
                tables,
                bytes,
                liveBytes,
                entries,
                tombstones,
                uncompressedBytes);
    }

    /**
     * Returns the estimated size of the garbage. The compaction task normally measures it. It is
     * measured here if that has not happened yet, or if the store is read-only and has no such
     * task.
     */
    private static long reclaimableBytes(StoreParts parts) {
        if (parts.health().isForReading() || !parts.pressure().garbage().hasMeasured()) {
            long nowMillis = parts.state().readers().expiryMillis(parts.expiryClock());
            WorkControl untilClosed = new WorkControl(parts.health()::isClosed);
            try {
                parts.environment()
                        .scheduler()
                        .call(
                                "stats",
                                () ->
                                        parts.pressure()
                                                .garbage()
                                                .measure(nowMillis, false, untilClosed));
            } catch (Exception e) {
                throw Faults.rethrow(e);
            }
        }
        return parts.pressure().garbage().reclaimableBytes();
    }

    /** Asks the file system for a size, and returns 0 if it fails. */
    private static long ofDisk(StoreParts parts, Callable<Long> size) {
        try {
            return parts.environment().scheduler().call("stats", size);
        } catch (Exception e) {
            if (e instanceof IOException || parts.health().isReadOnly()) {
                return 0; // the other metrics matter most when the disk fails
            }
            throw new LogKVException.Io("cannot determine the disk space", e);
        }
    }
}
