package dev.logkv.engine.compaction;

/**
 * What writers demand of a store, and the garbage that it therefore tolerates. The faster they
 * write, the more garbage a compaction waits for: it then rewrites the same data less often.
 *
 * @param segmentBytes the size of a full log segment
 * @param bytesPerSecond the recent write rate
 * @param idleMillis the time since the last write
 * @param isShort whether writes will be refused soon, unless space is reclaimed
 * @param missingBytes the space that a waiting writer lacks, or 0
 * @param headroomBytes the headroom, at least 1, if it is low and a writer watches it; otherwise 0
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

    /** The time between two checks of a store. After this long without writes, it is idle. */
    public static final long TICK_MILLIS = 1_000;

    /** For this long after a burst of writes, a store expects another. */
    public static final long MEMORY_MILLIS = 60_000;

    /**
     * A store with at most this write rate is quiet. Compactions do not disturb such a load, and it
     * may last for the life of the process.
     */
    public static final long QUIET_BYTES_PER_SECOND = 16 << 10;

    /**
     * The tolerated garbage per live byte without writes. At full speed it is 1, and a compaction
     * then writes about one byte per byte that it frees.
     */
    private static final double SHARE_WHEN_IDLE = 0.2;

    /**
     * A segment divided by this is the least garbage that matters. It is also the bytes per second
     * at which the tolerated share is halfway between its limits.
     */
    private static final int FLOOR_PART = 64;

    /** Garbage is tolerated as long as writers could produce it within this many seconds. */
    private static final int PATIENCE_SECONDS = 10;

    /** The limit for that garbage, in segments. A disk without room for as many is short. */
    public static final int PATIENCE_SEGMENTS = 4;

    /** Garbage may be as large as a low headroom, or this part of it in a quiet store. */
    private static final int QUIET_HEADROOM_PART = 16;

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

    /** Returns the size below which neither garbage nor a rewrite matters under write load. */
    long patienceBytes() {
        return PATIENCE_SEGMENTS * segmentBytes;
    }

    /**
     * Returns what a compaction of these upper runs may write for scans: a few segments, and what
     * an idle store would write for those runs. A quiet store counts that part without any scans,
     * and on a short disk the compaction may omit runs.
     */
    double rewriteBytesMax(long upperBytes) {
        return patienceBytes() + (isQuiet() || isShort ? 0 : upperBytes / SHARE_WHEN_IDLE);
    }

    /** Returns the garbage above which writers are throttled. A compaction is long due by then. */
    double garbageLimit(long liveBytes) {
        return Math.max((1 + SHARE_WHEN_IDLE) * liveBytes, 2.0 * patienceBytes() - segmentBytes);
    }

    /** Returns the given bytes, or those that would help a writer if they are fewer. */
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
