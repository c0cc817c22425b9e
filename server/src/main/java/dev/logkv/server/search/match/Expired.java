package dev.logkv.server.search.match;

import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.IndexStore;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.type.hash.HashValue;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The documents and fields that have expired, but are still in the index because the background
 * sweep has not reached them. They are found from the database's backlog or from a search's
 * candidates, whichever are fewer. Not thread-safe.
 */
final class Expired {
    /** The steps that examining one key counts. */
    static final int KEY_STEPS = 3 * Effort.GET;

    private final Database database;
    private final Schema schema;
    private final IndexStore store;
    private final Effort effort;
    private final DocumentSet documents;
    private final Map<Integer, DocumentSet> byField = new HashMap<>();

    Expired(Database database, Schema schema, IndexStore store, Effort effort) {
        this.database = database;
        this.schema = schema;
        this.store = store;
        this.effort = effort;
        documents = newSet();
    }

    /** Returns the documents whose whole keys are known to have expired. */
    DocumentSet documents() {
        return documents;
    }

    /** Returns whether no document or field is known to have expired. */
    boolean isEmpty() {
        return documents.size() == 0 && byField.isEmpty();
    }

    /** Returns the documents in which a field has expired, or null if none is known. */
    @Nullable DocumentSet in(int field) {
        return byField.isEmpty() ? null : byField.get(field);
    }

    /** Examines the backlog for at most some steps. Returns whether it has reached the end. */
    boolean addBacklog(long stepsMax) {
        long[] stepsLeft = {stepsMax};
        database.visitExpired(
                () -> {
                    effort.spend(1);
                    return --stepsLeft[0] >= 0;
                },
                schema::covers,
                header -> {
                    stepsLeft[0] -= KEY_STEPS;
                    add(header, store.numberOf(header.name()));
                });
        return stepsLeft[0] >= 0;
    }

    void addAmong(DocumentSet candidates) {
        candidates.forEach(
                number -> add(database.storedHeader(store.document(number).name()), number));
    }

    private void add(Item header, long number) {
        effort.spend(KEY_STEPS);
        if (number != 0 && header.hasExpired()) {
            documents.add(number);
        } else if (number != 0 && header.mayHaveExpiredFields()) {
            var hash = new HashValue(header);
            for (Field field : schema.fields()) {
                effort.spend(Effort.GET);
                if (hash.valueLength(Text.bytes(field.identifier())) < 0) {
                    byField.computeIfAbsent(field.number(), _ -> newSet()).add(number);
                }
            }
        }
    }

    private DocumentSet newSet() {
        return new DocumentSet(database.keyspace().overlay().budget());
    }
}
