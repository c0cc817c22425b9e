package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * An on-heap copy of a put or delete with its sequence number, for the compaction tests.
 *
 * @param expiryMillis for {@link OperationKind#PUT_EXPIRING}, else {@link Operation#NEVER}
 */
@SuppressWarnings("ArrayRecordComponent") // only compared field by field
public record Written(BucketKey place, long sequence, byte kind, byte[] value, long expiryMillis)
        implements Comparable<Written> {

    private static final byte[] NO_VALUE = {};

    public static Written put(BucketKey place, long sequence, byte[] value) {
        return new Written(place, sequence, OperationKind.PUT, value, Operation.NEVER);
    }

    static Written expiring(BucketKey place, long sequence, byte[] value, long expiryMillis) {
        return new Written(place, sequence, OperationKind.PUT_EXPIRING, value, expiryMillis);
    }

    static Written delete(BucketKey place, long sequence) {
        return new Written(place, sequence, OperationKind.DELETE, NO_VALUE, Operation.NEVER);
    }

    /** Copies the current operation of a cursor. */
    static Written of(Operation operation, long sequence) {
        byte[] value = operation.copyOfValue();
        return new Written(
                BucketKey.of(operation),
                sequence,
                operation.kind(),
                value,
                operation.expiryMillis());
    }

    /** Encodes the operation into native memory, in the log's format. */
    Operation operation(Arena arena) {
        byte[] head = new byte[Operation.HEADER_BYTES_MAX + place.key().length];
        int end =
                Operation.writeHeaderAndKey(
                        head, 0, kind, place.bucket(), place.key(), value.length, expiryMillis);
        MemorySegment bytes = arena.allocate((long) end + value.length);
        MemorySegment.copy(head, 0, bytes, ValueLayout.JAVA_BYTE, 0, end);
        MemorySegment.copy(value, 0, bytes, ValueLayout.JAVA_BYTE, end, value.length);
        return new Operation().at(bytes, 0);
    }

    /** Returns a tombstone with the same key and sequence number. */
    Written tombstone() {
        return delete(place, sequence);
    }

    Written withSequence(long other) {
        return new Written(place, other, kind, value, expiryMillis);
    }

    boolean isLiveAt(long nowMillis) {
        return OperationKind.isPut(kind) && expiryMillis > nowMillis;
    }

    /** Orders by key, then by descending sequence number. */
    @Override
    public int compareTo(Written other) {
        int places = place.compareTo(other.place);
        return places != 0 ? places : Long.compare(other.sequence, sequence);
    }

    @Override
    public String toString() {
        return "%s at %s, kind %s, value of %s bytes, expiry %s"
                .formatted(place, sequence, kind, value.length, expiryMillis);
    }
}
