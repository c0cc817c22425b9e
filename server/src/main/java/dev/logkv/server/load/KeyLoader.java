package dev.logkv.server.load;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.rdb.RdbDocument;
import dev.logkv.server.rdb.RdbElements;
import dev.logkv.server.rdb.RdbException;
import dev.logkv.server.rdb.RdbFile;
import dev.logkv.server.rdb.RdbStream;
import dev.logkv.server.rdb.RdbValue;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Effects.Changes;
import dev.logkv.server.spi.Write;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Spill;
import dev.logkv.server.type.generic.ValuePayloads;
import dev.logkv.server.type.json.JsonValue;
import dev.logkv.server.type.stream.StreamNodeLimits;
import dev.logkv.server.type.stream.StreamPayloads;
import java.util.List;

/**
 * Writes the keys of a Redis snapshot (an RDB file) to a new store that has no server, with the
 * code of {@code RESTORE}. A value of any size is written in parts. There is no undo log, so the
 * caller must discard the store after a failure. Not thread-safe.
 *
 * <p>The loader's clock stays at the epoch, so every key and field keeps its deadline, even one
 * that has passed. The server that gets the store expires them.
 *
 * <p>The store has a temporary name, because a failed load must leave no store. An open store
 * cannot be renamed, so the server meanwhile has a lane without data. It replaces only that lane
 * afterwards, and its connections stay open.
 */
public final class KeyLoader {
    /** The size of pending writes at which a batch ends, once the current key is complete. */
    private static final long BATCH_BYTES = 256 << 10;

    private final LogKV store;
    private final Overlay overlay;
    private final Keyspace keyspace;
    private final StreamNodeLimits streamLimits = new StreamNodeLimits();
    private final Spill spill = new StoreSpill();
    private long keyCount;

    /** Creates a loader for a store, which must be empty. */
    public KeyLoader(LogKV store) {
        this.store = store;
        overlay = new Overlay(store, Long.MAX_VALUE);
        keyspace = new Keyspace(overlay, 0);
        keyspace.keepEventsIf(_ -> false);
        Layout.initialize(overlay);
    }

    /**
     * Adds a key. Like Redis, it skips an empty collection. A JSON document raises the store's
     * layout.
     *
     * @throws CommandException with the reason, if a server cannot store the key without losing
     *     information
     * @throws RdbException if the value is malformed or unsupported
     */
    public void add(RdbFile.Key key) {
        if (key.database() >= Keyspace.DATABASES) {
            throw new CommandException("there are only " + Keyspace.DATABASES + " databases");
        }
        overlay.begin();
        overlay.spillTo(spill);
        Item item = keyspace.database(key.database()).header(key.name());
        if (item.exists()) {
            throw new CommandException("the snapshot has this key twice");
        }
        fill(item, key.value());
        if (item.exists()) {
            item.setDeadline(
                    key.deadline() == RdbValue.NO_DEADLINE ? Item.NO_DEADLINE : key.deadline());
            item.save();
            keyCount++;
        }
        overlay.release();
        if (overlay.bytes() >= BATCH_BYTES) {
            KeyLoader.write(store, overlay.drain().buckets());
        }
    }

    /** Writes the last batch, and returns the number of keys, after checking the store's count. */
    public long finish() {
        KeyLoader.write(store, overlay.drain().buckets());
        long storedCount = keyspace.countKeys(false);
        overlay.discardViews();
        if (storedCount != keyCount) {
            throw new IllegalStateException(
                    "the store has " + storedCount + " keys instead of " + keyCount);
        }
        return keyCount;
    }

    private void fill(Item item, RdbValue value) {
        switch (value) {
            case RdbElements elements when elements.isVoid() -> {}
            case RdbElements elements -> ValuePayloads.restore(item, elements);
            case RdbStream stream when stream.hasProducers() ->
                    throw RdbException.unsupported(
                            "the ids by which XADD IDMP detects duplicates are not supported");
            case RdbStream stream -> StreamPayloads.restore(item, stream, streamLimits);
            case RdbDocument document -> JsonValue.set(item, document.text());
            case RdbValue.Foreign(String type) ->
                    throw RdbException.unsupported("the type " + type + " is not supported");
        }
    }

    static void write(LogKV store, List<Changes> changes) {
        List<Bucket> buckets = changes.stream().map(each -> store.bucket(each.bucket())).toList();
        store.write(batch -> {
            for (int i = 0; i < buckets.size(); i++) {
                changes.get(i).addTo(batch, buckets.get(i));
            }
        });
    }

    /** Writes the parts of a large value to the store, without a way to undo them. */
    private final class StoreSpill implements Spill {
        @Override
        public boolean accepts(String bucket) {
            return Database.BUCKETS.contains(bucket);
        }

        @Override
        public void write(String bucket, List<Write> writes, long firstNewId) {
            KeyLoader.write(store, List.of(new Changes(bucket, List.of(), writes)));
        }

        @Override
        public long position() {
            return 0;
        }

        @Override
        public void undoTo(long position) {
            throw new IllegalStateException("a load is never undone");
        }
    }
}
