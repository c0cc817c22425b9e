package dev.logkv.engine.store.background;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FullDevice;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.Leaks;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.write.Reclaimer;
import dev.logkv.engine.store.write.SpaceWait;
import dev.logkv.engine.store.write.Throttle;
import dev.logkv.engine.tree.compaction.Outcome;
import dev.logkv.engine.tree.compaction.WorkControl;
import dev.logkv.engine.tree.version.VersionChange;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Locale;

/**
 * The parts of a store that flushes and compactions share, with helpers to check whether they
 * should run and to install their results.
 */
public record CompactionContext(
        Directory directory,
        TableSet tables,
        ReadState state,
        Reclaimer reclaimer,
        Leaks leaks,
        Throttle throttle,
        DiskBudget diskBudget,
        Headroom headroom,
        GarbageMeter garbage,
        SpaceWait spaceWait,
        Health health,
        Scheduler scheduler,
        InstantSource clock,
        InstantSource expiryClock,
        Measures measures) {

    /**
     * The minimum interval between attempts to reclaim disk space, unless a writer is waiting for
     * space.
     */
    static final long SPACE_RETRY_MILLIS = 250;

    /** Minimum allowance for table overhead in addition to the entries. */
    private static final long SPACE_RESERVE_BYTES = 64 << 10;

    /**
     * Returns whether flushes and compactions should run: the store is neither read-only nor
     * closed.
     */
    boolean isWanted() {
        return !health.isReadOnly() && !health.isClosed();
    }

    /** Returns a control that cancels a flush or compaction once the store is closing. */
    WorkControl control() {
        return new WorkControl(health::isClosed);
    }

    /**
     * Publishes the current version to readers if an earlier error prevented that. A flush or
     * compaction must call this before it starts.
     */
    void show() {
        tables.show(state, reclaimer);
        throttle.catchUp();
    }

    /**
     * Installs the result of a flush or compaction, and reclaims the space of the files that it
     * made obsolete.
     */
    void install(Outcome outcome) throws IOException {
        tables.install(outcome, state, reclaimer);
        throttle.update();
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
     * Returns whether work that failed after writing the given number of bytes may have run out of
     * disk space. Those bytes have been freed again by now. The operating system's message may be
     * localized and the reported free space may be only an estimate, so either sign is accepted. A
     * full disk is not a task failure: the task waits for space.
     */
    boolean isSpaceLow(IOException failure, long bytes) throws IOException {
        return FullDevice.isReasonOf(failure)
                || freeBytes() < 2 * bytes + tables.editBytes() + SPACE_RESERVE_BYTES;
    }

    LogKVException.OutOfSpace outOfSpace(String who) throws IOException {
        return new LogKVException.OutOfSpace(
                String.format(
                        Locale.ROOT,
                        "%,d bytes are free in %s, which is too little for %s: free some disk space",
                        freeBytes(),
                        directory.path(),
                        who),
                null);
    }
}
