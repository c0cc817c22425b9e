package dev.logkv.engine.feed;

import dev.logkv.engine.entry.CatalogLayout;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.OperationKind;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.tailing.BatchReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The names of buckets at the place in the log that is being read. That lies behind the present:
 * buckets may have been dropped since, and then only the log still knows their names. For one
 * thread.
 */
final class BucketNames {

    /** Opens a second reader. */
    @FunctionalInterface
    interface Ahead {
        BatchReader open(LogPosition from) throws IOException;
    }

    private final Map<Integer, String> names = new HashMap<>();

    /** What is still written to these came after the drop, and is nowhere. */
    private final Set<Integer> dropped = new HashSet<>();

    private final long knownSequence;
    private final long afterSequence;
    private final Ahead ahead;
    private boolean hasLookedAhead;

    /**
     * @param known the buckets that there are, by their ids
     * @param knownSequence sequence number up to which that is so
     * @param afterSequence of the last operation before the feed, not greater
     */
    BucketNames(Map<Integer, String> known, long knownSequence, long afterSequence, Ahead ahead) {
        this.names.putAll(known);
        this.names.put(CatalogLayout.DEFAULT_ID, "");
        this.knownSequence = knownSequence;
        this.afterSequence = afterSequence;
        this.ahead = ahead;
    }

    /**
     * Finds out the names for a batch. False if that is not possible yet: a bucket was dropped, and
     * the drop is not durable.
     *
     * @param from where the batch begins, or an earlier place that is still there
     */
    boolean prepare(BatchReader batch, LogPosition from) throws IOException {
        if (hasLookedAhead) {
            return true;
        }
        Operation operation = new Operation();
        for (long at = batch.operationsFrom(); at < batch.operationsTo(); at = operation.end()) {
            int id = operation.at(batch.bytes(), at).bucket();
            if (id != CatalogLayout.CATALOG_ID && !names.containsKey(id) && !dropped.contains(id)) {
                return lookAhead(from);
            }
        }
        return true;
    }

    /** Does the same for everything that may come next. */
    boolean prepareAll(LogPosition from) throws IOException {
        return hasLookedAhead || lookAhead(from);
    }

    /** Looks for all buckets that were dropped between a place and what is known. */
    private boolean lookAhead(LogPosition from) throws IOException {
        Map<Integer, String> found = new HashMap<>();
        try (BatchReader later = ahead.open(from)) {
            while (later.position().nextSequence() <= knownSequence) {
                if (later.next()) {
                    if (later.firstSequence() > afterSequence) {
                        addDropped(later, found);
                    }
                } else if (later.isBeforeLoad()) {
                    later.passLoad();
                } else {
                    return false;
                }
            }
        }
        found.keySet().removeAll(dropped);
        found.forEach(names::putIfAbsent);
        hasLookedAhead = true;
        return true;
    }

    private static void addDropped(BatchReader batch, Map<Integer, String> found) {
        Operation operation = new Operation();
        String name = null;
        for (long at = batch.operationsFrom(); at < batch.operationsTo(); at = operation.end()) {
            operation.at(batch.bytes(), at);
            if (operation.bucket() == CatalogLayout.CATALOG_ID) {
                name = operation.kind() == OperationKind.DELETE ? nameIn(operation) : null;
            } else if (name != null && operation.kind() == OperationKind.DELETE_RANGE) {
                found.put(operation.bucket(), name);
                name = null;
            }
        }
    }

    /** Returns the name that an operation on the catalog concerns. */
    static String nameIn(Operation operation) {
        return new String(ChangeDecoder.key(operation), StandardCharsets.UTF_8);
    }

    /** Returns the name of a bucket, or null if it was dropped before this place. */
    @Nullable String of(int id) {
        return names.get(id);
    }

    void created(int id, String name) {
        names.put(id, name);
    }

    void dropped(int id) {
        names.remove(id);
        dropped.add(id);
    }
}
