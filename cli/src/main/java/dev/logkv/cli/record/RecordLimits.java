package dev.logkv.cli.record;

/** Size limits that apply to all text formats. */
public final class RecordLimits {

    /** The longest record of a text format, in bytes of the file. A record is held in memory. */
    public static final int TEXT_RECORD_BYTES_MAX = 256 << 20;

    private RecordLimits() {}
}
