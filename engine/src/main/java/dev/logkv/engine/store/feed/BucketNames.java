package dev.logkv.engine.store.feed;

import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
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
 * Maps bucket ids to names as of a feed's position in the log. That position lags behind the store,
 * so a bucket may have been dropped since. Its name is then found by looking ahead in the log for
 * the drop. Not thread-safe.
 */
final class BucketNames {

    /** Opens a second log reader for looking ahead. */
    @FunctionalInterface
    interface Ahead {
        BatchReader open(LogPosition from) throws IOException;
    }

    private final Map<Integer, String> names = new HashMap<>();

    /** Dropped buckets. Any later write to them came after the drop and is ignored. */
    private final Set<Integer> dropped = new HashSet<>();

    private final long knownSequence;
    private final long afterSequence;
    private final Ahead ahead;
    private boolean hasLookedAhead;

    /**
     * Creates the mapping.
     *
     * @param known the names of the existing buckets, by id
     * @param knownSequence the sequence number at which {@code known} was read
     * @param afterSequence the last sequence number before the feed, at most {@code knownSequence}
     */
    BucketNames(Map<Integer, String> known, long knownSequence, long afterSequence, Ahead ahead) {
        this.names.putAll(known);
        this.names.put(CatalogLayout.DEFAULT_ID, "");
        this.knownSequence = knownSequence;
        this.afterSequence = afterSequence;
        this.ahead = ahead;
    }

    /**
     * Resolves the bucket names of a batch. Returns false if that is not possible yet, because a
     * bucket was dropped and the drop is not durable.
     *
     * @param from the start of the batch, or an earlier position that is still in the log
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

    /** Like {@link #prepare}, for any bucket that may come next. */
    boolean prepareAll(LogPosition from) throws IOException {
        return hasLookedAhead || lookAhead(from);
    }

    /** Finds the buckets that were dropped between a position and {@link #knownSequence}. */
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

    /** Returns the bucket name in a catalog operation. */
    static String nameIn(Operation operation) {
        return new String(ChangeDecoder.key(operation), StandardCharsets.UTF_8);
    }

    /** Returns the name of a bucket, or null if it was dropped before the current position. */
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
