package dev.logkv.server;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.StoreCommitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;

/** Makes a store ready to be served as a shard of a cluster. */
final class ShardPreparation {
    private static final System.Logger LOG = System.getLogger(ShardPreparation.class.getName());

    /**
     * The value size above which a warning is logged. In a cluster, one command can write at most
     * 32 MiB to ordinary buckets, including the key, so this is slightly less.
     */
    private static final long VALUE_BYTES_MAX = 33_000_000;

    private static final int EXAMPLES_MAX = 5;

    private final LogKV store;
    private final List<String> examples = new ArrayList<>();
    private long largeValues;

    private ShardPreparation(LogKV store) {
        this.store = store;
    }

    /**
     * Marks the reserved buckets as holding the server's data, unless they are already marked (see
     * {@link Layout}), and warns of values that are too large for a cluster to write.
     *
     * @param scanned the ids of the stores that were already searched for such values. The set
     *     avoids a second search when a standalone store becomes a shard, because that store is
     *     prepared both before and after its files move
     * @throws IllegalStateException if a reserved bucket holds other data; nothing was changed
     */
    static void run(LogKV store, Set<UUID> scanned) {
        LogKVServer.finishRepair(store);
        var overlay = new Overlay(store, Long.MAX_VALUE);
        Layout.initialize(overlay);

        try {
            new StoreCommitter(store, Durability.SYNC).commit(overlay.drain()).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        if (scanned.add(store.storeId())) {
            new ShardPreparation(store).warnOfLargeValues(overlay.bucketNames());
        }
    }

    private void warnOfLargeValues(Set<String> buckets) {
        buckets.stream()
                .filter(name -> !Layout.isReserved(name))
                .sorted()
                .forEach(this::checkBucket);
        if (largeValues > 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    String.format(
                            Locale.ROOT,
                            "some values exceed %,d bytes, about the most that one command can write in a cluster (%,d found, such as %s). They can be read and deleted, but not written again at that size",
                            VALUE_BYTES_MAX,
                            largeValues,
                            String.join(", ", examples)));
        }
    }

    private void checkBucket(String bucket) {
        try (Cursor cursor = store.bucket(bucket).scan(Range.all())) {
            while (cursor.next()) {
                if (cursor.valueSegment().byteSize() > VALUE_BYTES_MAX
                        && largeValues++ < EXAMPLES_MAX) {
                    examples.add(
                            "'" + Text.excerpt(cursor.key()) + "' in the bucket '" + bucket + "'");
                }
            }
        }
    }
}
