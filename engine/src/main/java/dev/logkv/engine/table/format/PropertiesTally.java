package dev.logkv.engine.table.format;

import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.ReferenceTally;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;

/** Accumulates the {@link TableProperties} of a table from its entries. Not thread-safe. */
public final class PropertiesTally {

    private long entries;
    private long tombstones;
    private final LongSummaryStatistics sequences = new LongSummaryStatistics();
    private final LongSummaryStatistics expiries = new LongSummaryStatistics();
    private long dataBytes;
    private long deadBytes;
    private final ReferenceTally references = new ReferenceTally();

    /** Counts an entry, which is {@code older} unless it is its key's newest in the table. */
    public void add(byte kind, Operation operation, long sequence, boolean older) {
        int valueBytes = OperationKind.hasValue(kind) ? operation.valueBytes() : 0;
        long bytes =
                (long) Varint.bytes(sequence)
                        + operation.headerBytes(kind)
                        + operation.keyBytes()
                        + Operation.storedBytes(kind, valueBytes);
        entries++;
        dataBytes += bytes;
        if (older || kind == OperationKind.DELETE) {
            deadBytes += bytes;
        }
        if (kind == OperationKind.DELETE) {
            tombstones++;
        } else if (OperationKind.expires(kind)) {
            expiries.accept(operation.expiryMillis());
        }
        sequences.accept(sequence);
    }

    public long dataBytes() {
        return dataBytes;
    }

    /** Counts an operation whose value is stored in a value segment. */
    public void addReference(long segment, long bytes) {
        references.add(segment, bytes);
    }

    /**
     * Returns the properties.
     *
     * @param first the first key, null if there is none
     * @param last the last key
     * @param deletions the range deletions; not empty if there is no key
     */
    public TableProperties finish(
            @Nullable BucketKey first,
            @Nullable BucketKey last,
            List<RangeDeletion> deletions,
            long fileBytes) {
        BucketKey lower = first;
        BucketKey upper = last;
        for (RangeDeletion deletion : deletions) {
            sequences.accept(deletion.sequence());
            lower = BucketKey.earlier(lower, deletion.from());
            upper = upper == null ? deletion.to() : BucketKey.later(upper, deletion.to());
        }
        if (lower == null || upper == null) {
            throw new IllegalStateException("a table must have an entry or a range deletion");
        }
        return new TableProperties(
                entries,
                tombstones,
                expiries.getCount(),
                expiries.getCount() == 0 ? 0 : expiries.getMin(),
                Math.max(0, expiries.getMax()),
                deletions.size(),
                lower,
                upper,
                sequences.getMin(),
                sequences.getMax(),
                fileBytes,
                dataBytes,
                deadBytes,
                references.references());
    }
}
