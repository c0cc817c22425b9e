package dev.logkv.engine.base.entry;

import dev.logkv.engine.base.encoding.PrintableBytes;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.Locale;

/** Formats operations and keys for dumps and reports. */
public final class OperationText {

    private OperationText() {}

    /** Returns a human-readable description of an operation. */
    public static String of(Operation operation) {
        MemorySegment bytes = operation.valueMemory();
        String key =
                PrintableBytes.of(operation.bytes(), operation.keyOffset(), operation.keyBytes());
        String value =
                operation.isSeparated()
                        ? pointer(bytes, operation.valueOffset())
                        : PrintableBytes.of(bytes, operation.valueOffset(), operation.valueBytes());
        return switch (operation.kind()) {
            case OperationKind.PUT,
                    OperationKind.PUT_EXPIRING,
                    OperationKind.PUT_SEPARATED,
                    OperationKind.PUT_SEPARATED_EXPIRING ->
                    String.format(
                            Locale.ROOT,
                            "put bucket %d, key %s, value of %,d bytes %s%s",
                            operation.bucket(),
                            key,
                            operation.valueBytes(),
                            value,
                            OperationKind.expires(operation.kind())
                                    ? ", expires " + Instant.ofEpochMilli(operation.expiryMillis())
                                    : "");
            case OperationKind.DELETE ->
                    "delete bucket %s, key %s".formatted(operation.bucket(), key);
            case OperationKind.DELETE_RANGE ->
                    "delete range bucket %s, from key %s to %s"
                            .formatted(
                                    operation.bucket(),
                                    key,
                                    operation.valueBytes() == 0 ? "the end of the bucket" : value);
            default -> throw new IllegalStateException("kind " + operation.kind());
        };
    }

    /** Returns a human-readable description of a bucket and key. */
    public static String of(BucketKey place) {
        return "bucket %s, key %s".formatted(place.bucket(), PrintableBytes.of(place.key()));
    }

    private static String pointer(MemorySegment bytes, long at) {
        long segment = ValuePointer.segment(bytes, at);
        return String.format(
                Locale.ROOT,
                "at offset %,d of %s segment %d",
                ValuePointer.offset(bytes, at),
                SegmentId.isOfLog(segment) ? "log" : "value",
                SegmentId.number(segment));
    }
}
