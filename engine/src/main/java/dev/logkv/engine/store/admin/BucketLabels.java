package dev.logkv.engine.store.admin;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.PrintableBytes;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Resolves bucket ids to names for verify and repair reports, using the readable parts of the
 * catalog. Ids are never reused, so operations may be added in any order.
 */
final class BucketLabels {

    /** An entry of the catalog, with the sequence number of its operation. */
    private record Named(String name, long sequence) {}

    private final NavigableMap<Integer, Named> byId = new TreeMap<>();

    /**
     * The newest sequence number of each catalog key. An older entry belongs to a dropped bucket.
     */
    private final Map<BucketKey, Long> newest = new HashMap<>();

    /** Adds a table's catalog entries, up to the first corruption. */
    void add(Table table) {
        if (table.properties().first().bucket() != CatalogLayout.CATALOG_ID) {
            return;
        }
        try {
            TableCursor cursor =
                    table.cursor(null, BucketKey.endOf(CatalogLayout.CATALOG_ID), false);
            while (cursor.next()) {
                add(cursor.operation(), cursor.sequence());
            }
        } catch (LogKVException.Corruption | IndexOutOfBoundsException e) {
            // Ignored here: the corruption is reported when the table itself is checked.
        }
    }

    /** Adds an operation if it belongs to the catalog. */
    void add(Operation operation, long sequence) {
        if (operation.bucket() != CatalogLayout.CATALOG_ID) {
            return;
        }
        BucketKey key = BucketKey.of(operation);
        newest.merge(key, sequence, Math::max);
        if (operation.kind() == OperationKind.PUT) {
            byte[] value = operation.copyOfValue();
            CatalogLayout.decode(key.key(), value)
                    .filter(entry -> !entry.isNextId())
                    .ifPresent(entry -> byId.put(entry.id(), new Named(entry.name(), sequence)));
        }
    }

    /** Adds the name that a repair gave a bucket. */
    void addRecovered(int id, String name) {
        byId.put(id, new Named(name, Long.MAX_VALUE));
    }

    /** Describes a range of keys, both bounds inclusive, with all the buckets that it touches. */
    String range(BucketKey from, BucketKey to) {
        List<String> between = new ArrayList<>();
        if (from.bucket() < CatalogLayout.DEFAULT_ID && to.bucket() > CatalogLayout.DEFAULT_ID) {
            between.add(label(CatalogLayout.DEFAULT_ID));
        }
        if (from.bucket() < to.bucket()) {
            byId.subMap(from.bucket(), false, to.bucket(), false)
                    .keySet()
                    .forEach(id -> between.add(label(id)));
        }
        return "from %s to %s%s"
                .formatted(
                        place(from),
                        place(to),
                        between.isEmpty() ? "" : ", and anywhere in " + String.join(", ", between));
    }

    String place(BucketKey place) {
        return label(place.bucket()) + ", key " + PrintableBytes.of(place.key());
    }

    private String label(int id) {
        if (id == CatalogLayout.CATALOG_ID) {
            return "the list of buckets";
        }
        if (id == CatalogLayout.DEFAULT_ID) {
            return "the default bucket";
        }
        Named named = byId.get(id);
        if (named == null) {
            return "bucket " + id + " (dropped, or its name is lost)";
        }
        var key = new BucketKey(CatalogLayout.CATALOG_ID, CatalogLayout.encodeName(named.name()));
        boolean isDropped = newest.getOrDefault(key, 0L) > named.sequence();
        return (isDropped ? "dropped bucket '" : "bucket '") + printable(named.name()) + "'";
    }

    private static String printable(String name) {
        return name.codePoints()
                .mapToObj(c ->
                        Character.isISOControl(c) ? "\\x%02x".formatted(c) : Character.toString(c))
                .collect(Collectors.joining());
    }
}
