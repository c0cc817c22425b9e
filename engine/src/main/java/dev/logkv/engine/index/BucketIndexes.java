package dev.logkv.engine.index;

import static java.util.Objects.requireNonNull;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.Load;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.engine.index.Layout.Live;
import dev.logkv.engine.index.Rows.IndexRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of one bucket, which all its typed handles in this process share. Thread-safe.
 *
 * <p>The invariant is that <em>a stored index whose row has the store's token has seen every write
 * to the bucket</em> since its build began. Each kind of writer keeps it:
 *
 * <ul>
 *   <li>A typed write maintains every index in the {@link Layout}, whichever handle has declared
 *       it, and first drops the stored indexes that none has.
 *   <li>A write of bytes is refused while the layout has an index. Otherwise it first revokes the
 *       tokens of the bucket's indexes.
 *   <li>An older release removes the store's token when it opens the store for writing. A restored
 *       or repaired store never had one.
 * </ul>
 *
 * <p>An index without the token is compared with the records before it is used again. So is one
 * that was built for other codecs, since the same bytes may now decode to other values.
 *
 * <p>A new index must not miss a write that is under way. Its layout is therefore published first,
 * and the bucket's row of codecs is rewritten afterwards. Every typed transaction watches that row
 * before it takes the layout, so it has the new layout, commits before the build, or conflicts.
 *
 * <p>Locks are taken in the order {@link #building}, {@link #direct}, this object's monitor.
 */
final class BucketIndexes {

    private static final long POLL_MILLIS = 50;

    private final TypedBuckets store;
    private final Host host;
    private final Bucket records;
    private final Bucket writable;
    private final byte[] codecsKey;

    /** Held while indexes are added, reset or built, and during a load. */
    private final ReentrantLock building = new ReentrantLock();

    /**
     * Shared by the writes that need no transaction, because the layout is empty and no thread
     * holds {@link #building}.
     */
    private final StampedLock direct = new StampedLock();

    final IndexTrust trust;

    /** Changed only under the monitor. Empty in a read-only store. */
    private volatile Layout layout = new Layout(List.of(), false);

    private volatile boolean isDropped;

    /** The recorded history, and the sequence number at which it was read. */
    private volatile @Nullable History history;

    private volatile long historyReadAt = -1;

    private final Ids ids = new Ids();

    BucketIndexes(TypedBuckets store, Bucket records) {
        this.store = store;
        this.host = store.host();
        this.records = records;
        this.writable = host.unguarded(records);
        this.trust = new IndexTrust(this, host);
        this.codecsKey = rowKey("");
        if (!host.isForReading()) {
            layout = new Layout(List.of(), !rows().isEmpty());
        }
        reload();
    }

    Host host() {
        return host;
    }

    /** Returns the handle for reading the records. */
    Bucket records() {
        return records;
    }

    /** Returns the handle for writing the records. */
    Bucket writable() {
        return writable;
    }

    Bucket types() {
        return store.types();
    }

    /** Returns the handle for writing index entries. */
    Bucket entries() {
        return store.entries();
    }

    /** Returns the handle for reading index entries. */
    Bucket storedEntries() {
        return host.db().bucket(TypedBuckets.INDEXES);
    }

    byte[] rowKey(String index) {
        return Rows.key(records.name(), index);
    }

    /** Returns what is recorded about the bucket's schemas, or null if nothing is. */
    @Nullable History history() {
        if (host.isForReading() && historyReadAt != host.sequence(null)) {
            reload();
        }
        return history;
    }

    /** Reads the history from the store. */
    synchronized void reload() {
        long sequence = host.sequence(null);
        Bucket types = host.db().findBucket(TypedBuckets.TYPES);
        history = History.read(types == null ? null : host.unguarded(types), records.name());
        historyReadAt = sequence;
    }

    /**
     * Records a history. A writer takes it after its watch, like the layout, so once the row of
     * codecs is rewritten, no write follows that was made under the earlier one.
     */
    synchronized void record(History next) {
        history = next;
        try {
            write(batch -> next.write(batch, types(), records.name()));
        } finally {
            reload();
        }
    }

    /**
     * Runs the trial of a migration while the open handles are refused, and records its beginning.
     * If the trial fails, they get their indexes back. The caller runs {@link #exclusively}.
     */
    void tryMigration(History begun, Runnable trial) {
        List<Declared> before = layout.indexes().stream().map(Live::declared).toList();
        try {
            synchronized (this) {
                if (history != null) {
                    history = begun;
                    write(this::touch);
                }
            }
            trial.run();
            record(begun);
        } catch (RuntimeException | Error e) {
            recover(
                    e,
                    () -> {
                        withdrawAll();
                        if (before.isEmpty()) {
                            withdrawUnbuilt(List.of());
                        } else {
                            registerAndBuild(before);
                        }
                    });
            recover(e, this::reload);
            throw e;
        }
        withdrawAll(); // their codecs are about to be wrong
    }

    private synchronized void withdrawAll() {
        publish(List.of());
    }

    /** Refuses a snapshot or a transaction that sees records from before a migration. */
    void checkMigrated(BucketView<?, ?> view, long sequence) {
        History now = history();
        if (now != null && now.run() != null && sequence < historyReadAt) {
            History then =
                    History.read(view.reader(host.db().bucket(TypedBuckets.TYPES)), records.name());
            if (then == null || then.isMigrating() || then.migration() != view.codecs.migration) {
                throw new IllegalStateException(
                        "bucket '%s' was migrated after this snapshot or transaction began"
                                .formatted(records.name()));
            }
        }
    }

    long nextId(boolean areKeys, @Nullable Durability durability) {
        checkWritable();
        checkExists();
        return ids.next(this, areKeys, durability);
    }

    /**
     * Runs an action while no other thread changes the codecs or the indexes. The monitor keeps a
     * virtual thread on its carrier, for those that open the bucket inside a monitor on Java 21.
     */
    <R> R exclusively(Supplier<R> action) {
        beginChange();
        try {
            synchronized (direct) {
                return action.get();
            }
        } finally {
            building.unlock();
        }
    }

    /**
     * Takes {@link #building}, and waits for the writes without a transaction. The wait must be
     * outside the monitor: on Java 21 it would keep the carrier that such a writer needs.
     */
    private void beginChange() {
        boolean isInterrupted = false;
        for (boolean isLocked = false; !isLocked; ) {
            try { // polls, because the first in the queue may have no carrier
                isLocked = building.tryLock(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        try {
            direct.unlockWrite(direct.writeLock());
        } catch (Throwable e) {
            building.unlock();
            throw e;
        }
    }

    /** Makes a transaction conflict with any later change of the layout; call it before writing. */
    void enlist(Transaction transaction) {
        checkWritable();
        host.watch(transaction, types(), codecsKey);
    }

    /** Returns the writer for one operation of an {@linkplain #enlist enlisted} transaction. */
    Upkeep upkeep(Transaction transaction) {
        Layout current = layout;
        return new Upkeep(
                this,
                (current.hasUndeclared() ? dropUndeclared() : current).indexes(),
                transaction);
    }

    /** Runs a write without a transaction and returns its result, or null if it needs one. */
    <R> @Nullable R writeDirectly(Supplier<@Nullable R> write) {
        long stamp = allowsDirectWrites() ? direct.tryReadLock() : 0;
        if (stamp == 0) {
            return null;
        }
        try {
            return allowsDirectWrites() ? write.get() : null;
        } finally {
            direct.unlockRead(stamp);
        }
    }

    private boolean allowsDirectWrites() {
        return !building.isLocked() && layout.isEmpty();
    }

    private synchronized Layout dropUndeclared() {
        if (layout.hasUndeclared()) {
            Map<String, IndexRow> undeclared = rows();
            layout.indexes().forEach(live -> undeclared.remove(live.name()));
            write(
                    batch ->
                            undeclared.forEach(
                                    (name, row) -> {
                                        batch.delete(types(), rowKey(name));
                                        batch.deleteRange(entries(), Range.prefix(row.prefix()));
                                    }));
            layout = new Layout(layout.indexes(), false);
            if (!undeclared.isEmpty()) {
                host.warn(
                        "the indexes %s of bucket '%s' were dropped, because it was opened without them and is now written to"
                                .formatted(undeclared.keySet(), records.name()));
            }
        }
        return layout;
    }

    /**
     * Returns the index in the layout if it is built and right for a declaration, otherwise null.
     */
    @Nullable Live ifTrusted(Declared declared) {
        Live live = layout.find(declared.name());
        return live != null && live.row().isBuilt() && live.row().id() == declared.trustedId
                ? live
                : null;
    }

    /**
     * Fails a transaction with writes that reads an index from before a rebuild. Its writes may
     * have gone to the new index, so its queries would miss them, and its commit would conflict.
     */
    void checkNotRebuilt(Live read, Transaction transaction) {
        Live written = layout.find(read.name());
        if (transaction.count() > 0 && written != null && written.row().id() != read.row().id()) {
            throw host.conflict(
                    transaction,
                    read.declared()
                            + " was rebuilt after this transaction began: run the transaction again");
        }
    }

    String notBuilt(Declared declared) {
        return isDropped
                ? "bucket '" + records.name() + "' was dropped"
                : declared
                        + " is not built, or was replaced by another version: open the bucket with"
                        + " it in a writable store, and call buildIndexes";
    }

    /** Adds the indexes of a new handle to the layout, and builds those that are not deferred. */
    void declare(List<Declared> indexes) {
        if (host.isForReading()) {
            Bucket types = host.db().findBucket(TypedBuckets.TYPES);
            for (Declared declared : indexes) {
                byte[] row = types == null ? null : types.get(rowKey(declared.name()));
                if (row != null) {
                    trust.admits(declared, Rows.INDEXES.decode(row));
                }
            }
        } else if (!replaceFunctions(indexes)) {
            exclusively(
                    () -> {
                        RecordCodecs<?, ?> codecs = indexes.getFirst().codecs();
                        if (!codecs.isTrial()) {
                            codecs.check(history); // a migration may have had the lock
                        }
                        registerAndBuild(indexes);
                        return indexes;
                    });
        }
    }

    private void registerAndBuild(List<Declared> indexes) {
        List<String> known = layout.indexes().stream().map(Live::name).toList();
        try {
            register(indexes);
            build(
                    indexes.stream()
                            .filter(each -> !each.index().isDeferred())
                            .map(Declared::name)
                            .toList(),
                    ProgressListener.NONE);
        } catch (RuntimeException | Error e) {
            recover(e, () -> withdrawUnbuilt(known));
            throw e;
        }
    }

    /**
     * Takes over the functions and the codec of the newest handle, which can read most records.
     *
     * @return whether nothing else needs to be done for these indexes
     */
    private synchronized boolean replaceFunctions(List<Declared> indexes) {
        boolean isDone = true;
        for (Declared declared : indexes) {
            Live live = layout.find(declared.name());
            if (live != null && trust.admits(declared, live.row())) {
                layout =
                        new Layout(
                                layout.with(new Live(declared, live.row())),
                                layout.hasUndeclared());
                isDone &= live.row().isBuilt() || declared.index().isDeferred();
            } else {
                isDone = false;
            }
        }
        return isDone;
    }

    /** Puts each index into the layout, with its stored content if that can be trusted. */
    private synchronized void register(List<Declared> indexes) {
        checkExists();
        host.refuseWrites(records, true);
        store.entries(); // creates the bucket
        long token = host.ensureToken();
        Map<String, IndexRow> rows = rows();
        var fresh = new ArrayList<Declared>();
        var untrusted = new ArrayList<Live>();
        for (Declared declared : indexes) {
            Live live = layout.find(declared.name());
            IndexRow row = rows.get(declared.name());
            if (live != null
                    && live.declared().equals(declared)
                    && live.row().id() == declared.trustedId
                    && declared.isStampOf(live.row())) {
                continue;
            }
            if (row == null || !declared.matches(row)) {
                fresh.add(declared);
            } else if (trust.admits(declared, row)) {
                publish(layout.with(new Live(declared, row)));
            } else if (row.isBuilt() && (row.hasToken(token) || !declared.index().isDeferred())) {
                untrusted.add(new Live(declared, row.withToken(token)));
            } else {
                fresh.add(declared);
            }
        }
        IndexCheck check = compare(untrusted);
        Layout next = layout;
        for (Live live : untrusted) {
            if (check.problems.containsKey(live.name())) {
                host.warn(
                        live.declared()
                                + " has missed a write or a change of its codecs, and is rebuilt");
                fresh.add(live.declared());
            } else {
                IndexRow row = live.declared().stamped(live.row(), check.omitted == null);
                write(batch -> put(batch, live.name(), row));
                live.declared().trustedId = row.id();
                next = new Layout(next.with(new Live(live.declared(), row)), true);
            }
        }
        publish(next.indexes());
        if (check.omitted != null && check.problems.isEmpty()) {
            host.warn(check.omitted);
        }
        reset(fresh, token);
    }

    /**
     * Compares indexes while no write runs. Writers then wait in {@link #dropUndeclared} until the
     * caller leaves the monitor, by when it has published what they must maintain.
     */
    private IndexCheck compare(List<Live> indexes) {
        if (!indexes.isEmpty()) {
            layout = new Layout(layout.indexes(), true);
            write(this::touch); // follows each write that was accepted before
        }
        try (Snapshot snapshot = host.db().snapshot()) {
            return new IndexCheck(this, snapshot, indexes);
        }
    }

    /** Keeps the indexes of a handle that failed to open from affecting the others. */
    private synchronized void withdrawUnbuilt(List<String> known) {
        publish(
                layout.indexes().stream()
                        .filter(live -> live.row().isBuilt() || known.contains(live.name()))
                        .toList());
        if (layout.indexes().isEmpty()) {
            store.revoke(records.name());
            host.refuseWrites(records, false);
        }
    }

    /** Replaces indexes with empty ones, which writers maintain from now on. */
    private synchronized void reset(List<Declared> indexes, long token) {
        if (indexes.isEmpty()) {
            return;
        }
        Map<String, IndexRow> old = rows();
        old.keySet().retainAll(indexes.stream().map(Declared::name).toList());
        // Writers abandon the old entries before those are deleted, and a crash may intervene.
        write(batch -> old.forEach((name, row) -> put(batch, name, row.withToken(Host.NO_TOKEN))));
        List<Live> fresh =
                indexes.stream()
                        .map(each -> new Live(each, each.newRow(store.newId(), token)))
                        .toList();
        for (Live live : fresh) {
            live.declared().trustedId = live.row().id();
            publish(layout.with(live));
        }
        write(
                batch -> {
                    touch(batch);
                    old.values()
                            .forEach(
                                    row ->
                                            batch.deleteRange(
                                                    entries(), Range.prefix(row.prefix())));
                    for (Live live : fresh) {
                        batch.deleteRange(entries(), Range.prefix(live.prefix()));
                        put(batch, live.name(), live.row());
                    }
                });
    }

    /** Builds all indexes that are not built, after discarding the content of all if asked to. */
    void build(boolean isAnew, ProgressListener progress) {
        checkWritable();
        beginChange();
        try {
            checkExists();
            if (isAnew) {
                resetAll(host.token());
            }
            build(layout.indexes().stream().map(Live::name).toList(), progress);
        } finally {
            building.unlock();
        }
    }

    private void build(List<String> names, ProgressListener progress) {
        long token = host.token();
        Map<String, IndexRow> rows = rows();
        var broken = new ArrayList<Declared>(); // by a load, or by a reset that has failed
        for (Live live : unbuilt(names)) {
            IndexRow row = rows.get(live.name());
            if (row == null || row.id() != live.row().id() || !row.hasToken(token)) {
                broken.add(live.declared());
            }
        }
        reset(broken, token);
        List<Live> unbuilt = unbuilt(names);
        Map<String, IndexRow> positions = rows();
        unbuilt.stream()
                .map(live -> requireNonNull(positions.get(live.name())).next())
                .map(next -> next == null ? new byte[0] : next)
                .min(Arrays::compareUnsigned)
                .ifPresent(
                        start ->
                                new Steps(this, new IndexBuild(this, unbuilt))
                                        .run(start, progress, () -> built(unbuilt)));
    }

    private List<Live> unbuilt(List<String> names) {
        return layout.indexes().stream()
                .filter(live -> !live.row().isBuilt() && names.contains(live.name()))
                .toList();
    }

    /** Opens indexes to queries, once their last step is committed. */
    private synchronized void built(List<Live> indexes) {
        checkExists();
        for (Live done : indexes) {
            Declared newest = requireNonNull(layout.find(done.name())).declared();
            publish(layout.with(new Live(newest, done.row().withNext(null))));
        }
    }

    /** Runs a bulk load, and builds all indexes anew. */
    long load(Consumer<Load> source) {
        checkWritable();
        boolean[] isReset = {false};
        beginChange();
        try {
            long count;
            try {
                count =
                        writable.load(
                                load -> {
                                    source.accept(load);
                                    dropUndeclared();
                                    isReset[0] = true;
                                    resetAll(Host.NO_TOKEN); // the records are about to bypass them
                                });
            } catch (RuntimeException e) {
                if (isReset[0]) {
                    recover(e, () -> build(false, ProgressListener.NONE));
                }
                throw e;
            }
            build(false, ProgressListener.NONE);
            return count;
        } finally {
            building.unlock();
        }
    }

    private static void recover(Throwable failure, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    private void resetAll(long token) {
        reset(layout.indexes().stream().map(Live::declared).toList(), token);
    }

    /** Notes that the bucket was dropped. The caller holds the monitor. */
    void dropped() {
        isDropped = true;
        layout = new Layout(List.of(), false);
    }

    private void publish(List<Live> indexes) {
        Set<String> undeclared = rows().keySet();
        indexes.forEach(live -> undeclared.remove(live.name()));
        layout = new Layout(indexes, !undeclared.isEmpty());
    }

    /** Returns the stored indexes by name. */
    private Map<String, IndexRow> rows() {
        var rows = new LinkedHashMap<String, IndexRow>();
        Rows.indexes(types(), records.name())
                .forEach((names, row) -> rows.put((String) names.getLast(), row));
        return rows;
    }

    /** Rewrites the row of codecs, which every typed transaction watches. */
    private void touch(Batch batch) {
        batch.put(types(), codecsKey, requireNonNull(types().get(codecsKey)));
    }

    private void put(Batch batch, String index, IndexRow row) {
        batch.put(types(), rowKey(index), Rows.INDEXES.encode(row));
    }

    /** Writes rows. The caller holds the monitor, so that none outlives a drop of the bucket. */
    void write(Consumer<Batch> operations) {
        checkExists();
        host.write(operations);
    }

    private void checkWritable() {
        if (host.isForReading()) {
            throw new LogKVException.ReadOnly();
        }
    }

    private void checkExists() {
        if (isDropped) {
            throw new IllegalStateException("bucket '" + records.name() + "' was dropped");
        }
    }
}
