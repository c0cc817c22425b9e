package dev.logkv.engine.table;

import dev.logkv.engine.codec.Envelope;
import java.lang.foreign.MemorySegment;
import java.util.UUID;

/**
 * The header of a table file: the {@link Envelope} that all store files start with, padded with
 * zeros.
 */
final class TableHeader {

    /** Size of the header; the first block follows it. On disk: never change. */
    static final int BYTES = 64;

    /** The newest format version that this release reads, and the one that it writes. */
    static final short VERSION = 1;

    private TableHeader() {}

    /** Writes a header at the start of a zeroed buffer. */
    static void write(MemorySegment bytes, UUID storeId, long number) {
        Envelope.write(bytes, Envelope.KIND_TABLE, VERSION, BYTES, storeId, number);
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
