package dev.logkv.engine.table;

import dev.logkv.engine.codec.Bytes;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;

/**
 * A verified data block in memory, whose entries can be read by their numbers. Not thread-safe,
 * because a {@link PieceBlock} decompresses on demand.
 */
sealed class EntryBlock permits PieceBlock {

    /** The start of an entry that is not decompressed yet. */
    static final int UNKNOWN = -1;

    static final EntryBlock EMPTY = new EntryBlock(MemorySegment.NULL, new int[0]);

    /** Has the entries, in the {@linkplain EntryLayout uncompressed layout}. Read-only. */
    final MemorySegment bytes;

    /** The offset of each entry in {@link #bytes}, or {@link #UNKNOWN}. */
    final int[] starts;

    EntryBlock(MemorySegment bytes, int[] starts) {
        this.bytes = bytes.asReadOnly();
        this.starts = starts;
    }

    /** Returns the block of one entry, which the caller has checked. */
    static EntryBlock ofOne(MemorySegment bytes, int start) {
        return new EntryBlock(bytes, new int[] {start});
    }

    /**
     * Returns a block that reads the result of {@link #image} in place. The entries need no check,
     * because that method has checked them all.
     */
    static EntryBlock ofImage(MemorySegment image) {
        int[] starts = new int[image.get(Layouts.U32, 0)];
        MemorySegment.copy(image, Layouts.U32, Integer.BYTES, starts, 0, starts.length);
        return new EntryBlock(image, starts);
    }

    /**
     * Returns the block as the block cache keeps it: the number of entries, their offsets in the
     * image, and the entries.
     */
    final byte[] image() {
        complete();
        int head = (1 + starts.length) * Integer.BYTES;
        byte[] image = new byte[head + (int) bytes.byteSize()];
        Layouts.U32_IN_ARRAY.set(image, 0, starts.length);
        for (int entry = 0; entry < starts.length; entry++) {
            Layouts.U32_IN_ARRAY.set(image, (1 + entry) * Integer.BYTES, head + starts[entry]);
        }
        Bytes.copy(bytes, 0, image, head, image.length - head);
        return image;
    }

    /** Returns the offset of an entry in {@link #bytes}, where it is then complete. */
    int start(int entry) {
        return starts[entry];
    }

    /** Decompresses and checks all entries. */
    final EntryBlock complete() {
        for (int entry = 0; entry < starts.length; entry++) {
            start(entry);
        }
        return this;
    }

    /** Returns the offset of the first entry, of which only the header and the key may be there. */
    int firstKey() {
        return start(0);
    }

    /**
     * Returns the first entry of a range of numbers that is at or after a place, or the range's
     * end.
     */
    int firstAtOrAfter(BucketKey place, int first, int end, Operation probe) {
        int low = first;
        int high = end;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBefore(start(middle), place, probe)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns whether the entry at an offset is before a place. */
    final boolean isBefore(int start, BucketKey place, Operation probe) {
        return place.compareTo(probe.at(bytes, EntryLayout.operation(bytes, start))) > 0;
    }
}
