package dev.logkv.engine.store;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.JoinedRanges;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.PersistentMap;
import dev.logkv.engine.store.read.Gap;
import dev.logkv.engine.store.read.Gaps;
import dev.logkv.engine.store.read.Overlay;
import dev.logkv.engine.store.write.WrittenKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An index of a transaction's uncommitted writes, so that it can read them, like RocksDB's
 * WriteBatchWithIndex. The values stay in the batch. A cursor keeps the immutable {@link #puts} and
 * {@link #overlay}, so it does not see later writes. Not thread-safe.
 */
final class OwnWrites {

    /**
     * A put or a delete.
     *
     * @param valueFrom the offset of the value in the batch
     */
    record Write(boolean isPut, int valueFrom, int valueBytes, long expiryMillis) {

        boolean isLiveAt(long nowMillis) {
            return isPut && expiryMillis > nowMillis;
        }
    }

    private static final Write DELETED = new Write(false, 0, 0, Operation.NEVER);

    private record Put(BucketKey place, Write write) {}

    /** The puts that the transaction has not deleted again, except {@link #putsToIndex}. */
    private PersistentMap<Write> puts = new PersistentMap<>();

    /** The latest puts, buffered so that a transaction that only writes never sorts them. */
    private final List<Put> putsToIndex = new ArrayList<>();

    private final Set<BucketKey> deletedKeys = new HashSet<>();
    private final JoinedRanges deletedRanges = new JoinedRanges();

    /** Deleted ranges that are added to {@link #deletedRanges} lazily. */
    private final List<KeySpan> rangesToJoin = new ArrayList<>();

    /**
     * The ranges that the transaction's scans skip: its deletions, which scans merge if no live key
     * is between them. Point reads must not use these ranges, because they also cover absent keys
     * that the transaction did not delete, and a read of such a key must be checked for conflicts.
     */
    private Gaps hidden = Gaps.NONE;

    // Deletions since the last scan, buffered so that a transaction without scans never sorts them.
    private final List<BucketKey> keysToHide = new ArrayList<>();
    private final List<Gap> rangesToHide = new ArrayList<>();

    /**
     * Records an operation that was added to the batch. The key is retained and must not change.
     */
    void add(byte kind, int bucket, byte[] key, byte[] value, int valueFrom, long expiryMillis) {
        BucketKey place = new BucketKey(bucket, key);
        if (OperationKind.isPut(kind)) {
            putsToIndex.add(new Put(place, new Write(true, valueFrom, value.length, expiryMillis)));
        } else if (kind == OperationKind.DELETE) {
            PersistentMap<Write> left = puts().get(place) == null ? puts : puts.without(place);
            deletedKeys.add(place);
            keysToHide.add(place);
            puts = left;
        } else {
            BucketKey end = BucketKey.endOfDeletion(bucket, value.clone());
            PersistentMap<Write> left = putsOutside(place, end);
            rangesToJoin.add(new KeySpan(place, end));
            rangesToHide.add(Gap.hidden(place, end));
            puts = left;
        }
    }

    private PersistentMap<Write> putsOutside(BucketKey from, BucketKey to) {
        PersistentMap<Write> left = puts();
        PersistentMap.Node<Write> put = left.ceiling(from, true);
        while (put != null && put.key().compareTo(to) < 0) {
            left = left.without(put.key());
            put = left.ceiling(from, true);
        }
        return left;
    }

    /** Returns the transaction's newest write to a key, or null if it has not written the key. */
    @Nullable Write find(int bucket, byte[] key) {
        BucketKey place = new BucketKey(bucket, key);
        Write put = puts().get(place);
        if (put != null) {
            return put;
        }
        return deletedKeys.contains(place) || deletedRanges().contains(place) ? DELETED : null;
    }

    private JoinedRanges deletedRanges() {
        while (!rangesToJoin.isEmpty()) {
            deletedRanges.add(rangesToJoin.getLast().from(), rangesToJoin.getLast().to());
            rangesToJoin.removeLast();
        }
        return deletedRanges;
    }

    PersistentMap<Write> puts() {
        for (int i = 0; i < putsToIndex.size(); i++) {
            Put put = putsToIndex.get(i);
            puts = puts.with(put.place(), put.write());
        }
        putsToIndex.clear();
        return puts;
    }

    Overlay overlay() {
        // Insert in key order, because adjacent keys share most of their path in the tree.
        keysToHide.sort(null);
        keysToHide.forEach(key -> hidden = hidden.with(Gap.hidden(key, key.successor())));
        keysToHide.clear();
        rangesToHide.forEach(range -> hidden = hidden.with(range));
        rangesToHide.clear();
        return new Overlay(hidden, gap -> hidden = hidden.with(gap));
    }

    /** Returns all keys and ranges that the transaction writes. */
    WrittenKeys all() {
        WrittenKeys written = new WrittenKeys();
        puts.entries().forEach(put -> written.add(put.key()));
        putsToIndex.forEach(put -> written.add(put.place()));
        written.addAll(deletedKeys);
        deletedRanges()
                .all()
                .forEach(range -> written.addDeleted(range.getKey(), range.getValue()));
        return written;
    }
}
