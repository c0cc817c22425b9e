package dev.logkv.engine.store;

import dev.logkv.Options;
import dev.logkv.engine.copy.Checkpointer;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.load.Loads;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.retention.SegmentFactory;
import dev.logkv.engine.measure.Measures;
import dev.logkv.engine.read.ConflictChecker;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.Leaks;
import dev.logkv.engine.read.ReadPath;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.task.Events;
import dev.logkv.engine.task.Supervisor;
import dev.logkv.engine.tree.CompactionTask;
import dev.logkv.engine.tree.FlushTask;
import dev.logkv.engine.tree.GarbageMeter;
import dev.logkv.engine.tree.Headroom;
import dev.logkv.engine.tree.TableSet;
import dev.logkv.engine.write.ActiveSegment;
import dev.logkv.engine.write.GroupCommit;
import dev.logkv.engine.write.Reclaimer;
import dev.logkv.engine.write.SegmentSupply;
import dev.logkv.engine.write.SpaceWait;
import dev.logkv.engine.write.StarvationGuard;
import dev.logkv.engine.write.Throttle;
import dev.logkv.engine.write.WritePath;
import java.time.InstantSource;

/** The components of an open store, as constructed by {@link StoreAssembly}. */
record StoreParts(
        Environment environment,
        Options options,
        Events events,
        Measures measures,
        Directory directory,
        TableSet tables,
        Health health,
        ReadState state,
        Leaks leaks,
        ReadPath readPath,
        WritePath writePath,
        GroupCommit groupCommit,
        Checkpointer checkpointer,
        Loads loads,
        Segments segments,
        Isolation isolation,
        Pressure pressure,
        Tasks tasks) {

    /** The owners of the log's segments, in the order of a segment's life. */
    record Segments(
            SegmentFactory factory,
            SegmentSupply supply,
            ActiveSegment active,
            FinishedSegments finished) {}

    /** The components that isolate snapshots and transactions from other writers. */
    record Isolation(
            ConflictChecker conflicts, StarvationGuard starvationGuard, TransactionScope scope) {}

    /**
     * The components that delay writers when memory or disk space is short, and that estimate the
     * available and reclaimable disk space.
     */
    record Pressure(
            Throttle throttle, SpaceWait spaceWait, Headroom headroom, GarbageMeter garbage) {}

    /** The supervisor of all background tasks, and the tasks that maintain the tree. */
    record Tasks(
            Supervisor supervisor,
            FlushTask flush,
            CompactionTask compaction,
            Reclaimer reclaimer) {}

    /** Returns the clock by which entries expire. */
    InstantSource expiryClock() {
        return environment.expiryClock(options);
    }
}
