package dev.logkv.engine.table.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.StoredChecksum;
import java.lang.foreign.MemorySegment;

/**
 * A range of a table's file that has one checksum. Verifying all sections needs no decoding.
 *
 * @param name describes it in an error
 */
public record Section(String name, long offset, long bytes, int checksum) {

    /** The size of a section's entry in the index: its length as a u64, and its CRC32C. */
    public static final int STORED_BYTES = Long.BYTES + Integer.BYTES;

    /**
     * Verifies this section of a file.
     *
     * @throws LogKVException.Corruption if it does not match its checksum
     */
    public void check(MemorySegment file, String fileName) {
        if (offset < 0 || bytes < 0 || bytes > file.byteSize() - offset) {
            throw new LogKVException.Corruption(
                    fileName, 0, "the " + name + " is outside the file");
        }
        StoredChecksum.check(file, offset, bytes, checksum, fileName, name);
    }
}
