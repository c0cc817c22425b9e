package dev.logkv.engine.store.admin;

import dev.logkv.engine.base.encoding.Segments;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.table.write.TableWriter;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Rebuilds the bucket catalog in memory during a repair. Surviving names keep their ids, and a
 * non-empty bucket whose name was lost gets a generated one. The next id is set above every id
 * seen; otherwise a new bucket could inherit an old one's data.
 */
final class RepairedCatalog {

    private static final BucketKey NEXT_ID = BucketKey.startOf(CatalogLayout.CATALOG_ID);

    private final NavigableMap<BucketKey, Integer> ids = new TreeMap<>();
    private final Set<Integer> named = new HashSet<>();
    private final Set<Integer> filled = new TreeSet<>();
    private int idMax = CatalogLayout.DEFAULT_ID;

    /** Adds a catalog entry, unless it is malformed. */
    void add(Operation operation) {
        BucketKey key = BucketKey.of(operation);
        byte[] value =
                operation
                        .valueMemory()
                        .asSlice(operation.valueOffset(), operation.valueBytes())
                        .toArray(ValueLayout.JAVA_BYTE);
        CatalogLayout.decode(key.key(), value)
                .filter(entry -> entry.isNextId() || named.add(entry.id()))
                .ifPresent(entry -> ids.put(key, entry.id()));
    }

    /** Records that a bucket id is in use, whether or not its operation is kept. */
    void seen(int bucket) {
        idMax = Math.max(idMax, bucket);
    }

    /** Records that a bucket has live entries. */
    void filled(int bucket) {
        if (bucket >= CatalogLayout.FIRST_ID) {
            filled.add(bucket);
        }
    }

    /** Names the buckets whose names were lost, and corrects the next id. */
    void complete(RepairReport report) {
        named.forEach(this::seen);
        for (int id : filled) {
            if (!named.contains(id)) {
                String name = freeName(id);
                ids.put(keyOf(name), id);
                report.buckets().addRecovered(id, name);
                report.note(
                        "the name of bucket %s is lost; it is now named '%s'".formatted(id, name));
            }
        }
        if (idMax >= ids.getOrDefault(NEXT_ID, CatalogLayout.FIRST_ID)) {
            ids.put(NEXT_ID, idMax + 1);
        }
    }

    private String freeName(int id) {
        String name = "recovered-" + id;
        while (ids.containsKey(keyOf(name))) {
            name += "x";
        }
        return name;
    }

    private static BucketKey keyOf(String name) {
        return new BucketKey(CatalogLayout.CATALOG_ID, name.getBytes(StandardCharsets.UTF_8));
    }

    boolean isEmpty() {
        return ids.isEmpty();
    }

    int size() {
        return ids.size();
    }

    /** Writes all entries. */
    void write(TableWriter writer) throws IOException {
        Operation view = new Operation();
        try (Arena arena = Arena.ofConfined()) {
            for (Map.Entry<BucketKey, Integer> entry : ids.entrySet()) {
                byte[] key = entry.getKey().key();
                byte[] bytes = new byte[Operation.HEADER_BYTES_MAX + key.length + Integer.BYTES];
                int valueAt =
                        Operation.writeHeaderAndKey(
                                bytes,
                                0,
                                OperationKind.PUT,
                                CatalogLayout.CATALOG_ID,
                                key,
                                Integer.BYTES,
                                Operation.NEVER);
                byte[] value = CatalogLayout.encodeId(entry.getValue());
                System.arraycopy(value, 0, bytes, valueAt, value.length);
                MemorySegment operation = Segments.copyOf(bytes, arena);
                writer.add(view.at(operation, 0), 0);
            }
        }
    }
}
