package dev.logkv.engine.table.format;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.FlippedBit;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.fs.FileOutput;
import java.lang.foreign.MemorySegment;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * A range of a table's file that has one checksum. Verifying all sections needs no decoding.
 *
 * @param name describes it in an error
 */
public record Section(String name, long offset, long bytes, int checksum) {

    /** The size of a section's entry in the index: its length as a u64, and its CRC32C. */
    public static final int STORED_BYTES = Long.BYTES + Integer.BYTES;

    /** Returns the output's current section, and starts another. */
    public static Section end(FileOutput output, String name) {
        long bytes = output.sectionBytes();
        Section section = new Section(name, output.position() - bytes, bytes, output.checksum());
        output.startSection();
        return section;
    }

    public long end() {
        return offset + bytes;
    }

    /**
     * Verifies this section of a file.
     *
     * @throws LogKVException.Corruption if it does not match its checksum
     */
    public void check(MemorySegment file, String fileName) {
        requireWithin(file.byteSize(), fileName);
        StoredChecksum.check(file, offset, bytes, checksum, fileName, name);
    }

    private void requireWithin(long limit, String fileName) {
        if (offset < 0 || bytes < 0 || bytes > limit - offset) {
            throw new LogKVException.Corruption(
                    fileName, 0, "the file is too short for the " + name);
        }
    }

    /**
     * Verifies a copy of this section, and decodes it.
     *
     * @param corrects whether to correct a single flipped bit
     * @param decoder throws {@link IllegalArgumentException} if the bytes are malformed
     */
    <T> T decode(
            MemorySegment file,
            String fileName,
            boolean corrects,
            Function<ByteBuffer, T> decoder) {
        requireWithin(Math.min(file.byteSize(), offset + LogKV.BATCH_BYTES_MAX), fileName);
        byte[] copy = MappedReads.settled(() -> Bytes.copy(file, offset, (int) bytes));
        int actual = StoredChecksum.of(copy);
        if (actual != checksum && !(corrects && FlippedBit.correct(copy, checksum) >= 0)) {
            throw StoredChecksum.mismatch(fileName, offset, name, checksum, actual);
        }
        try {
            return decoder.apply(Bounds.wrap(copy));
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw new LogKVException.Corruption(fileName, offset, "the " + name + " are malformed");
        }
    }
}
