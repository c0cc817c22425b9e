package dev.logkv.engine.table.piece;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.ReadSink;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A piece in its decoded form, in which each whole key is followed by its value. The block cache
 * keeps hot pieces as such <i>images</i>, and the formats before version 5 store rows.
 *
 * <pre>
 * image := rows u32, offset u32 for each row, row*
 * row   := sequence varlong, operation      see {@link Operation}
 * </pre>
 */
public final class Rows extends Piece {
    private static final byte[] NO_IMAGE = {};
    private static final int PREFETCHED_ROWS = 32;
    private static final int ROW_HEADER_BYTES_MAX =
            Varint.LONG_BYTES_MAX + Operation.HEADER_BYTES_MAX;

    private final byte[] array;
    private final int start;
    private final int entries;

    /** The only row, if it is too large to be copied into an image. */
    private final @Nullable MemorySegment mapped;

    /** Reads the image at an index of an array. */
    public Rows(byte[] array, int start) {
        this.array = array;
        this.start = start;
        entries = (int) Layouts.U32_IN_ARRAY.get(array, start);
        mapped = null;
    }

    /** Reads one valid row. */
    public Rows(MemorySegment row) {
        array = NO_IMAGE;
        start = 0;
        entries = 1;
        mapped = row.asReadOnly();
    }

    /** Decodes a piece, and returns its image. */
    static byte[] image(StoredPiece piece) {
        int head = (1 + piece.entries()) * Integer.BYTES;
        long bytesMax = head;
        for (int entry = 0; entry < piece.entries(); entry++) {
            bytesMax += ROW_HEADER_BYTES_MAX + piece.keyBytes(entry) + piece.decodedBytes(entry);
        }
        piece.require(bytesMax <= 2 * PieceHeader.COMPRESSED_BYTES_MAX);
        byte[] image = new byte[(int) bytesMax];
        Layouts.U32_IN_ARRAY.set(image, 0, piece.entries());
        PieceCursor cursor = new PieceCursor(false);
        cursor.enter(piece, null, null);
        int at = head;
        for (int entry = 0; cursor.step(); entry++) {
            Layouts.U32_IN_ARRAY.set(image, (1 + entry) * Integer.BYTES, at);
            Operation row = cursor.operation();
            at = Varint.write(image, at, cursor.sequence());
            at = row.writeHeaderAndKey(image, at, row.kind());
            row.copyValue(image, at);
            at += row.storedBytes();
        }
        return Arrays.copyOf(image, at);
    }

    @Override
    public int entries() {
        return entries;
    }

    private int row(int entry) {
        return start + (int) Layouts.U32_IN_ARRAY.get(array, start + (1 + entry) * Integer.BYTES);
    }

    /** Positions a view at an entry, and returns it. */
    Operation read(int entry, Operation view) {
        if (mapped != null) {
            return view.at(mapped, Varint.bytesAt(mapped, 0));
        }
        int row = row(entry);
        return view.at(array, row + Varint.bytesAt(array, row));
    }

    long sequence(int entry) {
        return mapped != null ? Varint.readLong(mapped, 0) : Varint.readLong(array, row(entry));
    }

    /** Reads the start of each row, so that the cache misses of a search overlap. */
    void prefetch() {
        int sum = 0;
        int step = 1 + entries / PREFETCHED_ROWS;
        for (int entry = 0; entry < entries && mapped == null; entry += step) {
            sum += array[row(entry)];
        }
        ReadSink.take(sum);
    }

    /** Returns the number of entries before a key. */
    int countBefore(int bucket, byte[] key) {
        Operation probe = new Operation();
        int low = 0;
        int high = entries;
        while (low < high) {
            // Try the last entry first, because a scan mostly stops beyond it.
            int middle = low == 0 && high == entries ? high - 1 : (low + high) >>> 1;
            int order = Integer.compare(read(middle, probe).bucket(), bucket);
            if ((order != 0 ? order : probe.compareKeyTo(key)) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public BucketKey key(int entry) {
        return BucketKey.of(read(entry, new Operation()));
    }

    @Override
    public long find(int bucket, byte[] key, long sequenceMax, Operation view) {
        int first = countBefore(bucket, key);
        int entry = first;
        for (; entry < entries && read(entry, view).isOn(bucket, key); entry++) {
            if (sequence(entry) <= sequenceMax) {
                return sequence(entry);
            }
        }
        return entry == first ? OTHER_KEYS : entry == entries ? CONTINUED : TOO_NEW;
    }

    /** Does nothing: rows are checked when they are decoded. */
    @Override
    public void check() {}
}
