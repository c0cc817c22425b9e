package dev.logkv.engine.log;

/**
 * The layout of a log record, which is one atomic batch. See docs/format/log.md.
 *
 * <pre>
 *  0  checksum         u32  CRC32C of the remaining bytes, mixed with segment and offset
 *  4  length           u32  of the entire record; zero is never valid
 *  8  sequenceDelta    u32  first sequence number minus the segment's
 * 12  timeDelta        u32  append time minus the segment's creation time, in ms
 * 16  durableDistance  u32  this record's log position minus the known durable position
 * 20  operations            see Operation; each takes one sequence number
 * </pre>
 *
 * A record without operations is a <em>mark</em>, which only stores the durable position.
 *
 * <p>The checksum is mixed with the store id, the segment number and the record's offset. It
 * therefore rejects stale records in a recycled file, records of another store, and a segment that
 * was stored as a value.
 */
public final class RecordFormat {

    public static final int CHECKSUM = 0;
    public static final int LENGTH = 4;
    public static final int SEQUENCE_DELTA = 8;
    public static final int TIME_DELTA = 12;
    public static final int DURABLE_DISTANCE = 16;

    /** Bytes before the operations. On disk: never change. */
    public static final int HEADER_BYTES = 20;

    /** The durable distance that means unknown or out of range. On disk: never change. */
    public static final int DURABLE_UNKNOWN = -1;

    /** The largest delta of a sequence number or a time: 32 bits, unsigned. */
    static final long DELTA_MAX = 0xFFFF_FFFFL;

    private RecordFormat() {}
}
