package dev.logkv.engine.log;

/**
 * Decides whether a buffered record is part of a burst, and so is appended through the mapping
 * instead of with a write call.
 *
 * <p>A write call takes about ten times as long as a small append through the mapping, but the next
 * fsync writes only the pages that the call has changed. A write through the mapping dirties a
 * whole folio, the kernel's unit of up to {@link dev.logkv.engine.base.fs.StoreFile#FOLIO_BYTES}.
 * So the records after an fsync use write calls until they add up to about two folios, or arrive so
 * fast that the calls would slow the writer down. The burst then lasts until the next fsync.
 *
 * <p>Not thread-safe; guarded by the write lock.
 */
final class BurstDetector {

    /**
     * The most bytes that are appended with write calls after an fsync: about two folios. A record
     * of this length still fits into the array of {@link RecordEncoder}, together with the zeros
     * that mark the end of the log.
     */
    static final int QUIET_BYTES_MAX = RecordEncoder.CHUNK_BYTES_MAX - RecordFormat.HEADER_BYTES;

    /** The most write calls in one millisecond. Together they take about 0.2 ms. */
    static final int CALLS_PER_MILLI_MAX = 64;

    /**
     * The log's durable position when a writer last exceeded {@link #CALLS_PER_MILLI_MAX}, or -1 if
     * no writer has. The burst lasts while the durable position equals this value.
     */
    private long burstPosition = -1;

    /** The time of the last write call. {@link #calls} counts the calls in that millisecond. */
    private long callMillis;

    private int calls;

    /**
     * Returns whether a record is part of a burst. If not, counts its write call toward the rate
     * limit.
     *
     * @param endPosition the log position at which the record will end
     * @param durablePosition the log position up to which the log is durable
     */
    boolean isBurst(long endPosition, long durablePosition, long nowMillis) {
        if (endPosition - durablePosition > QUIET_BYTES_MAX || durablePosition == burstPosition) {
            return true;
        }
        calls = nowMillis == callMillis ? calls + 1 : 1;
        callMillis = nowMillis;
        if (calls <= CALLS_PER_MILLI_MAX) {
            return false;
        }
        burstPosition = durablePosition;
        calls = 0;
        return true;
    }
}
