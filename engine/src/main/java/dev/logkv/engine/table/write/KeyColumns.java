package dev.logkv.engine.table.write;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.table.piece.Column;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Collects the keys of consecutive entries, and encodes them as a stored piece has them. */
final class KeyColumns {
    private static final int ENTRIES_FIRST = 64;

    private final long[][] columns = new long[Column.COUNT][ENTRIES_FIRST];

    /** The whole keys. Entry i starts at {@code starts[i]}. */
    private byte[] keys = new byte[16 * ENTRIES_FIRST];

    private int[] starts = new int[ENTRIES_FIRST + 1];
    private int entries;

    // The last expiry time, if any. Other entries get it too, so as not to widen the column.
    private long expiry;
    private boolean hasExpiry;

    void clear() {
        entries = 0;
        hasExpiry = false;
    }

    int entries() {
        return entries;
    }

    /** Returns the total length of the keys before an entry. */
    int keyBytesBefore(int entry) {
        return starts[entry];
    }

    long get(int column, int entry) {
        return columns[column][entry];
    }

    /** Sets a number of the entry that was added last. */
    void set(int column, long number) {
        columns[column][entries - 1] = number;
    }

    /**
     * Adds an operation, as one of some kind.
     *
     * @param sharedBytes see {@link Column#SHARED_BYTES}. It is ignored at the start of a piece
     */
    void add(byte kind, Operation operation, long sequence, int sharedBytes) {
        int at = begin(operation.bucket(), operation.keyBytes(), sharedBytes);
        operation.copyKey(keys, at);
        int valueBytes = OperationKind.hasValue(kind) ? operation.valueBytes() : 0;
        set(Column.KIND, kind);
        set(Column.SEQUENCE, sequence);
        if (OperationKind.expires(kind)) {
            if (!hasExpiry) {
                Arrays.fill(columns[Column.EXPIRY], 0, entries, operation.expiryMillis());
            }
            expiry = operation.expiryMillis();
            hasExpiry = true;
        }
        set(Column.EXPIRY, hasExpiry ? expiry : 0);
        set(Column.VALUE_BYTES, valueBytes);
        set(Column.SAVED_BYTES, valueBytes - Operation.storedBytes(kind, valueBytes));
    }

    /** Adds an entry of the index, whose numbers the caller sets. */
    void add(BucketKey separator) {
        byte[] key = separator.key();
        int shared = 0;
        if (entries > 0 && get(Column.BUCKET, entries - 1) == separator.bucket()) {
            shared =
                    Arrays.mismatch(keys, starts[entries - 1], starts[entries], key, 0, key.length);
        }
        int at = begin(separator.bucket(), key.length, shared < 0 ? key.length : shared);
        System.arraycopy(key, 0, keys, at, key.length);
    }

    private int begin(int bucket, int keyBytes, int sharedBytes) {
        if (entries + 1 == starts.length) {
            starts = Arrays.copyOf(starts, 2 * entries + 1);
            Arrays.setAll(columns, column -> Arrays.copyOf(columns[column], 2 * entries));
        }
        int at = starts[entries++];
        starts[entries] = at + keyBytes;
        if (at + keyBytes > keys.length) {
            keys = Arrays.copyOf(keys, 2 * (at + keyBytes));
        }
        set(Column.BUCKET, bucket);
        set(Column.SHARED_BYTES, sharedBytes);
        set(Column.KEY_BYTES, keyBytes);
        return at;
    }

    /** Returns the bucket of an entry, with the first bytes of its key. */
    BucketKey prefix(int entry, long bytesMax) {
        int to = (int) Math.min(starts[entry] + bytesMax, starts[entry + 1]);
        return new BucketKey(
                (int) get(Column.BUCKET, entry), Arrays.copyOfRange(keys, starts[entry], to));
    }

    /** Returns the length of an entry's key without the prefix that it shares. */
    int suffixBytes(int entry) {
        return starts[entry + 1] - starts[entry] - (int) get(Column.SHARED_BYTES, entry);
    }

    /** Returns the first bytes of that suffix. */
    byte[] suffix(int entry, int bytesMax) {
        int from = starts[entry + 1] - suffixBytes(entry);
        return Arrays.copyOfRange(keys, from, from + Math.min(suffixBytes(entry), bytesMax));
    }

    /** Returns how much room {@link #encode} needs for any of the entries. */
    int encodedBytesMax() {
        return Varint.BYTES_MAX + (entries + 2) * Column.COUNT * Long.BYTES + starts[entries];
    }

    /**
     * Encodes a range of entries at the start of an array, and returns the length.
     *
     * @param savedBytes replaces the column {@link Column#SAVED_BYTES}, unless it is null
     */
    int encode(int from, int to, long @Nullable [] savedBytes, byte[] target) {
        int widths = Varint.write(target, 0, to - from);
        int at = widths + Column.COUNT;
        for (int column = 0; column < Column.COUNT; column++) {
            long[] numbers =
                    column == Column.SAVED_BYTES && savedBytes != null
                            ? savedBytes
                            : columns[column];
            long first = column == Column.SHARED_BYTES ? 0 : numbers[from];
            at = encode(first, numbers, from, to, target, widths + column, at);
        }
        for (int entry = from; entry < to; entry++) {
            int length = entry == from ? starts[entry + 1] - starts[entry] : suffixBytes(entry);
            System.arraycopy(keys, starts[entry + 1] - length, target, at, length);
            at += length;
        }
        return at;
    }

    /** Encodes a column whose first number is given apart, and returns the index after it. */
    private static int encode(
            long first, long[] numbers, int from, int to, byte[] target, int widthsAt, int start) {
        long least = first;
        long greatest = first;
        for (int entry = from + 1; entry < to; entry++) {
            least = Math.min(least, numbers[entry]);
            greatest = Math.max(greatest, numbers[entry]);
        }
        int width = bytesOf(greatest - least);
        // Without a base, the differences may be just as wide.
        long base = least >= 0 && bytesOf(greatest) == width ? 0 : least;
        target[widthsAt] = (byte) (bytesOf(base) << 4 | width);
        Layouts.U64_IN_ARRAY.set(target, start, base);
        int at = start + bytesOf(base);
        if (width > 0) {
            for (int entry = from; entry < to; entry++) {
                Layouts.U64_IN_ARRAY.set(
                        target, at, (entry == from ? first : numbers[entry]) - base);
                at += width;
            }
        }
        return at;
    }

    private static int bytesOf(long number) {
        return Long.BYTES - (Long.numberOfLeadingZeros(number) >>> 3);
    }
}
