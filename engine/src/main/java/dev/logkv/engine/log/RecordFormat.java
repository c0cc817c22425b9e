package dev.logkv.engine.log;

/**
 * The layout of a record: one atomic batch in the log. Byte map: docs/format/log.md.
 *
 * <pre>
 *  0  checksum         u32  CRC32C of all after it, mixed with segment and offset
 *  4  length           u32  of the whole record; zero never parses
 *  8  sequenceDelta    u32  first sequence number, less the segment's
 * 12  timeDelta        u32  append time in ms, less the segment's creation
 * 16  durableDistance  u32  from the point up to which the log was known durable to this record
 * 20  operations            see Operation; each takes one sequence number
 * </pre>
 *
 * A record without operations only says how far the log is durable.
 *
 * <p>The checksum is mixed with the store, the segment's number and the record's offset: bytes of a
 * recycled file, of another store, or of a segment that somebody stored as a value never pass.
 */
public final class RecordFormat {

    public static final int CHECKSUM = 0;
    public static final int LENGTH = 4;
    public static final int SEQUENCE_DELTA = 8;
    public static final int TIME_DELTA = 12;
    public static final int DURABLE_DISTANCE = 16;

    /** Bytes before the operations. On disk: never change. */
    public static final int HEADER_BYTES = 20;

    /**
     * Durable distance of a record that knows of nothing durable in reach. On disk: never change.
     */
    public static final int DURABLE_UNKNOWN = -1;

    /** The largest delta of a sequence number or a time: 32 bits, unsigned. */
    static final long DELTA_MAX = 0xFFFF_FFFFL;

    private RecordFormat() {}
}
