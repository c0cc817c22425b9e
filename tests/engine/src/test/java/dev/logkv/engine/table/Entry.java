package dev.logkv.engine.table;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * An on-heap copy of a table entry, for the table tests.
 *
 * @param expiryMillis for {@link OperationKind#PUT_EXPIRING}, else {@link Operation#NEVER}
 */
@SuppressWarnings("ArrayRecordComponent") // equals compares the array's contents
record Entry(BucketKey place, long sequence, byte kind, byte[] value, long expiryMillis)
        implements Comparable<Entry> {

    private static final int HEADER_BYTES_MAX = 64;

    static Entry put(int bucket, byte[] key, long sequence, byte[] value) {
        return new Entry(
                new BucketKey(bucket, key), sequence, OperationKind.PUT, value, Operation.NEVER);
    }

    static Entry expiring(int bucket, byte[] key, long sequence, byte[] value, long expiryMillis) {
        return new Entry(
                new BucketKey(bucket, key),
                sequence,
                OperationKind.PUT_EXPIRING,
                value,
                expiryMillis);
    }

    static Entry delete(int bucket, byte[] key, long sequence) {
        return new Entry(
                new BucketKey(bucket, key),
                sequence,
                OperationKind.DELETE,
                new byte[0],
                Operation.NEVER);
    }

    /** Copies the operation that a cursor or a lookup returned. */
    static Entry of(Operation operation, long sequence) {
        byte[] key = operation.copyOfKey();
        byte[] value = operation.isSeparated() ? new byte[0] : operation.copyOfValue();
        return new Entry(
                new BucketKey(operation.bucket(), key),
                sequence,
                operation.kind(),
                value,
                operation.expiryMillis());
    }

    /** Encodes the operation into native memory, in the log's format. */
    Operation operation(Arena arena) {
        byte[] encoded = new byte[HEADER_BYTES_MAX + place.key().length];
        int end =
                Operation.writeHeaderAndKey(
                        encoded, 0, kind, place.bucket(), place.key(), value.length, expiryMillis);
        MemorySegment bytes = arena.allocate((long) end + value.length);
        MemorySegment.copy(encoded, 0, bytes, ValueLayout.JAVA_BYTE, 0, end);
        MemorySegment.copy(value, 0, bytes, ValueLayout.JAVA_BYTE, end, value.length);
        return new Operation().at(bytes, 0);
    }

    /** Orders by key, then by descending sequence number. */
    @Override
    public int compareTo(Entry other) {
        int places = place.compareTo(other.place);
        return places != 0 ? places : Long.compare(other.sequence, sequence);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Entry that
                && place.equals(that.place)
                && sequence == that.sequence
                && kind == that.kind
                && expiryMillis == that.expiryMillis
                && Arrays.equals(value, that.value);
    }

    @Override
    public int hashCode() {
        return 31 * place.hashCode() + Long.hashCode(sequence);
    }

    @Override
    public String toString() {
        return "%s at %s, kind %s, value of %s bytes"
                .formatted(place, sequence, kind, value.length);
    }
}
