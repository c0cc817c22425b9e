package dev.logkv.engine.store.feed;

import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.Range;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.log.tailing.BatchReader;
import dev.logkv.engine.store.read.StoreCursor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes the operations of a log record into a public {@link ChangeBatch}. Not thread-safe. */
final class ChangeDecoder {

    private final BucketNames names;
    private final Operation operation = new Operation();
    private final List<String> created = new ArrayList<>();

    ChangeDecoder(BucketNames names) {
        this.names = names;
    }

    /** Decodes the reader's current batch; returns null if it has no user-visible change. */
    @Nullable ChangeBatch of(BatchReader batch) {
        List<Change> changes = new ArrayList<>();
        created.clear();
        String dropping = null;
        for (long at = batch.operationsFrom(); at < batch.operationsTo(); at = operation.end()) {
            operation.at(batch.bytes(), at);
            int bucket = operation.bucket();
            if (bucket == CatalogLayout.CATALOG_ID) {
                dropping = inCatalog();
            } else if (dropping != null && operation.kind() == OperationKind.DELETE_RANGE) {
                names.dropped(bucket);
                changes.add(new Change.DropBucket(dropping));
                dropping = null;
            } else {
                String name = names.of(bucket);
                if (name != null) {
                    changes.add(change(name));
                }
            }
        }
        return changes.isEmpty()
                ? null
                : new ChangeBatch(
                        batch.firstSequence() + batch.operations() - 1,
                        Instant.ofEpochMilli(batch.timeMillis()),
                        changes,
                        false);
    }

    /** Returns the names of the buckets that the last batch created. */
    List<String> created() {
        return created.isEmpty() ? List.of() : List.copyOf(created);
    }

    /**
     * Handles a catalog operation. Records a new bucket and returns null, or returns the name of a
     * dropped one.
     */
    private @Nullable String inCatalog() {
        String name = BucketNames.nameIn(operation);
        if (operation.kind() == OperationKind.DELETE) {
            return name;
        }
        CatalogLayout.decode(key(operation), value(operation))
                .filter(entry -> !entry.isNextId())
                .ifPresent(entry -> {
                    names.created(entry.id(), entry.name());
                    created.add(entry.name());
                });
        return null;
    }

    private Change change(String bucket) {
        return switch (operation.kind()) {
            case OperationKind.DELETE -> new Change.Delete(bucket, key(operation));
            case OperationKind.DELETE_RANGE ->
                    new Change.DeleteRange(
                            bucket, Range.of(bound(key(operation)), bound(value(operation))));
            default -> put(bucket, operation, value(operation));
        };
    }

    private static byte @Nullable [] bound(byte[] key) {
        return key.length == 0 ? null : key;
    }

    /**
     * Converts a put to a public change.
     *
     * @param value the value, passed separately because it may be in the value log
     */
    static Change put(String bucket, Operation operation, byte[] value) {
        return new Change.Put(
                bucket, key(operation), value, StoreCursor.instantOf(operation.expiryMillis()));
    }

    static byte[] key(Operation operation) {
        return operation.copyOfKey();
    }

    /** Returns a copy of an operation's inline value. */
    static byte[] value(Operation operation) {
        return operation.copyOfValue();
    }
}
