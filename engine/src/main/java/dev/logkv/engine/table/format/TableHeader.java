package dev.logkv.engine.table.format;

import dev.logkv.engine.base.encoding.Envelope;
import java.lang.foreign.MemorySegment;
import java.util.UUID;

/**
 * The header of a table file: the {@link Envelope} that all store files start with, padded with
 * zeros.
 */
public final class TableHeader {

    /**
     * Size of the header; the first piece follows it. It is part of the file format, and must never
     * change.
     */
    public static final int BYTES = 64;

    /** The format version that this release writes. It reads all earlier ones. */
    public static final short VERSION = 5;

    /**
     * The offset of the compressor's id, which repair reads if the footer is lost. In format
     * version 1, the byte there is always 0.
     */
    public static final int COMPRESSION = Envelope.BYTES;

    private TableHeader() {}

    public static byte[] encode(UUID storeId, long number, byte compression) {
        byte[] header = new byte[BYTES];
        header[COMPRESSION] = compression;
        Envelope.write(
                MemorySegment.ofArray(header),
                Envelope.KIND_TABLE,
                VERSION,
                BYTES,
                storeId,
                number);
        Envelope.seal(MemorySegment.ofArray(header), BYTES);
        return header;
    }

    /**
     * Checks the header at the start of a file's bytes.
     *
     * @return the store that the table belongs to
     */
    public static UUID check(MemorySegment bytes, String name, long number) {
        Envelope.check(bytes, name, Envelope.KIND_TABLE, VERSION, BYTES, number);
        return Envelope.storeId(bytes);
    }
}
