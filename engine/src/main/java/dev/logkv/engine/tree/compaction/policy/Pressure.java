package dev.logkv.engine.tree.compaction.policy;

/**
 * A store's write load and need for disk space, which determine how much garbage it tolerates. At
 * higher write rates, more garbage may accumulate before a compaction, so the same data is
 * rewritten less often.
 *
 * @param segmentBytes the size of a full log segment
 * @param bytesPerSecond the recent write rate
 * @param idleMillis the time since the last write
 * @param isShort whether writes will be refused soon, unless space is reclaimed
 * @param missingBytes the space that a waiting writer lacks, or 0
 * @param headroomBytes the disk space that writers may still use (at least 1), if it is low and a
 *     writer is monitoring it; otherwise 0
 */
public record Pressure(
        long segmentBytes,
        long bytesPerSecond,
        long idleMillis,
        boolean isShort,
        long missingBytes,
        long headroomBytes) {

    /** The write rate to assume while it is unknown: higher than any real one. */
    public static final long FULL_SPEED = 1L << 40;

    /**
     * The interval at which a store checks whether it needs compaction. A store that has had no
     * writes for this long counts as idle.
     */
    public static final long TICK_MILLIS = 1_000;

    /** How long after a burst of writes a store still expects another burst. */
    public static final long MEMORY_MILLIS = 60_000;

    /**
     * A store with at most this write rate is quiet. Compactions do not disturb such a load, and it
     * may last for the life of the process.
     */
    public static final long QUIET_BYTES_PER_SECOND = 16 << 10;

    /**
     * The bytes of garbage that an idle store tolerates per live byte. The ratio rises to 1 at the
     * full write rate, where a compaction writes about one byte per byte that it frees.
     */
    private static final double SHARE_WHEN_IDLE = 0.2;

    /**
     * Garbage below 1/64 of a log segment's size is normally not worth reclaiming. At a write rate
     * of that many bytes per second, {@link #share} is halfway between its minimum and maximum.
     */
    private static final int FLOOR_PART = 64;

    /** A store of any size tolerates as much garbage as its writers write in this many seconds. */
    private static final int PATIENCE_SECONDS = 10;

    /**
     * The cap, in log segments, on the garbage that is tolerated because of the write rate. A disk
     * without room for this many segments counts as short of space.
     */
    public static final int PATIENCE_SEGMENTS = 4;

    /**
     * While disk space is low, a quiet store tolerates garbage only up to 1/16 of {@code
     * headroomBytes}. Other stores tolerate up to all of {@code headroomBytes}.
     */
    private static final int QUIET_HEADROOM_PART = 16;

    /**
     * The pressure under which a small store closes: that of a slow writer with segments of 8 MiB.
     * It tolerates 0.29 bytes of garbage per live byte, or 288 KiB. It is not quiet, so no step
     * serves only readers.
     */
    public static final Pressure AT_CLOSE =
            new Pressure(8 << 20, QUIET_BYTES_PER_SECOND + 1, 0, false, 0, 0);

    /** Returns the pressure of writers at full speed on a disk with enough space. */
    public static Pressure atFullSpeed(long segmentBytes) {
        return new Pressure(segmentBytes, FULL_SPEED, 0, false, 0, 0);
    }

    /** Returns whether a writer is waiting for disk space. */
    public boolean isExhausted() {
        return missingBytes > 0;
    }

    /** Returns whether a writer waits for reclaimed space, or withholds writes for lack of it. */
    public boolean wantsSpace() {
        return missingBytes > 0 || headroomBytes > 0;
    }

    /** Returns whether there are almost no writes. */
    public boolean isQuiet() {
        return bytesPerSecond <= QUIET_BYTES_PER_SECOND;
    }

    /** Returns the tolerated garbage per live byte. */
    double share() {
        double load = (double) rate() / (rate() + smallBytes());
        return SHARE_WHEN_IDLE + (1 - SHARE_WHEN_IDLE) * load;
    }

    /** Returns the garbage that is tolerated in a store of any size. */
    long floorBytes() {
        return orWanted(smallBytes() + Math.min(PATIENCE_SECONDS * rate(), patienceBytes()));
    }

    /**
     * Returns the size of {@link #PATIENCE_SEGMENTS} log segments. Under write load, less garbage
     * or a smaller rewrite than this is negligible.
     */
    long patienceBytes() {
        return PATIENCE_SEGMENTS * segmentBytes;
    }

    /**
     * Returns how many bytes a compaction of the upper runs may write in order to speed up scans.
     * This is a few log segments, plus an allowance proportional to {@code upperBytes}. A quiet
     * store gets no allowance here, because {@link Reclamation} grants it even without scans. Nor
     * does a store that is short of space, whose compaction may omit some runs.
     */
    double rewriteBytesMax(long upperBytes) {
        return patienceBytes() + (isQuiet() || isShort ? 0 : upperBytes / SHARE_WHEN_IDLE);
    }

    /** Returns the garbage above which writers are throttled. A compaction is long due by then. */
    double garbageLimit(long liveBytes) {
        return Math.max((1 + SHARE_WHEN_IDLE) * liveBytes, 2.0 * patienceBytes() - segmentBytes);
    }

    /**
     * Lowers a garbage threshold when disk space is needed. Returns {@code bytes}, capped at the
     * space that a waiting writer lacks and at the limit that a low headroom sets.
     */
    long orWanted(long bytes) {
        long wanted = missingBytes > 0 ? Math.min(bytes, missingBytes) : bytes;
        int part = isQuiet() ? QUIET_HEADROOM_PART : 1;
        return headroomBytes > 0 ? Math.min(wanted, Math.ceilDiv(headroomBytes, part)) : wanted;
    }

    private long smallBytes() {
        return Math.max(1, segmentBytes / FLOOR_PART);
    }

    private long rate() {
        return isShort || isExhausted() ? 0 : bytesPerSecond;
    }
}
