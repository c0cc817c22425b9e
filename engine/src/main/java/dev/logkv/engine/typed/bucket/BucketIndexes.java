package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.Batch;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.engine.typed.bucket.IndexPolicy.Action;
import dev.logkv.engine.typed.bucket.IndexPolicy.Evidence;
import dev.logkv.engine.typed.bucket.Rows.IndexRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps one bucket's {@link Layout}, the list of indexes that writers maintain, and applies the
 * decisions of {@link IndexPolicy} to that layout and to the indexes' metadata rows. Thread-safe:
 * every change holds the bucket's metadata lock.
 *
 * <p>The invariant is that <em>a stored index whose row has the store's {@linkplain Host#token
 * token} has seen every write to the bucket</em> since its build began. Each kind of writer keeps
 * it:
 *
 * <ul>
 *   <li>A typed write maintains every index in the layout, whichever handle has declared it, and
 *       first drops the stored indexes that no handle has declared. If one of them is unique, a put
 *       is refused, and a deletion instead revokes their tokens.
 *   <li>A raw write, through the untyped API, is refused while the layout has an index. Otherwise
 *       it first revokes the tokens of the bucket's indexes.
 *   <li>A LogKV release without index support removes the store's token when it opens the store for
 *       writing. A restored or repaired store never had one.
 * </ul>
 *
 * <p>A new index must not miss a write that is in progress. The new layout is therefore published
 * first, and a {@linkplain StoredBucket#fence fence} is written afterwards. A concurrent write then
 * uses the new layout, commits before the build starts, or is retried.
 */
final class BucketIndexes {

    private final StoredBucket bucket;
    private final Host host;

    /** The indexes that writers currently maintain. Always empty in a read-only store. */
    private volatile Layout layout = new Layout(List.of(), false);

    BucketIndexes(StoredBucket bucket) {
        this.bucket = bucket;
        this.host = bucket.host();
        if (!host.isForReading()) {
            layout = new Layout(List.of(), !bucket.rows().isEmpty());
        }
    }

    Layout layout() {
        return layout;
    }

    /**
     * Returns the writer for one operation of a transaction. If a unique index is not declared, the
     * writer can only delete.
     */
    IndexedWriter writer(Transaction transaction) {
        Layout current = layout;
        if (!current.hasUndeclared()) {
            return new IndexedWriter(bucket, current.indexes(), transaction);
        }
        synchronized (bucket) {
            String unique = UniqueIndexes.find(undeclared(layout.indexes()));
            if (unique == null) {
                return new IndexedWriter(bucket, dropUndeclared().indexes(), transaction);
            }
            Layout seen = layout;
            return new IndexedWriter(
                    bucket,
                    seen.indexes(),
                    transaction,
                    isPut -> {
                        if (isPut) {
                            throw UniqueIndexes.refusal(bucket.name(), unique);
                        }
                        bypass(seen, transaction);
                    });
        }
    }

    /** Revokes the indexes' tokens before a deletion that cannot maintain them. */
    @SuppressWarnings("ReferenceEquality") // each change replaces the layout
    private void bypass(Layout seen, Transaction transaction) {
        synchronized (bucket) {
            if (layout != seen) {
                throw host.conflict(
                        transaction,
                        "the indexes of bucket '%s' were declared during this write: run the transaction again"
                                .formatted(bucket.name()));
            }
            bucket.system.bypass(bucket.name());
        }
    }

    /** Returns the indexes that a load must maintain, after dropping all other stored indexes. */
    List<ActiveIndex> forLoad() {
        Layout current = layout;
        return (current.hasUndeclared() ? dropUndeclared() : current).indexes();
    }

    /**
     * Refuses a new handle that declares indexes, but not a unique one that the bucket has. Its
     * program could not write.
     */
    void checkComplete(List<String> declared) {
        if (!declared.isEmpty() && layout.hasUndeclared()) {
            synchronized (bucket) {
                Map<String, IndexRow> missing = undeclared(layout.indexes());
                missing.keySet().removeAll(declared);
                UniqueIndexes.checkDeclared(bucket.name(), missing);
            }
        }
    }

    private Layout dropUndeclared() {
        synchronized (bucket) {
            Map<String, IndexRow> undeclared = undeclared(layout.indexes());
            UniqueIndexes.checkNone(bucket.name(), undeclared);
            bucket.write(batch ->
                    undeclared.forEach((name, row) -> {
                        batch.delete(bucket.types(), bucket.rowKey(name));
                        deleteEntries(batch, row);
                    }));
            layout = new Layout(layout.indexes(), false);
            if (!undeclared.isEmpty()) {
                host.warn(
                        "the indexes %s of bucket '%s' were dropped, because it was opened without them and is now written to"
                                .formatted(undeclared.keySet(), bucket.name()));
            }
            return layout;
        }
    }

    /**
     * Returns the rows of the stored indexes that are not among the given active indexes, by name.
     * They must be dropped before a write.
     */
    private Map<String, IndexRow> undeclared(List<ActiveIndex> indexes) {
        var declared = new HashMap<String, IndexDeclaration>();
        indexes.forEach(active -> declared.put(active.name(), active.declared()));
        Map<String, IndexRow> rows = bucket.rows();
        rows.entrySet()
                .removeIf(row ->
                        IndexPolicy.decide(
                                        declared.get(row.getKey()),
                                        row.getValue(),
                                        host.token(),
                                        Evidence.NONE)
                                != Action.DROP);
        return rows;
    }

    /**
     * Switches the layout to a new handle's index declarations. Returns false, and changes nothing,
     * if any of these indexes is inactive or must first be checked or built. Writers use the newest
     * handle's codecs, because those can decode the most records.
     */
    boolean tryTakeOver(List<IndexTrust> indexes) {
        synchronized (bucket) {
            Layout next = layout;
            for (IndexTrust index : indexes) {
                ActiveIndex active = layout.find(index.declared.name());
                if (active == null
                        || !(active.row().isBuilt() || index.declared.index().isDeferred())
                        || index.atOpen(active.row()) != Action.KEEP) {
                    return false;
                }
                next = next.with(new ActiveIndex(index.declared, active.row()));
            }
            layout = next;
            return true;
        }
    }

    /** Adds indexes to the layout. Each keeps its stored entries, or is emptied for a rebuild. */
    void activate(List<IndexTrust> indexes) {
        synchronized (bucket) {
            bucket.checkExists();
            indexes.forEach(
                    index -> UniqueIndexes.checkKept(bucket.name(), index.declared, bucket.rows()));
            host.refuseWrites(bucket.records(), true);
            bucket.entries(); // creates the internal bucket for index entries, if it is missing
            long token = host.ensureToken();
            Map<String, IndexRow> rows = bucket.rows();
            var toCompare = new ArrayList<ActiveIndex>();
            var toRebuild = new ArrayList<IndexDeclaration>();
            for (IndexTrust index : indexes) {
                IndexDeclaration declared = index.declared;
                IndexRow row = rows.get(declared.name());
                switch (index.atOpen(row)) {
                    case KEEP ->
                            publish(
                                    layout.with(new ActiveIndex(declared, requireNonNull(row)))
                                            .indexes());
                    case COMPARE -> toCompare.add(new ActiveIndex(declared, requireNonNull(row)));
                    case REBUILD -> toRebuild.add(declared);
                    case DROP -> throw new AssertionError(declared + " is declared");
                }
            }
            if (!toCompare.isEmpty()) {
                toRebuild.addAll(compare(toCompare, token));
            }
            reset(toRebuild, token);
            for (IndexTrust index : indexes) {
                assert requireNonNull(layout.find(index.declared.name())).row().hasToken(token);
                index.follow(layout);
            }
        }
    }

    /**
     * Compares indexes with the records, activates the correct indexes, and returns the incorrect
     * ones. No write may commit between the comparison and the activation. The layout therefore
     * makes each new {@link #writer} wait for the metadata lock.
     */
    private List<IndexDeclaration> compare(List<ActiveIndex> indexes, long token) {
        layout = new Layout(layout.indexes(), true);
        bucket.write(bucket::fence);
        IndexCheck check;
        try (Snapshot snapshot = host.db().snapshot()) {
            check = new IndexCheck(bucket, snapshot, indexes);
        }
        var wrong = new ArrayList<IndexDeclaration>();
        for (ActiveIndex index : indexes) {
            IndexDeclaration declared = index.declared();
            Evidence result =
                    check.problems.containsKey(index.name()) ? Evidence.DIFFERENT : Evidence.EQUAL;
            if (IndexPolicy.decide(declared, index.row(), token, result) == Action.KEEP) {
                IndexRow row =
                        declared.fingerprinted(index.row().withToken(token), check.omitted == null);
                bucket.write(batch -> bucket.putRow(batch, index.name(), row));
                layout = layout.with(new ActiveIndex(declared, row));
            } else {
                // Do not warn in a migration's dry run, where index keys are expected to change.
                if (!declared.codecs().isTrial()) {
                    host.warn(
                            declared
                                    + " has missed a write or a change of its function or codecs, and is rebuilt");
                }
                wrong.add(declared);
            }
        }
        publish(layout.indexes());
        if (check.omitted != null && wrong.isEmpty()) {
            host.warn(check.omitted);
        }
        return wrong;
    }

    /** Replaces all active indexes with empty ones, whose rows get the given token. */
    void resetAll(long token) {
        synchronized (bucket) {
            reset(layout.indexes().stream().map(ActiveIndex::declared).toList(), token);
        }
    }

    /** Replaces indexes with empty ones, which writers maintain from now on. */
    private void reset(List<IndexDeclaration> indexes, long token) {
        if (indexes.isEmpty()) {
            return;
        }
        Map<String, IndexRow> old = bucket.rows();
        old.keySet().retainAll(indexes.stream().map(IndexDeclaration::name).toList());
        // Revoke the old indexes' tokens first. Writers stop maintaining these indexes before they
        // are deleted, and a crash in between must not leave them trusted.
        bucket.write(batch ->
                old.forEach(
                        (name, row) -> bucket.putRow(batch, name, row.withToken(Host.NO_TOKEN))));
        List<ActiveIndex> fresh =
                indexes.stream()
                        .map(each ->
                                new ActiveIndex(
                                        each, each.newRow(bucket.system.newIndexId(), token)))
                        .toList();
        fresh.forEach(active -> publish(layout.with(active).indexes()));
        bucket.write(batch -> {
            bucket.fence(batch);
            old.values().forEach(row -> deleteEntries(batch, row));
            for (ActiveIndex active : fresh) {
                deleteEntries(batch, active.row());
                bucket.putRow(batch, active.name(), active.row());
            }
        });
    }

    private void deleteEntries(Batch batch, IndexRow row) {
        batch.deleteRange(bucket.entries(), Range.prefix(row.prefix()));
    }

    /**
     * Returns the named indexes that still need a build. An index is emptied first if its partial
     * build cannot be trusted, which happens after a bulk load or a failed reset.
     */
    List<ActiveIndex> prepareBuild(List<String> names) {
        synchronized (bucket) {
            bucket.checkExists();
            long token = host.token();
            Map<String, IndexRow> rows = bucket.rows();
            var toRebuild = new ArrayList<IndexDeclaration>();
            for (ActiveIndex active : layout.unbuilt(names)) {
                IndexRow row = rows.get(active.name());
                IndexRow own = row != null && row.id() == active.row().id() ? row : null;
                if (IndexPolicy.decide(active.declared(), own, token, Evidence.ACCEPTED)
                        != Action.KEEP) {
                    toRebuild.add(active.declared());
                }
            }
            reset(toRebuild, token);
            return layout.unbuilt(names);
        }
    }

    /** Makes indexes available to queries, after the last step of their build was committed. */
    void markBuilt(List<ActiveIndex> indexes) {
        synchronized (bucket) {
            bucket.checkExists();
            assert layout.isBuilding(indexes) : "an index was replaced during a step of its build";
            for (ActiveIndex done : indexes) {
                IndexDeclaration newest = requireNonNull(layout.find(done.name())).declared();
                layout = layout.with(new ActiveIndex(newest, done.row().withNext(null)));
            }
        }
    }

    /**
     * Stops writers from maintaining any index, but leaves the stored entries. The bucket's untyped
     * handle still refuses writes.
     */
    void deactivateAll() {
        synchronized (bucket) {
            publish(List.of());
        }
    }

    /**
     * Removes the unfinished indexes of a failed open, so that they do not affect other handles.
     *
     * @param before the names of the indexes that were active before that open, which stay
     */
    void deactivateUnbuilt(List<String> before) {
        synchronized (bucket) {
            publish(
                    layout.indexes().stream()
                            .filter(active ->
                                    active.row().isBuilt() || before.contains(active.name()))
                            .toList());
            if (layout.indexes().isEmpty()) {
                bucket.system.revoke(bucket.name());
                host.refuseWrites(bucket.records(), false);
            }
        }
    }

    /** Deletes a stored index that no handle has declared, and returns whether it existed. */
    boolean drop(String name) {
        synchronized (bucket) {
            if (layout.find(name) != null) {
                throw new IllegalStateException(
                        "bucket '%s' is open with the index '%s'; drop the index before the bucket is opened, and remove it from the list"
                                .formatted(bucket.name(), name));
            }
            IndexRow row = bucket.rows().get(name);
            if (row != null) {
                bucket.write(batch -> {
                    batch.delete(bucket.types(), bucket.rowKey(name));
                    deleteEntries(batch, row);
                });
                publish(layout.indexes());
            }
            return row != null;
        }
    }

    /** Notes that the bucket was dropped. The caller holds the metadata lock. */
    void markDropped() {
        bucket.markDropped();
        layout = new Layout(List.of(), false);
    }

    private void publish(List<ActiveIndex> indexes) {
        assert Thread.holdsLock(bucket);
        layout = new Layout(indexes, !undeclared(indexes).isEmpty());
    }
}
