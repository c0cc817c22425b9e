package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import java.lang.foreign.MemorySegment;
import java.util.UUID;

/**
 * The header of a table file: the {@link Envelope} that all store files start with, padded with
 * zeros.
 */
final class TableHeader {

    /**
     * Size of the header; the first block follows it. It is part of the file format, and must never
     * change.
     */
    static final int BYTES = 64;

    /**
     * The format version of the tables of the first releases, and of uncompressed ones up to 0.8.0.
     */
    static final short PLAIN = 1;

    /** The format version of compressed tables, with {@link PackedBlock}s and a smaller locator. */
    static final short PACKED = 2;

    /** The format version of tables whose packed blocks may name a {@link DictionarySection}. */
    static final short WITH_DICTIONARIES = 3;

    /** The version whose blocks consist of {@linkplain Piece pieces}. */
    static final short IN_PIECES = 4;

    /** The newest format version that this release reads. */
    static final short VERSION = IN_PIECES;

    /**
     * The offset of the compressor's id, which repair reads if the footer is lost. In format
     * version 1, the byte there is always 0.
     */
    static final int COMPRESSION = Envelope.BYTES;

    private TableHeader() {}

    /** Writes a header at the start of a zeroed buffer. */
    static void write(MemorySegment bytes, TableSettings settings, long number) {
        Envelope.write(
                bytes, Envelope.KIND_TABLE, settings.version(), BYTES, settings.storeId(), number);
        bytes.set(Layouts.U8, COMPRESSION, settings.compression());
        Envelope.seal(bytes, BYTES);
    }

    /**
     * Checks the header at the start of a file's bytes.
     *
     * @return the store that the table belongs to
     */
    static UUID check(MemorySegment bytes, String name, long number) {
        Envelope.check(bytes, name, Envelope.KIND_TABLE, VERSION, BYTES, number);
        return Envelope.storeId(bytes);
    }
}
