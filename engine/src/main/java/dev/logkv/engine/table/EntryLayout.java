package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Segments;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;

/**
 * The layout of a data block and its entries.
 *
 * <pre>
 * block := entries, back to back; then a u16 for each: its offset in the block
 * entry := sequence varlong, operation      see Operation
 * </pre>
 */
final class EntryLayout {

    /** Size of one element of the offset array that follows the entries. */
    static final int OFFSET_BYTES = 2;

    private EntryLayout() {}

    /** Returns the offset of an entry's operation. */
    static long operation(MemorySegment bytes, long entry) {
        return entry + Varint.bytesAt(bytes, entry);
    }

    /** Positions a view at the operation of an entry, and returns its sequence number. */
    static long read(MemorySegment bytes, long entry, Operation view) {
        long sequence = Varint.readLong(bytes, entry);
        view.at(bytes, entry + Varint.bytes(sequence));
        return sequence;
    }

    /**
     * Checks the structure of a block, which a checksum cannot guarantee: complete entries must
     * fill it exactly, and its offset array must point to them.
     *
     * @param bytes the memory that contains the block
     * @param start the offset of the block in that memory
     * @throws LogKVException.Corruption if the structure is invalid
     */
    static void check(MemorySegment bytes, long start, BlockIndex index, int block, String name) {
        long end = start + index.entriesEnd(block);
        long at = start;
        for (int i = 0; i < index.entries(block); i++) {
            int offset = Segments.u16(bytes, end + (long) i * OFFSET_BYTES) & 0xffff;
            long next = at < end ? endChecked(bytes, at, end) : -1;
            if (start + offset != at || next < 0) {
                throw new LogKVException.Corruption(
                        name,
                        index.offset(block),
                        "entry %s of data block %s is malformed".formatted(i, block));
            }
            at = next;
        }
        if (at != end || index.entries(block) == 0) {
            throw new LogKVException.Corruption(
                    name, index.offset(block), "the entries do not fill data block " + block);
        }
    }

    /** Returns the end offset of an entry, or -1 if the bytes are not a valid entry. */
    static long endChecked(MemorySegment bytes, long entry, long end) {
        long sequence = Varint.readLongChecked(bytes, entry, end);
        long operation = entry + Varint.bytes(sequence);
        return sequence < 0 || operation >= end
                ? -1
                : Operation.tabledEndChecked(bytes, operation, end);
    }

    /** Stores the offset of an entry in the array of offsets that starts at an index. */
    static void writeOffset(byte[] bytes, int start, int entry, int offset) {
        bytes[start + entry * OFFSET_BYTES] = (byte) offset;
        bytes[start + entry * OFFSET_BYTES + 1] = (byte) (offset >>> Byte.SIZE);
    }
}
