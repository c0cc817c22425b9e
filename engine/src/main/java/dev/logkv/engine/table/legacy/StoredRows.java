package dev.logkv.engine.table.legacy;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.table.piece.Rows;
import java.lang.foreign.MemorySegment;

/** Checks the rows that the formats before version 5 store, and makes {@link Rows} of them. */
final class StoredRows {

    private StoredRows() {}

    /** Reads one row, and throws {@link IllegalArgumentException} unless it fills the memory. */
    static Rows ofOne(MemorySegment row) {
        Numbers.require(end(row, 0, row.byteSize()) == row.byteSize());
        return new Rows(row);
    }

    /** Returns the end of the row at an offset, or -1 if no valid row ends at or before a limit. */
    static long end(MemorySegment bytes, long row, long limit) {
        long sequence = Varint.readLongChecked(bytes, row, limit);
        long operation = row + Varint.bytes(sequence);
        return sequence < 0 || operation >= limit
                ? -1
                : Operation.tabledEndChecked(bytes, operation, limit);
    }

    /**
     * Returns the image of some rows at the start of an array.
     *
     * @throws IllegalArgumentException unless that many valid rows have that length
     */
    static byte[] image(byte[] rows, int length, int entries) {
        int head = (1 + entries) * Integer.BYTES;
        byte[] image = new byte[head + length];
        System.arraycopy(rows, 0, image, head, length);
        Layouts.U32_IN_ARRAY.set(image, 0, entries);
        MemorySegment bytes = MemorySegment.ofArray(image);
        int at = head;
        for (int entry = 0; entry < entries && at >= 0; entry++) {
            Layouts.U32_IN_ARRAY.set(image, (1 + entry) * Integer.BYTES, at);
            at = (int) end(bytes, at, image.length);
        }
        if (at != image.length || entries == 0) {
            throw new IllegalArgumentException("the rows are malformed");
        }
        return image;
    }
}
