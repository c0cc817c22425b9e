package dev.logkv.engine.tree.compaction;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.table.CorruptTable;
import dev.logkv.engine.tree.version.TableMeta;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A value segment that does not match its checksums, and the corrupt values that were found in it.
 * Thread-safe.
 */
public final class CorruptSegment {

    private final long id;
    private final LogKVException.Corruption cause;

    /** The keys of the corrupt values, by value offset. */
    private final Map<Long, BucketKey> values = new ConcurrentHashMap<>();

    /** The numbers of the corrupt tables whose values were verified. */
    private final Set<Long> verifiedTables = ConcurrentHashMap.newKeySet();

    public CorruptSegment(long id, LogKVException.Corruption cause) {
        this.id = id;
        this.cause = cause;
    }

    /** Returns the first mismatch that was found. */
    public LogKVException.Corruption cause() {
        return cause;
    }

    /** Returns the keys of the corrupt values, in order. */
    List<BucketKey> keys() {
        return values.values().stream().distinct().sorted().toList();
    }

    /** Returns the keys whose newest operation in the given runs has a corrupt value. */
    public List<BucketKey> currentKeys(RunLookup runs) {
        return keys().stream()
                .filter(key -> runs.newest(key).filter(this::isCorrupt).isPresent())
                .toList();
    }

    /**
     * Verifies, once per table, the values in this segment that a corrupt table points to. For an
     * intact table, {@link TableRewriter} verifies the values while it rewrites the table.
     */
    public void verifyValuesOf(TableMeta meta, CorruptTable table, OpenFiles files) {
        if (Relocation.bytesIn(Set.of(id), meta) > 0 && verifiedTables.add(meta.number())) {
            EntryCursor entries = table.intactEntries(meta.first());
            while (entries.next()) {
                if (segmentOf(entries.operation()) == id) {
                    verify(entries.operation(), files.segment(id));
                }
            }
        }
    }

    /** Verifies the value of an operation, and records it if it is corrupt. */
    boolean verify(Operation operation, ValueSegment segment) {
        try {
            segment.offsetForCopy(operation);
            return true;
        } catch (LogKVException.Corruption ignored) {
            values.put(offsetOf(operation), BucketKey.of(operation));
            return false;
        }
    }

    /** Returns whether an operation points to one of the corrupt values. */
    boolean isCorrupt(Operation operation) {
        return segmentOf(operation) == id && values.containsKey(offsetOf(operation));
    }

    /**
     * Returns the id of the segment that an operation points into, or {@link
     * ValueOutput#NO_SEGMENT}.
     */
    static long segmentOf(Operation operation) {
        return operation.isSeparated()
                ? ValuePointer.segment(operation.valueMemory(), operation.valueOffset())
                : ValueOutput.NO_SEGMENT;
    }

    private static long offsetOf(Operation operation) {
        return ValuePointer.offset(operation.valueMemory(), operation.valueOffset());
    }
}
