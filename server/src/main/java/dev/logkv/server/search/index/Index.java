package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Indexes;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.storage.Budget;
import dev.logkv.server.storage.Overlay;

/** A search index with its parsed schema. Immutable. */
public record Index(Indexes.Definition definition, Schema schema) {
    // A step of a build ends after this many keys or writes, which take about a millisecond.
    private static final int STEP_KEYS = 1024;
    private static final int STEP_WRITES = 1024;
    private static final int STEP_BYTES = 256 << 10;

    /** Makes the index agree with a key that it {@linkplain Schema#covers covers}. */
    public void update(Item item) {
        update(item, false);
    }

    private void update(Item item, boolean isBuild) {
        Budget budget = item.keyspace().overlay().budget();
        long reserved = budget.reservedBytes();
        new Indexer(this, item, isBuild).run();
        budget.unreserve(budget.reservedBytes() - reserved);
    }

    /** Stores the definition of a new or extended index, and takes the first step of its build. */
    public void beginBuild(Database database) {
        database.keyspace().indexes().put(database.index(), definition);
        build(database, 0);
    }

    /** Returns the share of the keys that the build has passed. */
    public double progress(Keyspace keyspace) {
        return definition.isBuilt()
                ? 1
                : Math.scalb(
                        (double) new IndexStore(keyspace, this).totals().cursor(),
                        -Keyspace.CURSOR_BITS);
    }

    void continueBuild(Database database) {
        build(database, new IndexStore(database.keyspace(), this).totals().cursor());
    }

    /** Indexes some keys. Those that a command has indexed meanwhile stay as they are. */
    private void build(Database database, long cursor) {
        Keyspace keyspace = database.keyspace();
        Overlay overlay = keyspace.overlay();
        long writesMax = overlay.writes() + STEP_WRITES;
        long[] bytes = {-overlay.bytes()};
        long next =
                database.scanWhile(
                        cursor,
                        read ->
                                read == 0
                                        || (read < STEP_KEYS
                                                && overlay.writes() < writesMax
                                                && bytes[0] + overlay.bytes() < STEP_BYTES),
                        schema::covers,
                        header -> {
                            if (header.type() == schema.type()) {
                                bytes[0] += header.size();
                                update(database.peek(header.name()), true);
                            }
                        });
        var store = new IndexStore(keyspace, this);
        Totals totals = store.totals();
        totals.setCursor(next);
        store.put(totals);
        if (next == 0) {
            keyspace.indexes()
                    .put(
                            database.index(),
                            new Indexes.Definition(
                                    definition.name(), definition.id(), true, definition.words()));
        }
    }
}
