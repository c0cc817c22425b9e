package dev.logkv.engine.store.background;

import dev.logkv.Range;
import dev.logkv.Stats;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * The bucket catalog as recorded in the tables of a version. The log is ignored, because a crash
 * may undo a bucket drop that is only in the log.
 */
final class FlushedCatalog {

    /**
     * @param droppedAt sequence number of the drop, or {@link #NOT_DROPPED}
     */
    private record Listed(String name, long droppedAt) {}

    private static final long NOT_DROPPED = -1;

    private final NavigableMap<Integer, Listed> byId = new TreeMap<>();

    /**
     * @throws dev.logkv.LogKVException.Corruption if the catalog cannot be read
     */
    FlushedCatalog(Version version, LongFunction<Table> tables) {
        byId.put(CatalogLayout.DEFAULT_ID, new Listed("", NOT_DROPPED));
        BucketKey end = BucketKey.endOf(CatalogLayout.CATALOG_ID);
        Map<BucketKey, Long> replacedAt = new HashMap<>();
        for (Run run : version.runs()) {
            for (TableMeta meta : run.tables()) {
                if (meta.first().compareTo(end) < 0) {
                    Table table = tables.apply(meta.number());
                    read(table.cursor(meta.first(), end, false), replacedAt);
                }
            }
        }
        MappedReads.settle();
    }

    private void read(TableCursor cursor, Map<BucketKey, Long> replacedAt) {
        while (cursor.next()) {
            Operation operation = cursor.operation();
            BucketKey name = BucketKey.of(operation);
            long droppedAt = replacedAt.getOrDefault(name, NOT_DROPPED);
            replacedAt.put(name, cursor.sequence());
            byte[] value = operation.copyOfValue();
            CatalogLayout.decode(name.key(), value)
                    .filter(entry -> !entry.isNextId())
                    .ifPresent(entry -> byId.put(entry.id(), new Listed(entry.name(), droppedAt)));
        }
    }

    /** Splits a span by bucket, omitting the buckets that were dropped at or before a snapshot. */
    List<KeySpan> split(KeySpan span, long snapshot) {
        List<KeySpan> parts = new ArrayList<>();
        byId.subMap(span.from().bucket(), true, span.to().bucket(), true)
                .forEach((id, bucket) -> {
                    if (bucket.droppedAt() == NOT_DROPPED || bucket.droppedAt() > snapshot) {
                        parts.add(span.clippedTo(BucketKey.startOf(id), BucketKey.endOf(id)));
                    }
                });
        parts.removeIf(KeySpan::isEmpty);
        return parts;
    }

    /** Converts a result of {@link #split} to its public form. */
    Stats.CorruptRange rangeOf(KeySpan part) {
        int id = part.from().bucket();
        byte[] from = part.from().key();
        return new Stats.CorruptRange(
                Objects.requireNonNull(byId.get(id)).name(),
                Range.of(
                        from.length == 0 ? null : from.clone(),
                        part.to().bucket() == id ? part.to().key().clone() : null));
    }
}
