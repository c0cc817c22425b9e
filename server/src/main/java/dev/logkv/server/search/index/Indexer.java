package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Makes the entries of one index agree with one key. It writes only the fields that differ. */
final class Indexer {
    /** A field's new postings. */
    private record Change(Field field, long digest, Postings postings) {}

    /** The limit for the indexed values of one key. */
    private static final int BYTES_MAX = 4 << 20;

    private final Schema schema;
    private final boolean isBuild;
    private long bytesLeft = BYTES_MAX;
    private final Item item;
    private final IndexStore store;

    /** The number of the key's document, or 0 if it has none. */
    private long number;

    private final List<Document.Slot> slots = new ArrayList<>();
    private @Nullable Totals changedTotals;

    /** The tags and words that an existing document gains or loses; null if they are not logged. */
    private LongStream.@Nullable Builder revised;

    private final boolean isBuilt;

    /** Creates an indexer. In a build, a key that exceeds the memory is a failure, not an error. */
    Indexer(Index index, Item item, boolean isBuild) {
        this.isBuild = isBuild;
        schema = index.schema();
        isBuilt = index.definition().isBuilt();
        this.item = item;
        store = new IndexStore(item.keyspace(), index);
    }

    void run() {
        number = store.numberOf(item.name());
        if (number != 0) {
            slots.addAll(store.document(number).slots());
            revised = isBuilt ? LongStream.builder() : null;
        }
        List<Change> changes = item.type() == schema.type() ? findChanges() : null;

        if (changes == null && number != 0) {
            remove();
        } else if (changes != null && !changes.isEmpty()) {
            apply(changes);
        }
        long[] terms = revised == null ? new long[0] : revised.build().toArray();
        if (terms.length > 0) {
            store.revisions().add(number, terms);
        }
        if (changedTotals != null) {
            store.put(changedTotals);
        }
    }

    /** Returns the fields that differ, or records a failure and returns null. */
    private @Nullable List<Change> findChanges() {
        var changes = new ArrayList<Change>();
        int count = 0;
        for (Field field : schema.fields()) {
            try {
                List<byte[]> values = field.valuesIn(item, this::countBytes);
                long digest = Document.Slot.digestOf(values);
                if (field.number() >= slots.size()
                        || slots.get(field.number()).digest() != digest) {
                    var postings = new Postings(item.keyspace(), schema, field, values);
                    changes.add(new Change(field, digest, postings));
                    count += postings.byHead().size();
                } else {
                    count += slots.get(field.number()).postings();
                }
                Postings.checkCount(count);
            } catch (CommandException e) {
                if (e.abortsTransaction() && !(isBuild && e.reply().startsWith("OOM"))) {
                    throw e;
                }
                totals().addFailure();
                store.put(
                        new IndexStore.Failure(
                                Text.excerpt(item.name()),
                                field.name() + ": " + e.reply().replaceFirst("^ERR ", "")));
                return null;
            }
        }
        return changes;
    }

    private void countBytes(int size) {
        bytesLeft -= size;
        if (bytesLeft < 0) {
            throw new CommandException("ERR the key has more than 4 MiB of indexed values");
        }
    }

    private void apply(List<Change> changes) {
        if (number == 0) {
            number = totals().addDocument();
            store.putNumber(item.name(), number);
        }
        for (Change change : changes) {
            Field field = change.field();
            Postings postings = change.postings();
            replace(field, postings.byHead(), postings.words());
            List<String> heads =
                    field.isText() ? List.of() : List.copyOf(postings.byHead().keySet());
            var slot =
                    new Document.Slot(
                            change.digest(), postings.words(), postings.byHead().size(), heads);
            if (field.number() < slots.size()) {
                slots.set(field.number(), slot);
            } else {
                slots.add(slot);
            }
        }
        store.put(number, item.name(), slots);
    }

    private void remove() {
        for (Field field : schema.fields().subList(0, slots.size())) {
            replace(field, Map.of(), 0);
        }
        store.delete(item.name(), number);
        totals().removeDocument();
    }

    /** Replaces the postings of a field, and its length. */
    private void replace(Field field, Map<String, byte[]> postings, int words) {
        Document.Slot old = field.number() < slots.size() ? slots.get(field.number()) : null;
        boolean isText = field.isText();
        List<String> oldHeads =
                old == null ? List.of() : isText ? store.textHeads(number, field) : old.heads();
        var kept = new HashSet<String>();
        for (String head : oldHeads) {
            if (postings.containsKey(head)) {
                kept.add(head);
            } else {
                store.deletePosting(head, number);
                revise(field, head, false);
            }
        }
        postings.forEach((head, value) -> {
            if (value.length > 0 || !kept.contains(head)) {
                store.putPosting(head, number, value);
            }
            if (!kept.contains(head)) {
                revise(field, head, true);
            }
        });
        if (isText && (kept.size() != oldHeads.size() || kept.size() != postings.size())) {
            store.setTextHeads(number, field, postings.keySet());
        }
        Codes codes = oldHeads.isEmpty() && postings.isEmpty() ? null : Codes.of(store, field);
        if (codes != null && number >= codes.firstNumber()) {
            codes.replace(number, postings.getOrDefault(Heads.vector(field), Bytes.EMPTY));
        }
        int moreWords = words - (old == null ? 0 : old.words());
        if (moreWords != 0) {
            totals().addWords(field, moreWords);
        }
    }

    private void revise(Field field, String head, boolean isGained) {
        if (revised != null && (field.isText() || field.kind() instanceof Kind.Tag)) {
            revised.add(Revisions.encode(head, isGained));
        }
    }

    private Totals totals() {
        if (changedTotals == null) {
            changedTotals = store.totals();
        }
        return changedTotals;
    }
}
