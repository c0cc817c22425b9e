package dev.logkv.server.keyspace;

import dev.logkv.Range;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import java.nio.charset.StandardCharsets;

/**
 * Deletes <i>foreign data</i>: the keys and buckets outside a keyspace's slots, which a shard split
 * leaves in both resulting shards. No command uses that data, and collection ids are never reused.
 * The deletions can thus be computed on any thread, and committed at any later time.
 */
public final class ForeignData {
    private static final int STEP_KEYS = 1 << 15;

    private ForeignData() {}

    /**
     * Deletes one batch of foreign data, without events and without changing the key counts.
     *
     * @return the number of deleted keys and buckets; 0 if none was left
     */
    public static int dropSome(Keyspace keyspace, long bytesMax) {
        Database database = keyspace.database(0);
        SlotRange own = keyspace.slots();
        int count =
                dropKeys(database, database.entriesBetween(0, own.first()), bytesMax)
                        + dropKeys(
                                database,
                                database.entriesBetween(own.last() + 1, Topology.SLOTS),
                                bytesMax);
        return count > 0 ? count : dropBuckets(keyspace, bytesMax) + dropDatabases(keyspace);
    }

    /**
     * Empties all databases but 0, and returns 1 if any had data. A split requires them to be
     * empty, but a store restored from a backup taken before the first split may still have keys
     * there.
     */
    private static int dropDatabases(Keyspace keyspace) {
        long before = keyspace.overlay().writes();
        for (int index = 1; index < Keyspace.DATABASES; index++) {
            keyspace.database(index).flush();
        }
        return keyspace.overlay().writes() == before ? 0 : 1;
    }

    private static int dropKeys(Database database, Range foreign, long bytesMax) {
        BucketView keys = database.bucket(Layout.KEYS);
        Range rest = foreign;
        int count = 0;
        try (Scan scan = keys.scan(foreign)) {
            for (;
                    count < STEP_KEYS
                            && database.keyspace().overlay().bytes() < bytesMax
                            && scan.next();
                    count++) {
                database.dropDependents(scan.key(), database.headerAt(scan));
                rest = foreign.after(scan.key());
            }
        }
        keys.deleteRange(Range.of(foreign.from(), rest.from()));
        return count;
    }

    private static int dropBuckets(Keyspace keyspace, long bytesMax) {
        Overlay overlay = keyspace.overlay();
        int count = 0;
        for (String name : overlay.bucketNames()) {
            if (overlay.bytes() < bytesMax
                    && !keyspace.isReserved(name)
                    && !keyspace.slots().contains(Slots.of(name.getBytes(StandardCharsets.UTF_8)))
                    && hasEntries(overlay.bucket(name))) {
                overlay.bucket(name).deleteRange(Range.all());
                count++;
            }
        }
        return count;
    }

    private static boolean hasEntries(BucketView bucket) {
        try (Scan scan = bucket.scan(Range.all())) {
            return scan.next();
        }
    }
}
