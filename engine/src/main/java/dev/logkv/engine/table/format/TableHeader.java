package dev.logkv.engine.table.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import java.lang.foreign.MemorySegment;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The header of a table file: the {@link Envelope} that all store files start with, padded with
 * zeros.
 */
public final class TableHeader {

    /** The size of the header, which the first piece follows. On disk: never change. */
    public static final int BYTES = 64;

    /** The format version that this release writes. It reads all earlier ones. */
    public static final short VERSION = 5;

    private static final int COMPRESSION = Envelope.BYTES;

    private TableHeader() {}

    public static byte[] encode(UUID storeId, long number, byte compression) {
        byte[] header = new byte[BYTES];
        header[COMPRESSION] = compression;
        MemorySegment bytes = MemorySegment.ofArray(header);
        Envelope.write(bytes, Envelope.KIND_TABLE, VERSION, BYTES, storeId, number);
        Envelope.seal(bytes, BYTES);
        return header;
    }

    /**
     * Checks the header at the start of a file, and returns the store that the table belongs to.
     *
     * @param storeId the store that it must belong to, or null for any
     */
    public static UUID check(MemorySegment file, String name, long number, @Nullable UUID storeId) {
        Envelope.check(file, name, Envelope.KIND_TABLE, VERSION, BYTES, number);
        UUID found = Envelope.storeId(file);
        if (storeId != null && !found.equals(storeId)) {
            throw new LogKVException.Corruption(
                    name, 0, "it belongs to store %s, not %s".formatted(found, storeId));
        }
        return found;
    }

    /** Returns the compressor's id, for a table without a footer. Version 1 always has 0. */
    public static byte compression(MemorySegment file) {
        return (byte) Math.max(0, file.get(Layouts.U8, COMPRESSION));
    }
}
