package dev.logkv.server;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.StoreCommitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Makes a store ready to be served as a shard of a cluster. */
final class ShardPreparation {
    private static final System.Logger LOG = System.getLogger(ShardPreparation.class.getName());

    /** A command can write 3 MiB in a cluster, which includes the keys of a string's pages. */
    private static final long VALUE_BYTES_MAX = 3_000_000;

    private static final int EXAMPLES_MAX = 5;

    private final LogKV store;
    private final List<String> examples = new ArrayList<>();
    private long largeValues;

    private ShardPreparation(LogKV store) {
        this.store = store;
    }

    /**
     * Writes the layout marker if there is none, and warns of values that are too large for a
     * cluster to write.
     *
     * @param scanned the ids of the stores that were already searched for such values: an adopted
     *     store is prepared both before and after its files move
     * @throws IllegalStateException if a reserved bucket holds other data; nothing was changed
     */
    static void run(LogKV store, Set<UUID> scanned) {
        var overlay = new Overlay(store, Long.MAX_VALUE);
        Layout.initialize(overlay);
        var keyspace = new Keyspace(overlay, new SplittableRandom(), 0);
        try {
            new StoreCommitter(store, Durability.SYNC).commit(overlay.drain()).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        if (scanned.add(store.storeId())) {
            new ShardPreparation(store).warnOfLargeValues(keyspace);
        }
    }

    private void warnOfLargeValues(Keyspace keyspace) {
        for (int index = 0; index < Keyspace.DATABASES; index++) {
            checkStrings(keyspace.database(index));
        }
        Overlay overlay = keyspace.overlay();
        overlay.drain(); // releases the cursor
        overlay.bucketNames().stream()
                .filter(name -> !name.equals(Layout.KEYS))
                .sorted()
                .forEach(this::checkBucket);
        if (largeValues > 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    String.format(
                            Locale.ROOT,
                            "values larger than %,d bytes, which is about what one command can write in a cluster: %,d, such as %s. They can be read and deleted, but not copied or written again at that size",
                            VALUE_BYTES_MAX,
                            largeValues,
                            String.join(", ", examples)));
        }
    }

    private void checkStrings(Database database) {
        database.scan(
                0,
                Long.MAX_VALUE,
                _ -> true,
                item -> {
                    if (item.type() == Type.STRING) {
                        check(item.size(), () -> "the key '" + Text.excerpt(item.name()) + "'");
                    }
                });
    }

    private void checkBucket(String bucket) {
        try (Cursor cursor = store.bucket(bucket).scan(Range.all())) {
            while (cursor.next()) {
                check(cursor.valueSegment().byteSize(), () -> describe(bucket, cursor.key()));
            }
        }
    }

    private void check(long valueBytes, Supplier<String> description) {
        if (valueBytes > VALUE_BYTES_MAX && largeValues++ < EXAMPLES_MAX) {
            examples.add(description.get());
        }
    }

    private static String describe(String bucket, byte[] key) {
        return Layout.isReserved(bucket)
                ? "an element of a collection"
                : "'" + Text.excerpt(key) + "' in the bucket '" + bucket + "'";
    }
}
