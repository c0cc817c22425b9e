package dev.logkv.engine.log.tailing;

import dev.logkv.engine.base.entry.Operation;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A comparable copy of a batch that a {@link BatchReader} returned.
 *
 * @param firstSequence sequence number of its first operation
 * @param operations the kind, key and value of each operation, as text
 */
public record ReadBatch(long firstSequence, List<String> operations) {

    static ReadBatch of(BatchReader reader) {
        List<String> operations = new ArrayList<>();
        Operation operation = new Operation();
        for (long at = reader.operationsFrom(); at < reader.operationsTo(); ) {
            operation.at(reader.bytes(), at);
            byte[] key = new byte[operation.keyBytes()];
            byte[] value = new byte[operation.valueBytes()];
            for (int i = 0; i < key.length; i++) {
                key[i] = byteAt(reader, operation.keyOffset() + i);
            }
            for (int i = 0; i < value.length; i++) {
                value[i] = byteAt(reader, operation.valueOffset() + i);
            }
            operations.add(words(operation.kind(), key, value));
            at = operation.end();
        }
        if (operations.size() != reader.operations()) {
            throw new AssertionError(operations.size() + " operations, not " + reader.operations());
        }
        return new ReadBatch(reader.firstSequence(), operations);
    }

    private static byte byteAt(BatchReader reader, long offset) {
        return reader.bytes().get(ValueLayout.JAVA_BYTE, offset);
    }

    public static String words(byte kind, byte[] key, byte[] value) {
        HexFormat hex = HexFormat.of();
        return kind + " " + hex.formatHex(key) + " " + hex.formatHex(value);
    }

    /** Returns all batches that are currently available. */
    public static List<ReadBatch> all(BatchReader reader) throws IOException {
        List<ReadBatch> batches = new ArrayList<>();
        while (reader.next()) {
            batches.add(of(reader));
        }
        return batches;
    }
}
