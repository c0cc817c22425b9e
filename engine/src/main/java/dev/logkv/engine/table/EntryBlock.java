package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A verified data block in memory, whose entries can be read by their numbers. Not thread-safe,
 * because a {@link PieceBlock} decompresses on demand.
 */
sealed class EntryBlock permits PieceBlock {

    /** The start of an entry that is not decompressed yet. */
    static final int UNKNOWN = -1;

    static final EntryBlock EMPTY = new EntryBlock(new byte[0], new int[0]);

    /**
     * Has the entries, in the {@linkplain EntryLayout uncompressed layout}, unless they are mapped.
     */
    private final byte @Nullable [] array;

    /** Has the entries of a block that is too large to be copied, and is otherwise empty. */
    private final MemorySegment mapped;

    /** The offset of each entry, or {@link #UNKNOWN}. */
    final int[] starts;

    EntryBlock(byte[] array, int[] starts) {
        this.array = array;
        this.mapped = MemorySegment.NULL;
        this.starts = starts;
    }

    /** Creates a block in a segment, which is read as an array if it is a whole one. */
    EntryBlock(MemorySegment bytes, int[] starts) {
        this.array =
                bytes.heapBase().orElse(null) instanceof byte[] whole
                                && whole.length == bytes.byteSize()
                        ? whole
                        : null;
        this.mapped = array == null ? bytes.asReadOnly() : MemorySegment.NULL;
        this.starts = starts;
    }

    /** Returns the block of the entry that starts an array, which the caller has checked. */
    static EntryBlock ofOne(byte[] array) {
        return new EntryBlock(array, new int[] {0});
    }

    /**
     * Returns a block that reads the result of {@link #image} in place. The entries need no check,
     * because that method has checked them all.
     *
     * @param image a slice of an array
     */
    static EntryBlock ofImage(MemorySegment image) {
        byte[] array = (byte[]) image.heapBase().orElseThrow();
        int from = (int) image.address();
        int[] starts = new int[(int) Layouts.U32_IN_ARRAY.get(array, from)];
        for (int entry = 0; entry < starts.length; entry++) {
            starts[entry] =
                    from
                            + (int)
                                    Layouts.U32_IN_ARRAY.get(
                                            array, from + (1 + entry) * Integer.BYTES);
        }
        return new EntryBlock(array, starts);
    }

    /**
     * Returns the block as the block cache keeps it: the number of entries, their offsets in the
     * image, and the entries.
     */
    final byte[] image() {
        byte[] entries = Objects.requireNonNull(complete().array);
        int head = (1 + starts.length) * Integer.BYTES;
        byte[] image = new byte[head + entries.length];
        Layouts.U32_IN_ARRAY.set(image, 0, starts.length);
        for (int entry = 0; entry < starts.length; entry++) {
            Layouts.U32_IN_ARRAY.set(image, (1 + entry) * Integer.BYTES, head + starts[entry]);
        }
        System.arraycopy(entries, 0, image, head, entries.length);
        return image;
    }

    /**
     * Decodes the entry at offset {@code start} into {@code view}, and returns {@code view}. It
     * skips the entry's sequence number, which {@link #sequence} reads.
     */
    final Operation read(int start, Operation view) {
        return array != null
                ? view.at(array, start + Varint.bytesAt(array, start))
                : view.at(mapped, EntryLayout.operation(mapped, start));
    }

    /** Returns the sequence number of the entry at an offset. */
    final long sequence(int start) {
        return array != null ? Varint.readLong(array, start) : Varint.readLong(mapped, start);
    }

    /**
     * Returns the offset of the entry with a number. A {@link PieceBlock} first decompresses the
     * piece with that entry, so the whole entry can be read afterwards.
     */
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
        return place.compareTo(read(start, probe)) > 0;
    }
}
