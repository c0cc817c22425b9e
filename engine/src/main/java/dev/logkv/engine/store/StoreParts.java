package dev.logkv.engine.store;

import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.base.task.Supervisor;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.retention.SegmentFactory;
import dev.logkv.engine.store.background.CompactionTask;
import dev.logkv.engine.store.background.FlushTask;
import dev.logkv.engine.store.background.GarbageMeter;
import dev.logkv.engine.store.background.Headroom;
import dev.logkv.engine.store.background.TableSet;
import dev.logkv.engine.store.checkpoint.Checkpointer;
import dev.logkv.engine.store.load.Loads;
import dev.logkv.engine.store.read.ConflictChecker;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.Leaks;
import dev.logkv.engine.store.read.ReadPath;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.write.ActiveSegment;
import dev.logkv.engine.store.write.GroupCommit;
import dev.logkv.engine.store.write.Reclaimer;
import dev.logkv.engine.store.write.SegmentSupply;
import dev.logkv.engine.store.write.SpaceWait;
import dev.logkv.engine.store.write.StarvationGuard;
import dev.logkv.engine.store.write.Throttle;
import dev.logkv.engine.store.write.WritePath;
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
