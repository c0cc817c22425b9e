package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.ReferenceTally;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.table.format.TableProperties;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A version's metadata for one table, like RocksDB's {@code FileMetaData}. A compaction proceeds in
 * key order in steps, each of which is durable by itself. The entries that a step has consumed are
 * <i>cut</i> from the front of the input table: they remain in the file, but are no longer read.
 *
 * @param number the table's number, which is also in its file name
 * @param properties the properties stored in the table file
 * @param cutFrom the key before which nothing may be read, or null if the table is not cut
 * @param cutEntries the number of entries before {@code cutFrom}
 * @param cutReferences the value references of those entries
 */
public record TableMeta(
        long number,
        TableProperties properties,
        @Nullable BucketKey cutFrom,
        long cutEntries,
        List<ValueReference> cutReferences) {

    public TableMeta {
        cutReferences = List.copyOf(cutReferences);
    }

    public static TableMeta whole(long number, TableProperties properties) {
        return new TableMeta(number, properties, null, 0, List.of());
    }

    /** Returns a copy of this metadata in which the entries before {@code from} are cut off. */
    public TableMeta cut(BucketKey from, long entries, List<ValueReference> references) {
        return new TableMeta(number, properties, from, entries, references);
    }

    /** Returns the lower bound of the keys that may be read. */
    public BucketKey first() {
        return cutFrom != null && cutFrom.compareTo(properties.first()) > 0
                ? cutFrom
                : properties.first();
    }

    /** Returns the upper bound: the last key, or the end of the last range tombstone. */
    public BucketKey last() {
        return properties.last();
    }

    /** Returns the number of entries that are not cut off. */
    public long entries() {
        return properties.entries() - cutEntries;
    }

    /** Returns the exact value references of the remaining entries. */
    public List<ValueReference> references() {
        if (cutReferences.isEmpty()) {
            return properties.references();
        }
        ReferenceTally tally = new ReferenceTally();
        tally.add(properties.references());
        tally.subtract(cutReferences);
        return tally.references();
    }

    /** Returns the estimated bytes of the file that are not cut off. */
    public long liveBytes() {
        return livePart(properties.fileBytes());
    }

    /**
     * Returns the larger of {@link #liveBytes} and the uncompressed size of the same entries, on
     * which the time to rewrite them depends.
     */
    public long rewriteBytes() {
        return livePart(Math.max(properties.fileBytes(), properties.dataBytes()));
    }

    private long livePart(long bytes) {
        return properties.entries() == 0
                ? bytes
                : (long) (bytes * ((double) entries() / properties.entries()));
    }
}
