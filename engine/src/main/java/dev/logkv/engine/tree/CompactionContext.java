package dev.logkv.engine.tree;

import dev.logkv.LogKVException;
import dev.logkv.engine.compaction.Outcome;
import dev.logkv.engine.compaction.Progress;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FullDevice;
import dev.logkv.engine.measure.Measures;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.Leaks;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.read.Snapshots;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.version.VersionChange;
import dev.logkv.engine.write.Reclaimer;
import dev.logkv.engine.write.SpaceWait;
import dev.logkv.engine.write.Throttle;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Locale;

/**
 * What flushes and merges have in common: what they work on, whether they should, and how their
 * results are installed.
 */
public record CompactionContext(
        Directory directory,
        TableSet tables,
        ReadState state,
        Snapshots snapshots,
        Reclaimer reclaimer,
        Leaks leaks,
        Throttle throttle,
        DiskBudget diskBudget,
        SpaceWait spaceWait,
        Health health,
        Scheduler scheduler,
        InstantSource clock,
        Measures measures) {

    /** How long to wait for space on the device. */
    static final long SPACE_RETRY_MILLIS = 500;

    /** What tables take beside their entries, at least. */
    private static final long SPACE_RESERVE_BYTES = 64 << 10;

    /** Returns whether the store still wants its tables changed. */
    boolean isWanted() {
        return !health.isReadOnly() && !health.isClosed();
    }

    /**
     * Returns what a flush or a merge asks whether to go on: not once the store is being closed.
     */
    Progress progress() {
        return new Progress(health::isClosed);
    }

    /** Shows readers the present version, if an error kept it from them. Before anything else. */
    void show() {
        tables.show(state, reclaimer);
    }

    /** Makes a result part of the store, and gives back the space of what it has made needless. */
    void install(Outcome outcome) throws IOException {
        tables.install(outcome, state, reclaimer);
        throttle.look();
        reclaimer.releaseNow();
        spaceWait.freed();
    }

    static long bytes(Outcome outcome) {
        return outcome.tables().stream().mapToLong(table -> table.properties().fileBytes()).sum()
                + outcome.segments().stream().mapToLong(VersionChange.AddSegment::fileBytes).sum();
    }

    long freeBytes() throws IOException {
        return directory.freeBytes();
    }

    /**
     * Returns whether what failed, after it had written so many bytes, may have failed for want of
     * space: those bytes are free again by now. The operating system's message may be in any
     * language, and the free space may be no more than a guess: either will do. That is no fault of
     * the store: it waits.
     */
    boolean isSpaceLow(IOException failure, long bytes) throws IOException {
        return FullDevice.isReasonOf(failure)
                || freeBytes() < 2 * bytes + tables.editBytes() + SPACE_RESERVE_BYTES;
    }

    LogKVException.OutOfSpace outOfSpace(String who) throws IOException {
        return new LogKVException.OutOfSpace(
                String.format(
                        Locale.ROOT,
                        "%,d bytes are free in %s, which is too little for %s: free some space on the device",
                        freeBytes(),
                        directory.path(),
                        who),
                null);
    }
}
