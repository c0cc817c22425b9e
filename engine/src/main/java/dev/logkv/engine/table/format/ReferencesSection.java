package dev.logkv.engine.table.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.entry.ValueReference;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the value references of a table: the number and total size of the operations that it
 * points to in each value segment. They follow the table's bounds in the file.
 *
 * <pre>
 * references := for each segment, ordered by id: segment u64, count u64, bytes u64
 * </pre>
 */
public final class ReferencesSection {

    /** Size of one reference. */
    public static final int ENTRY_BYTES = 24;

    private static final int COUNT = 8;
    private static final int BYTES = 16;

    private ReferencesSection() {}

    public static void write(MemorySegment bytes, long at, ValueReference reference) {
        bytes.set(Layouts.U64, at, reference.segment());
        bytes.set(Layouts.U64, at + COUNT, reference.count());
        bytes.set(Layouts.U64, at + BYTES, reference.bytes());
    }

    /**
     * Reads references from bytes whose checksum, but not structure, has been verified.
     *
     * @throws LogKVException.Corruption if they are incomplete or out of order
     */
    public static List<ValueReference> read(MemorySegment bytes, long from, long end, String name) {
        List<ValueReference> references = new ArrayList<>();
        long last = 0;
        for (long at = from; at < end; at += ENTRY_BYTES) {
            if (end - at < ENTRY_BYTES) {
                throw new LogKVException.Corruption(name, at, "a value reference is truncated");
            }
            ValueReference reference =
                    new ValueReference(
                            bytes.get(Layouts.U64, at),
                            bytes.get(Layouts.U64, at + COUNT),
                            bytes.get(Layouts.U64, at + BYTES));
            if (reference.segment() <= last || reference.count() < 1 || reference.bytes() < 0) {
                throw new LogKVException.Corruption(
                        name, at, "invalid value reference: " + reference);
            }
            references.add(reference);
            last = reference.segment();
        }
        return List.copyOf(references);
    }
}
