package dev.logkv.kafka.streams;

import dev.logkv.Cursor;
import dev.logkv.Stats;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The open cursors of a {@link SharedStore}. It limits the harm of iterators that an application
 * forgets to close. Thread-safe.
 *
 * <p>A cursor pins the files of all state stores, and the garbage collector never finds a leaked
 * one, because Kafka's metrics refer to it. So a periodic {@link #sweep} looks for idle cursors. If
 * an idle cursor has few unread entries (its <i>remainder</i>), the sweep copies them to the heap
 * and unpins the files, which the application cannot notice. Otherwise the cursor is
 * <i>revoked</i>, so that further reads throw, but only after so much has been written since its
 * last use that it may pin a lot of garbage.
 */
final class OpenCursors {

    static final long SWEEP_SECONDS = 10;

    /** After this many sweeps without a use, a cursor is reported and its remainder copied. */
    static final int SWEEPS_TO_COPY = 3;

    /** After this many sweeps without a use, a cursor may be revoked. */
    static final int SWEEPS_TO_REVOKE = 6;

    /**
     * The heap limit for one cursor's copied entries, in bytes. The last entry may overshoot it.
     */
    static final long COPY_BYTES_MAX = 256 << 10;

    /** The heap limit for the copied entries of all cursors, in bytes. */
    private static final long ALL_COPIES_BYTES_MAX = 16 << 20;

    private static final System.Logger LOG = System.getLogger("dev.logkv.kafka.streams");

    /** The state store of a cursor. */
    static final class Owner {
        private final String name;
        private volatile boolean isClosed;

        // Each warning is logged once, since an application that leaks does so again and again.
        private boolean isLeakReported;
        private boolean isRevocationReported;

        /**
         * Creates an owner.
         *
         * @param name the state store and its task, for messages
         */
        Owner(String name) {
            this.name = name;
        }

        /** Marks the state store as closed, so that the next sweep releases its open cursors. */
        void close() {
            isClosed = true;
        }
    }

    /**
     * The state of the shared store.
     *
     * @param writtenBytes the bytes written since it was opened
     * @param toleratedBytes how many bytes may be written after a cursor's last use before the
     *     cursor is revoked
     */
    record Load(long writtenBytes, long toleratedBytes) {

        /**
         * The minimum of {@code toleratedBytes}. Reclaiming less space does not justify making an
         * application's iterator fail.
         */
        private static final long TOLERATED_BYTES_MIN = 64 << 20;

        static Load of(Stats stats) {
            long tables =
                    stats.tree().levels().stream().mapToLong(Stats.LevelStats::liveBytes).sum();
            long values =
                    stats.tree().valueSegments().stream()
                            .mapToLong(Stats.ValueSegmentStats::liveBytes)
                            .sum();
            return new Load(
                    stats.tree().appendedBytes(), Math.max(TOLERATED_BYTES_MIN, tables + values));
        }
    }

    /** Tracks how long one cursor has been idle. */
    private static final class Watch {
        final Owner owner;
        int idleSweeps;

        /** {@link Load#writtenBytes} at the first sweep after the last use. */
        long writtenBytes;

        Watch(Owner owner) {
            this.owner = owner;
        }
    }

    private final Map<RevocableCursor, Watch> open = new ConcurrentHashMap<>();

    /** Wraps a cursor, and includes it in the sweeps until the wrapper is closed. */
    RevocableCursor watch(Cursor cursor, Owner owner) {
        RevocableCursor watched = new RevocableCursor(cursor, open::remove);
        open.put(watched, new Watch(owner));
        return watched;
    }

    /** Releases idle cursors. Call it every {@link #SWEEP_SECONDS}. */
    synchronized void sweep(Supplier<Load> store) {
        if (open.isEmpty()) {
            return;
        }
        Load load = store.get();
        long room =
                ALL_COPIES_BYTES_MAX
                        - open.keySet().stream().mapToLong(RevocableCursor::copiedBytes).sum();
        for (Map.Entry<RevocableCursor, Watch> entry : open.entrySet()) {
            RevocableCursor cursor = entry.getKey();
            Watch watch = entry.getValue();
            if (watch.owner.isClosed) {
                cursor.revoke("State store " + watch.owner.name + " is closed");
            } else if (cursor.takeUse()) {
                watch.idleSweeps = 0;
                watch.writtenBytes = load.writtenBytes();
            } else if (cursor.isPinning() && ++watch.idleSweeps >= SWEEPS_TO_COPY) {
                long before = cursor.copiedBytes();
                cursor.copyAhead(Math.min(COPY_BYTES_MAX, before + room));
                room -= cursor.copiedBytes() - before;
                reportLeak(watch.owner);
                if (cursor.isPinning()
                        && watch.idleSweeps >= SWEEPS_TO_REVOKE
                        && load.writtenBytes() - watch.writtenBytes > load.toleratedBytes()) {
                    revoke(cursor, watch);
                }
            }
        }
    }

    private static void reportLeak(Owner owner) {
        if (!owner.isLeakReported) {
            owner.isLeakReported = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "An iterator of state store "
                            + owner.name
                            + " is open, but was not used for "
                            + SWEEPS_TO_COPY * SWEEP_SECONDS
                            + " seconds. Close every iterator: an open one keeps all state stores"
                            + " from reclaiming disk space");
        }
    }

    private static void revoke(RevocableCursor cursor, Watch watch) {
        String reason =
                "An iterator of state store "
                        + watch.owner.name
                        + " was closed to reclaim disk space, after "
                        + watch.idleSweeps * SWEEP_SECONDS
                        + " seconds without a use. Read iterators without long pauses, and close them";
        cursor.revoke(reason);
        if (!watch.owner.isRevocationReported) {
            watch.owner.isRevocationReported = true;
            LOG.log(System.Logger.Level.WARNING, reason);
        }
    }
}
