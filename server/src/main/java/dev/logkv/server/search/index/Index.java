package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.IndexDefinition;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.storage.Budget;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import dev.logkv.server.type.KeyChanges;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A search index with its parsed schema. Thread-safe. */
public record Index(IndexDefinition definition, Schema schema, TermCounts counts) {
    // A step of a build ends after this many keys or writes, which take about a millisecond.
    private static final int STEP_KEYS = 1024;
    private static final int STEP_WRITES = 1024;
    private static final int STEP_BYTES = 256 << 10;

    public Index(IndexDefinition definition, Schema schema) {
        this(definition, schema, new TermCounts());
    }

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

    /**
     * Returns the tags or words of a key's field that are too long for their terms, by those terms.
     */
    public Map<String, String> longWords(Item item, Field field) {
        return postings(item, field).longWords();
    }

    /**
     * Returns how often a key's texts have their most frequent term, with the weights of their
     * fields.
     */
    public double frequencyMax(Item item) {
        var frequencies = new HashMap<String, Double>();
        for (Field field : schema.textFields()) {
            var text = (Kind.Text) field.kind();
            postings(item, field)
                    .byHead()
                    .forEach((head, value) -> {
                        double factor =
                                Heads.isStem(head) ? text.stemFrequency() : text.frequency();
                        int count =
                                value.length == 0
                                        ? 0
                                        : Occurrences.decode(value).positions().length;
                        frequencies.merge(Heads.withoutField(head), factor * count, Double::sum);
                    });
        }
        return frequencies.values().stream().reduce(0.0, Math::max);
    }

    /** Reads a text field of a JSON document, to find where each element of an array starts. */
    public Gaps gaps(Item item, Field field) {
        List<byte[]> values = field.valuesIn(item, _ -> {});
        return values.size() == 1 && values.getFirst()[0] != '['
                ? Gaps.NONE
                : new Postings(item.keyspace(), schema, field, values).gaps();
    }

    private Postings postings(Item item, Field field) {
        return new Postings(item.keyspace(), schema, field, field.valuesIn(item, _ -> {}));
    }

    /** Stores the definition of a new or extended index, and takes the first step of any build. */
    public void define(Database database) {
        database.keyspace().raiseLayout(schema.layout());
        database.keyspace().indexes().put(database.index(), definition);
        if (!definition.isBuilt()) {
            build(database, 0);
        }
    }

    /** Deletes the index, and optionally its keys. */
    public void drop(Database database, boolean deletesKeys) {
        var store = new IndexStore(database.keyspace(), this);
        database.keyspace().indexes().remove(database.index(), definition.name());
        if (deletesKeys) {
            try (Scan scan = store.documentsFrom(definition.droppedThrough() + 1)) {
                while (scan.next()) {
                    KeyChanges.delete(database.header(IndexStore.documentAt(scan).name()));
                }
            }
        }
        store.clear();
    }

    /**
     * Deletes some of the index's keys, and returns true, unless so few are left that {@link #drop}
     * is quick. The index remains usable. Their entries stay, because deleting each would cost far
     * more than deleting the index.
     */
    public boolean dropSomeKeys(Database database) {
        Keyspace keyspace = database.keyspace();
        var store = new IndexStore(keyspace, this);
        Totals totals = store.totals();
        if (totals.documents() <= STEP_KEYS
                || !keyspace.allowsLayout(Layout.EXTENDED_SEARCH_VERSION)) {
            return false;
        }
        long number = definition.droppedThrough();
        long writesMax = keyspace.overlay().writes() + 4L * STEP_WRITES;
        try (Scan scan = store.documentsFrom(number + 1)) {
            while (keyspace.overlay().writes() < writesMax && scan.next()) {
                number = IndexStore.numberIn(scan.key());
                Document document = IndexStore.documentAt(scan);
                List<Document.Slot> slots = document.slots();
                for (int i = 0; i < slots.size(); i++) {
                    totals.addWords(schema.fields().get(i), -slots.get(i).words());
                }
                totals.removeDocument();
                store.deleteNumber(document.name());
                KeyChanges.delete(database.header(document.name()));
            }
        }
        store.put(totals);
        keyspace.indexes().put(database.index(), definition.withDroppedThrough(number));

        return true;
    }

    /** Returns the share of the keys that the build has passed. */
    public double progress(Keyspace keyspace) {
        return definition.isBuilt()
                ? 1
                : Math.scalb(
                        (double) new IndexStore(keyspace, this).totals().cursor(),
                        -Keyspace.CURSOR_BITS);
    }

    /** Returns the next step of the build or of the vectors' codes, or null if there is none. */
    @Nullable Runnable nextStep(Database database) {
        Keyspace keyspace = database.keyspace();
        if (!definition.isBuilt()) {
            return () -> build(database, new IndexStore(keyspace, this).totals().cursor());
        }
        for (Field field : schema.fields()) {
            Runnable step = CodeBuild.nextStep(keyspace, this, field);
            if (step != null) {
                return step;
            }
        }
        return null;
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
                    .put(database.index(), definition.withBuiltFields(IndexDefinition.ALL));
        }
    }
}
