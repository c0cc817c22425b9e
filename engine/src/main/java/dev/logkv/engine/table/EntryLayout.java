package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Segments;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.Operation;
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

    /**
     * Positions a view at the operation of an entry that may be corrupt. Reads only its header.
     *
     * @return false unless a complete entry ends at or before {@code end}
     */
    static boolean readChecked(byte[] bytes, int entry, int end, Operation view) {
        int operation = Varint.endChecked(bytes, entry, end - 1);
        return operation >= 0 && view.atChecked(bytes, operation, end);
    }

    /**
     * Returns the block that some bytes hold in this layout. A cursor then never reads outside it,
     * even in a maliciously crafted file.
     *
     * @throws LogKVException.Corruption unless complete entries fill it at their offsets
     */
    static EntryBlock check(MemorySegment bytes, BlockIndex index, int block, String name) {
        int end = index.entriesEnd(block);
        int[] starts = new int[index.entries(block)];
        long at = 0;
        for (int i = 0; i < starts.length; i++) {
            starts[i] = Segments.u16(bytes, end + (long) i * OFFSET_BYTES) & 0xffff;
            long next = at < end ? endChecked(bytes, at, end) : -1;
            if (starts[i] != at || next < 0) {
                throw new LogKVException.Corruption(
                        name,
                        index.offset(block),
                        "entry %s of data block %s is malformed".formatted(i, block));
            }
            at = next;
        }
        if (at != end || starts.length == 0) {
            throw new LogKVException.Corruption(
                    name, index.offset(block), "the entries do not fill data block " + block);
        }
        return new EntryBlock(bytes, starts);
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
