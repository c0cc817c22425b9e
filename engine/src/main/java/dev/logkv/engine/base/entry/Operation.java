package dev.logkv.engine.base.entry;

import dev.logkv.LogKV;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.ScratchArrays;
import dev.logkv.engine.base.encoding.Segments;
import dev.logkv.engine.base.encoding.Varint;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A flyweight over one encoded operation (put, delete or range deletion) in a log segment or table.
 * {@link #at} positions it, and the accessors return the decoded fields. One instance is reused for
 * many operations. Not thread-safe.
 *
 * <pre>
 * operation  := kind u8, bucket varint, keyBytes varint,
 *               [valueBytes varint]      unless kind is DELETE
 *               [expiryMillis u64]       if kind is PUT_EXPIRING or PUT_SEPARATED_EXPIRING
 *               key, [value]             or a ValuePointer, if kind is one of PUT_SEPARATED
 * </pre>
 *
 * The key and the value of a DELETE_RANGE are the bounds of the range. DELETE_RANGE operations
 * occur only in the log, and value pointers only in tables.
 *
 * <p>A table stores keys apart from values. Its operations have only their key in {@link #bytes},
 * and get their value from a {@link ValueSource} when it is asked for.
 *
 * <p>Most operations that a read uses are verified copies in arrays. The methods that copy and
 * compare keys and values read an array directly, which is faster than through {@link #bytes}.
 */
public final class Operation {

    /** The maximum size of the header, which precedes the key. */
    public static final int HEADER_BYTES_MAX = 1 + 3 * Varint.BYTES_MAX + Long.BYTES;

    /** The value of {@link #expiryMillis()} for an operation that does not expire. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The minimum size of an operation: kind, bucket, and the length of an empty key. */
    public static final int BYTES_MIN = 3;

    private static final int DETACHED_BYTES_MAX = 8 << 10;

    /** The array that contains this operation, or null if only {@link #bytes} is known. */
    private byte @Nullable [] array;

    /**
     * The segment that contains this operation. If the operation is in {@link #array}, this is null
     * until {@link #bytes()} wraps that array.
     */
    private @Nullable MemorySegment bytes = MemorySegment.NULL;

    private byte kind;
    private int bucket;
    private int keyBytes;
    private int valueBytes;
    private long expiryMillis;
    private long keyOffset;

    /** Has the value as its {@link #entry}. Null if the value follows the key. */
    private @Nullable ValueSource source;

    private int entry;

    /** The value that {@link #valueMemory} has got from {@link #source}, or null. */
    private @Nullable MemorySegment value;

    /** Whether a lookup may leave its result in a scratch array, until {@link #release}. */
    private boolean borrows;

    private byte @Nullable [] borrowed;

    /**
     * Returns an instance for a caller that copies what it needs of a lookup's result, and then
     * calls {@link #release}. The lookup need not make a copy of its own.
     */
    public static Operation borrowing() {
        var operation = new Operation();
        operation.borrows = true;
        return operation;
    }

    /**
     * Returns one of the {@link ScratchArrays} for a lookup, which this instance keeps until {@link
     * #release}. Returns null unless it is {@linkplain #borrowing borrowing}.
     */
    public byte @Nullable [] borrow() {
        if (borrows && borrowed == null) {
            borrowed = ScratchArrays.take();
        }
        return borrowed;
    }

    /**
     * Returns the array from {@link #borrow}, if any, to the {@link ScratchArrays}. Another lookup
     * may then overwrite it, so this operation's key and value must not be read afterwards.
     */
    public void release() {
        if (borrowed != null) {
            ScratchArrays.give(borrowed);
            borrowed = null;
        }
    }

    /** Decodes the operation at an offset. The bytes must have been validated. */
    public Operation at(MemorySegment bytes, long offset) {
        setBytes(bytes);
        return decode(commonHeader(bytes, offset), offset);
    }

    /** Like {@link #at(MemorySegment, long)}, for an operation in an array. */
    public Operation at(byte[] source, int index) {
        setArray(source);
        long header = Bytes.word(source, index);
        return decode(isCommon(header) ? header : 0, index);
    }

    /** Sets the fields that consecutive entries of a table mostly share. See {@link #atEntry}. */
    public void describe(ValueSource values, byte kind, int bucket, long expiryMillis) {
        setSource(values);
        this.kind = kind;
        this.bucket = bucket;
        this.expiryMillis = expiryMillis;
    }

    /** Moves to an entry of the source that {@link #describe} has set. */
    public void atEntry(int entry, byte[] keys, int keyOffset, int keyBytes, int valueBytes) {
        setArray(keys);
        this.entry = entry;
        this.keyOffset = keyOffset;
        this.keyBytes = keyBytes;
        this.valueBytes = valueBytes;
        value = null;
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private void setSource(@Nullable ValueSource values) {
        if (source != values) {
            source = values;
        }
        value = null;
    }

    private Operation decode(long commonHeader, long offset) {
        setSource(null);
        if (commonHeader == 0) {
            readHeader(offset);
        } else {
            kind = OperationKind.PUT;
            bucket = bucketOf(commonHeader);
            keyBytes = keyBytesOf(commonHeader);
            expiryMillis = NEVER;
            valueBytes = valueBytesOf(commonHeader);
            keyOffset = offset + headerBytesOf(commonHeader);
        }
        return this;
    }

    /**
     * Returns the first eight bytes of an operation if it has the most common form, otherwise 0.
     * That form is a put without expiry, in one of the first 128 buckets, with a one-byte key
     * length and a one- or two-byte value length. It takes one memory access instead of five, each
     * of which checks the segment's bounds and liveness.
     */
    private static long commonHeader(MemorySegment bytes, long offset) {
        long header = offset > bytes.byteSize() - Long.BYTES ? 0 : Segments.u64(bytes, offset);
        return isCommon(header) ? header : 0;
    }

    private static boolean isCommon(long header) {
        return (byte) header == OperationKind.PUT
                && (header & 0x80_80_00L) == 0
                && (!hasLongValue(header) || (header & 0x80_00_00_00_00L) == 0);
    }

    private static boolean isShortest(long header) {
        return hasLongValue(header) == valueBytesOf(header) >= 0x80;
    }

    private static boolean hasLongValue(long header) {
        return (header & 0x80_00_00_00L) != 0;
    }

    private static int bucketOf(long header) {
        return (int) (header >>> 8) & 0x7f;
    }

    private static int keyBytesOf(long header) {
        return (int) (header >>> 16) & 0x7f;
    }

    private static int valueBytesOf(long header) {
        int low = (int) (header >>> 24) & 0x7f;
        return hasLongValue(header) ? low | ((int) (header >>> 32) & 0x7f) << 7 : low;
    }

    private static int headerBytesOf(long header) {
        return hasLongValue(header) ? 5 : 4;
    }

    /**
     * Sets {@link #bytes} only if it differs. A cursor's memory rarely changes, and storing a
     * reference costs a GC write barrier.
     */
    @SuppressWarnings({"MemorySegmentReferenceEquality", "ReferenceEquality"}) // identity is meant
    private void setBytes(MemorySegment memory) {
        if (bytes != memory) {
            bytes = memory;
            array = null;
        }
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private void setArray(byte[] source) {
        if (array != source) {
            array = source;
            bytes = null;
        }
    }

    private void readHeader(long offset) {
        MemorySegment bytes = bytes();
        kind = Segments.u8(bytes, offset);
        long at = offset + 1;
        bucket = Varint.read(bytes, at);
        at += Varint.bytes(bucket);
        keyBytes = Varint.read(bytes, at);
        at += Varint.bytes(keyBytes);
        valueBytes = 0;
        expiryMillis = NEVER;
        if (OperationKind.hasValue(kind)) {
            valueBytes = Varint.read(bytes, at);
            at += Varint.bytes(valueBytes);
            if (OperationKind.expires(kind)) {
                expiryMillis = Segments.u64(bytes, at);
                at += Long.BYTES;
            }
        }
        keyOffset = at;
    }

    /** Positions this instance at the same operation as {@code other}. */
    public void copyFrom(Operation other) {
        if (other.array != null) {
            setArray(other.array);
        } else {
            setBytes(other.bytes());
        }
        setSource(other.source);
        entry = other.entry;
        kind = other.kind;
        bucket = other.bucket;
        keyBytes = other.keyBytes;
        valueBytes = other.valueBytes;
        expiryMillis = other.expiryMillis;
        keyOffset = other.keyOffset;
    }

    /** Returns a copy of this operation, with its value, that refers to no other memory. */
    public Operation copy() {
        int valueStart = headerBytes(kind) + keyBytes;
        byte[] copy = new byte[valueStart + storedBytes()];
        writeHeaderAndKey(copy, 0, kind);
        copyValue(copy, valueStart);
        return new Operation().at(copy, 0);
    }

    /**
     * Returns an operation like this one that stays valid when this one is used for another lookup.
     * A short value in a borrowed array is decoded now; for a long one, the result keeps that
     * array.
     */
    public Operation detached() {
        if (source != null && storedBytes() <= DETACHED_BYTES_MAX) {
            return copy();
        }
        if (source != null) {
            borrowed = null;
        }
        Operation same = new Operation();
        same.copyFrom(this);
        return same;
    }

    /** Returns the memory that contains the key, which is read-only for an array. */
    public MemorySegment bytes() {
        MemorySegment known = bytes;
        if (known == null) {
            known = MemorySegment.ofArray(Objects.requireNonNull(array)).asReadOnly();
            bytes = known;
        }
        return known;
    }

    public byte[] copyOfKey() {
        return copy(keyOffset, keyBytes);
    }

    /** Returns a copy of the value. Do not call it if the operation {@link #isSeparated}. */
    public byte[] copyOfValue() {
        return source != null
                ? source.copyOfValue(entry, storedBytes())
                : copy(valueOffset(), valueBytes);
    }

    public void copyKey(byte[] target, int at) {
        copy(keyOffset, target, at, keyBytes);
    }

    /** Copies the value or its pointer, and may overwrite what follows it in the target. */
    public void copyValue(byte[] target, int at) {
        if (source == null) {
            copy(valueOffset(), target, at, storedBytes());
        } else if (value == null) {
            source.copyValue(entry, storedBytes(), target, at);
        } else {
            Bytes.copy(value, 0, target, at, storedBytes());
        }
    }

    private void copy(long offset, byte[] target, int at, int count) {
        if (array == null) {
            Bytes.copy(bytes(), offset, target, at, count);
        } else {
            System.arraycopy(array, (int) offset, target, at, count);
        }
    }

    private byte[] copy(long offset, int count) {
        if (array == null) {
            return Bytes.copy(bytes(), offset, count);
        }
        int from = Objects.checkFromIndexSize((int) offset, count, array.length);
        return Arrays.copyOfRange(array, from, from + count);
    }

    /** Returns the {@linkplain Keys#prefix(byte[]) prefix} of the key. */
    public long keyPrefix() {
        return array != null
                ? Keys.prefix(array, (int) keyOffset, keyBytes)
                : Keys.prefix(bytes(), keyOffset, keyBytes);
    }

    /**
     * Compares this operation's key with {@code key}, as unsigned bytes. The result is negative if
     * this operation's key sorts first. The caller must compare the buckets.
     */
    public int compareKeyTo(byte[] key) {
        return array != null
                ? Keys.compare(array, (int) keyOffset, keyBytes, key, 0, key.length)
                : Keys.compare(bytes(), keyOffset, keyBytes, key);
    }

    /** Like {@link #compareKeyTo(byte[])}, with the key of another operation. */
    public int compareKeyTo(Operation other) {
        return (array != null && other.array != null)
                ? Keys.compare(
                        array,
                        (int) keyOffset,
                        keyBytes,
                        other.array,
                        (int) other.keyOffset,
                        other.keyBytes)
                : Keys.compare(
                        bytes(),
                        keyOffset,
                        keyBytes,
                        other.bytes(),
                        other.keyOffset,
                        other.keyBytes);
    }

    /** Returns one of {@link OperationKind}. */
    public byte kind() {
        return kind;
    }

    public int bucket() {
        return bucket;
    }

    /** Returns the offset of the key in {@link #bytes}. */
    public long keyOffset() {
        return keyOffset;
    }

    public int keyBytes() {
        return keyBytes;
    }

    /**
     * Returns whether the value is in the value log, with a {@link ValuePointer} stored instead.
     */
    public boolean isSeparated() {
        return OperationKind.isSeparated(kind);
    }

    /** Returns whether reading the value changes the state of its {@link ValueSource}. */
    public boolean isValueDeferred() {
        return source != null;
    }

    /** Reads the value from the disk if a table has left it there, without decoding it. */
    public void loadValue() {
        if (source != null) {
            source.load();
        }
    }

    /** Returns read-only memory that contains the value or its pointer. */
    public MemorySegment valueMemory() {
        if (source == null) {
            return bytes();
        }
        if (value == null) {
            value = source.value(entry, storedBytes());
        }
        return value;
    }

    /** Returns the offset of the value, or of its pointer, in {@link #valueMemory}. */
    public long valueOffset() {
        return source == null ? keyOffset + keyBytes : 0;
    }

    /** Returns the length of the value, or of its pointer. */
    public int storedBytes() {
        return storedBytes(kind, valueBytes);
    }

    /** Returns the {@linkplain Segments#word word} of the key that starts at an index. */
    long keyWord(int at) {
        return array != null
                ? Bytes.word(array, (int) keyOffset + at, keyBytes - at)
                : Segments.word(bytes(), keyOffset + at, keyBytes - at);
    }

    /** Returns the length of the value, whether inline or separated; 0 if there is none. */
    public int valueBytes() {
        return valueBytes;
    }

    /** Returns when the value expires, in milliseconds since the epoch, or {@link #NEVER}. */
    public long expiryMillis() {
        return expiryMillis;
    }

    /** Returns the offset just past an operation that is not from a table, in {@link #bytes}. */
    public long end() {
        assert source == null;
        return keyOffset + keyBytes + storedBytes();
    }

    /** Returns the size that this operation has with its value inline. */
    public long inlineBytes() {
        byte whole = isSeparated() ? OperationKind.whole(kind) : kind;
        return (long) headerBytes(whole) + keyBytes + valueBytes;
    }

    /** Returns the size of the header if this operation is encoded with the given kind. */
    public int headerBytes(byte kind) {
        int count = 1 + Varint.bytes(bucket) + Varint.bytes(keyBytes);
        if (OperationKind.hasValue(kind)) {
            count += Varint.bytes(valueBytes) + (OperationKind.expires(kind) ? Long.BYTES : 0);
        }
        return count;
    }

    /** Writes the header, with the given kind, and the key. Returns the index after them. */
    public int writeHeaderAndKey(byte[] target, int index, byte kind) {
        int at = writeHeader(target, index, kind, bucket, keyBytes, valueBytes, expiryMillis);
        copyKey(target, at);
        return at + keyBytes;
    }

    /** Returns whether this is a put that has not expired at the given time. */
    public boolean isLiveAt(long nowMillis) {
        return OperationKind.isPut(kind) && expiryMillis > nowMillis;
    }

    /** Returns whether this has the same bucket and key as another operation. */
    public boolean isOnKeyOf(Operation other) {
        if (keyBytes != other.keyBytes || bucket != other.bucket) {
            return false;
        }
        return (array != null && other.array != null)
                ? Keys.equal(array, (int) keyOffset, other.array, (int) other.keyOffset, keyBytes)
                : Keys.equal(bytes(), keyOffset, other.bytes(), other.keyOffset, keyBytes);
    }

    /** Returns whether this has the given bucket and key. */
    public boolean isOn(int otherBucket, byte[] key) {
        return keyBytes == key.length && bucket == otherBucket && compareKeyTo(key) == 0;
    }

    /**
     * Returns whether the operation at an offset has the given bucket and key. Static, so that
     * point reads need not allocate an instance.
     */
    public static boolean isOn(MemorySegment bytes, long offset, int bucket, byte[] key) {
        long header = commonHeader(bytes, offset);
        if (header != 0) {
            return keyBytesOf(header) == key.length
                    && bucketOf(header) == bucket
                    && Keys.equal(bytes, offset + headerBytesOf(header), key);
        }
        long at = offset + 1;
        if (Varint.read(bytes, at) != bucket) {
            return false;
        }
        at += Varint.bytes(bucket);
        if (Varint.read(bytes, at) != key.length) {
            return false;
        }
        at += Varint.bytes(key.length);
        byte kind = Segments.u8(bytes, offset);
        if (OperationKind.hasValue(kind)) {
            at += Varint.bytes(Varint.read(bytes, at));
            if (OperationKind.expires(kind)) {
                at += Long.BYTES;
            }
        }
        return Keys.equal(bytes, at, key);
    }

    /**
     * Writes the header and the key of an operation.
     *
     * @param expiryMillis for {@link OperationKind#PUT_EXPIRING} only
     * @return the index after the key
     */
    public static int writeHeaderAndKey(
            byte[] target,
            int index,
            byte kind,
            int bucket,
            byte[] key,
            int valueBytes,
            long expiryMillis) {
        int at = writeHeader(target, index, kind, bucket, key.length, valueBytes, expiryMillis);
        System.arraycopy(key, 0, target, at, key.length);
        return at + key.length;
    }

    private static int writeHeader(
            byte[] target,
            int index,
            byte kind,
            int bucket,
            int keyBytes,
            int valueBytes,
            long expiryMillis) {
        target[index] = kind;
        if (kind == OperationKind.PUT && (bucket | keyBytes | valueBytes) < 0x80) {
            target[index + 1] = (byte) bucket; // each varint takes one byte; see commonHeader
            target[index + 2] = (byte) keyBytes;
            target[index + 3] = (byte) valueBytes;
            return index + 4;
        }
        int at = Varint.write(target, index + 1, bucket);
        at = Varint.write(target, at, keyBytes);
        if (OperationKind.hasValue(kind)) {
            at = Varint.write(target, at, valueBytes);
            if (OperationKind.expires(kind)) {
                for (int i = 0; i < Long.BYTES; i++) {
                    target[at++] = (byte) (expiryMillis >>> (8 * i));
                }
            }
        }
        return at;
    }

    /**
     * Validates that possibly corrupt bytes are a sequence of complete log operations.
     *
     * @return the number of operations, or -1 if the bytes are malformed
     */
    public static int countChecked(MemorySegment bytes, long from, long to) {
        int count = 0;
        long at = from;
        while (at < to) {
            boolean known = OperationKind.isLogged(Segments.u8(bytes, at));
            at = known ? endChecked(bytes, at, to) : -1;
            if (at < 0) {
                return -1;
            }
            count++;
        }
        return count;
    }

    /**
     * Returns whether one valid log operation fills the range from {@code from} to {@code to}. The
     * bytes may be corrupt. Unlike {@link #countChecked}, this decodes no further operation.
     */
    public static boolean isAlone(MemorySegment bytes, long from, long to) {
        return OperationKind.isLogged(Segments.u8(bytes, from))
                && endChecked(bytes, from, to) == to;
    }

    /**
     * Validates that possibly corrupt bytes start with a complete table operation.
     *
     * @param from the start offset, less than {@code to}
     * @return the end offset, at most {@code to}, or -1 if the bytes are malformed
     */
    public static long tabledEndChecked(MemorySegment bytes, long from, long to) {
        long header = commonHeader(bytes, from);
        if (header != 0 && isShortest(header)) {
            long end = from + headerBytesOf(header) + keyBytesOf(header) + valueBytesOf(header);
            return end <= to ? end : -1;
        }
        boolean known = OperationKind.isTabled(Segments.u8(bytes, from));
        return known ? endChecked(bytes, from, to) : -1;
    }

    /** Validates an operation whose kind is valid, and returns its end offset or -1. */
    private static long endChecked(MemorySegment bytes, long from, long to) {
        byte kind = Segments.u8(bytes, from);
        int bucket = Varint.readChecked(bytes, from + 1, to);
        if (bucket < 0 || bucket == Integer.MAX_VALUE) { // BucketKey.endOf would overflow
            return -1;
        }
        long at = from + 1 + Varint.bytes(bucket);
        int keyBytes = Varint.readChecked(bytes, at, to);
        if (keyBytes < 0 || keyBytes > LogKV.KEY_BYTES_MAX) {
            return -1;
        }
        at += Varint.bytes(keyBytes) + (long) keyBytes;
        if (OperationKind.hasValue(kind)) {
            int valueBytes = Varint.readChecked(bytes, at - keyBytes, to);
            if (valueBytes < 0 || valueBytes > LogKV.VALUE_BYTES_MAX) {
                return -1;
            }
            at += Varint.bytes(valueBytes) + (long) storedBytes(kind, valueBytes);
            if (OperationKind.expires(kind)) {
                at += Long.BYTES;
            } else if (kind == OperationKind.DELETE_RANGE
                    && at <= to
                    && !isRange(bytes, at - valueBytes - keyBytes, keyBytes, valueBytes)) {
                return -1;
            }
        }
        return at <= to ? at : -1;
    }

    /** Returns the size of a value, or for some kinds of its pointer. */
    public static int storedBytes(byte kind, int valueBytes) {
        return kind < OperationKind.PUT_SEPARATED ? valueBytes : ValuePointer.BYTES;
    }

    /** Returns whether the upper bound, which follows the lower one, is greater or empty. */
    private static boolean isRange(
            MemorySegment bytes, long offset, int lowerBytes, int upperBytes) {
        if (upperBytes == 0) {
            return true;
        }
        long upper = offset + lowerBytes;
        return upperBytes <= LogKV.KEY_BYTES_MAX
                && Keys.compare(bytes, offset, lowerBytes, bytes, upper, upperBytes) < 0;
    }
}
