package dev.logkv.testkit.crash;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.StoreFiles;
import dev.logkv.testkit.StoreLocation;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.CrashOptions;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a store after a crash and checks the result against its {@link History}.
 *
 * <p>The store must open without error and contain a prefix of the writes, with no partial batch,
 * that includes every write guaranteed to survive. It must accept another write, and that must be
 * the only change after a second crash or a clean restart. A full compaction must not change the
 * contents, and closing must leave no obsolete file. A read-only store must see the same contents,
 * both before and after recovery.
 */
public final class CrashOracle {

    /** Selects one image in 8 for verification, which must not report a crash as corruption. */
    private static final int VERIFIED_MASK = 7;

    /** Selects one image in 16 to be opened read-only as well. */
    private static final int READ_MASK = 15;

    private final CrashWorkload workload;

    public CrashOracle(CrashWorkload workload) {
        this.workload = workload;
    }

    /**
     * Recovers from an image and returns the history point that the store recovered to.
     *
     * @throws AssertionError if the recovery is incorrect
     */
    public int check(CrashImage image, History history, long nowMillis) {
        CrashOptions options = workload.crashes(CrashRun.IMAGES_MIN);
        try (StoreLocation left = new SimulatedLocation(image.openCrashable(options))) {
            return check(left, image.isProcessDeath(), image.contentHash(), history, nowMillis);
        }
    }

    /**
     * Recovers from a crash on a simulated or real file system, and returns the history point that
     * the store recovered to.
     *
     * @param processDeath whether it was a process crash rather than a power loss
     * @param choice random bits that select the optional checks, which are too slow to run every
     *     time
     * @throws AssertionError if the recovery is incorrect
     */
    public int check(
            StoreLocation left,
            boolean processDeath,
            long choice,
            History history,
            long nowMillis) {
        if ((choice & VERIFIED_MASK) == 0) {
            SimulatedAdmin.assertSound(left.fileSystem(), left.path());
        }
        int copied = pointOfCopy(left, history, nowMillis);
        boolean isRead = (choice >> 8 & READ_MASK) == 0 && isStore(left.fileSystem(), left.path());
        SimulatedStore reader = isRead ? openReader(left, nowMillis) : null;
        int read = reader == null ? -1 : pointOf(reader.db(), history, reader.clock());
        VirtualClock clock = new VirtualClock(nowMillis);
        SimulatedStore store = open(left, clock);
        int point = pointOf(store.db(), history, clock);
        if (reader != null && read != point) {
            throw new AssertionError(
                    "has %s writes for a reader, and %s when it is recovered"
                            .formatted(read, point));
        }
        int promised = history.promised(processDeath);
        if (point < promised) {
            throw new AssertionError(
                    "came up after %s writes, but %s were promised".formatted(point, promised));
        }
        if (point < copied) {
            throw new AssertionError(
                    "came up after %s writes, but its copy has %s, and both would use the same"
                                    .formatted(point, copied)
                            + " numbers for others");
        }
        continueFrom(left, store, reader, history.upTo(point), history.next(point), choice);
        return point;
    }

    /** Returns null if the crash interrupted the creation of the store. */
    private @Nullable SimulatedStore openReader(StoreLocation left, long nowMillis) {
        try {
            return SimulatedStore.openReadOnly(
                    left, workload.options(), workload.seed(), new VirtualClock(nowMillis));
        } catch (LogKVException.Io e) {
            if (String.valueOf(e.getMessage()).startsWith("there is no store")) {
                return null;
            }
            throw e;
        }
    }

    /** Checks that a reader opened before recovery sees the latest state after a refresh. */
    private static void checkReader(SimulatedStore reader, History history) {
        reader.db().refresh();
        int point = pointOf(reader.db(), history, reader.clock());
        if (point != history.begun()) {
            throw new AssertionError(
                    "has %s writes for a reader, not %s".formatted(point, history.begun()));
        }
        reader.db().close();
    }

    /** Returns the directory of a workload's checkpoint. */
    static Path copyOf(Path store) {
        return store.resolveSibling("copy");
    }

    /**
     * Returns the history point of the checkpoint, or 0 if there is none. An incomplete checkpoint
     * has no manifest and counts as none.
     */
    private int pointOfCopy(StoreLocation left, History history, long nowMillis) {
        Path copy = copyOf(left.path());
        boolean isStore = isStore(left.fileSystem(), copy);
        if (!isStore && history.copiedAt() >= 0) {
            throw new AssertionError("the copy is gone");
        }
        if (!isStore) {
            return 0;
        }
        VirtualClock clock = new VirtualClock(nowMillis);
        SimulatedStore store =
                SimulatedStore.open(
                        left.fileSystem(),
                        copy,
                        workload.options(),
                        workload.shape(),
                        workload.seed(),
                        clock,
                        Arena::allocate);
        int point = pointOf(store.db(), history, clock);
        if (history.copiedAt() >= 0 && point != history.copiedAt()) {
            throw new AssertionError(
                    "the copy has %s writes, not %s".formatted(point, history.copiedAt()));
        }
        store.db().close();
        left.assertNothingLeaked();
        return point;
    }

    private static boolean isStore(FileSystem fs, Path path) {
        try {
            if (!fs.isDirectory(path)) {
                return false;
            }
            try (Directory directory = fs.openDirectory(path)) {
                return directory.list().stream().anyMatch(name -> name.endsWith(".manifest"));
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private SimulatedStore open(StoreLocation location, VirtualClock clock) {
        return SimulatedStore.open(
                location,
                workload.options(),
                workload.shape(),
                workload.seed(),
                clock,
                Arena::allocate);
    }

    private static int pointOf(LogKV db, History history, VirtualClock clock) {
        long sequence = db.stats().sequence();
        int point = history.pointOf(sequence);
        if (point < 0) {
            throw new AssertionError(
                    "came up with sequence number %s, which is in the middle of a batch or behind"
                                    .formatted(sequence)
                            + " the last write");
        }
        compare(db, history, point, clock);
        return point;
    }

    private static void compare(LogKV db, History history, int point, VirtualClock clock) {
        SortedMap<String, SortedMap<String, String>> found = StoreReader.read(db, history.keys());
        SortedMap<String, SortedMap<String, String>> expected =
                history.readable(point, clock.millis());
        if (!found.equals(expected)) {
            throw new AssertionError(
                    "after %s writes it has %s, not %s".formatted(point, found, expected));
        }
    }

    private void continueFrom(
            StoreLocation location,
            SimulatedStore store,
            @Nullable SimulatedStore reader,
            History recovered,
            List<Change> next,
            long choice) {
        boolean sync = (choice & 1) == 0;
        boolean compact = (choice & 6) == 0;
        Durability durability = sync ? Durability.SYNC : Durability.BUFFERED;
        recovered.acknowledge(recovered.begin(next, store.clock().millis()), true);
        store.db().write(Change.batch(store.db(), next), durability);
        if (compact) {
            store.db().compact();
            compare(store.db(), recovered, recovered.begun(), store.clock());
        }
        if (reader != null) {
            checkReader(reader, recovered);
        }
        long now = store.clock().millis();
        try (StoreLocation second = location.afterCrash(sync || compact)) {
            expect(second, recovered, now, "after a second crash");
        }
        close(location, store);
        expect(location, recovered, store.clock().millis(), "after it was closed and opened");
    }

    /** Opens a store and checks that it is at exactly the last point of its history. */
    private void expect(StoreLocation location, History history, long nowMillis, String when) {
        try {
            SimulatedStore store = open(location, new VirtualClock(nowMillis));
            int point = pointOf(store.db(), history, store.clock());
            if (point != history.begun()) {
                throw new AssertionError(
                        "came up after %s writes, not %s".formatted(point, history.begun()));
            }
            close(location, store);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(when + ": " + e.getMessage(), e);
        }
    }

    private static void close(StoreLocation location, SimulatedStore store) {
        store.db().close();
        location.assertNothingLeaked();
        StoreFiles.assertAllNeeded(location.fileSystem(), location.path());
    }
}
