package dev.logkv.engine.memtable;

import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.ReadSink;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.LogVerifier;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.RangeDeletionLog;
import dev.logkv.engine.base.entry.SkippingCursor;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory hash index of one log segment. It stores no keys or values; they are read in place
 * from the segment. It supports one writer and any number of concurrent readers.
 *
 * <p><b>Entries.</b> Every operation in the segment has an entry, in log order. A segment's
 * sequence numbers are contiguous, so entry {@code i} has sequence number {@code firstSequence +
 * i}. No sequence number is stored, and a visibility check compares entry numbers. Each entry links
 * to the previous one for the same key, so a key's versions form a chain, newest first. {@link
 * VersionIndex} speeds up long chains for old snapshots.
 *
 * <p><b>Slots.</b> The hash table uses linear probing. Each slot holds a tag (32 bits of the hash)
 * and the key's newest entry; see {@link MemtableLayout}. A matching tag is confirmed by comparing
 * the key in the log. Nothing is ever removed.
 *
 * <p><b>Range deletions.</b> A range deletion has an entry too, to keep the numbering contiguous,
 * but it is in no slot or chain, and scans do not return it. A reader compares the result of {@link
 * #findSequence} with {@link #rangeDeletions}.
 *
 * <p><b>Concurrency.</b> The writer holds the store's write lock. Readers look up keys and open
 * cursors concurrently, and take no lock that the writer would wait for. They rely on these
 * invariants:
 *
 * <ol>
 *   <li>An entry is written once, before the release store of the slot that links to it. Readers
 *       load slots with acquire, so every link they follow leads to a complete entry, and to log
 *       bytes that were complete before {@link #index} was called.
 *   <li>Both arrays grow by copying, and the old array stays unchanged. A reader loads {@link
 *       #slots}, then a slot, then {@link #entries}. A grown entry array is published before any
 *       slot links to an entry that only it contains, so the link is within the array that the
 *       reader sees.
 *   <li>A reader of an old slot array misses only entries that were indexed after the copy. Its
 *       {@code sequenceMax} was published before it started, and the writer indexes up to that
 *       number, replacing the array if needed, before it publishes. So the reader misses nothing
 *       that it may see.
 *   <li>A cursor loads {@link #entries} after its tree, so the array contains every entry that the
 *       tree refers to.
 *   <li>A range deletion is added before its entry is counted, and thus before its sequence number
 *       is published. A reader sees all range deletions up to its {@code sequenceMax}.
 *   <li>Memory is allocated before an operation changes anything. If allocation fails, everything
 *       indexed so far stays readable. Earlier operations of the failed call are indexed, but their
 *       sequence numbers are unpublished. The owner then rebuilds the memtable from the log.
 * </ol>
 *
 * <p><b>Key order.</b> The hash table is unordered, so puts do not pay for sorting. {@link
 * BucketOrder} sorts on demand, on the calling thread, and only published entries.
 *
 * <p>After {@link #close}, or once the segment is unmapped, every access throws {@code
 * IllegalStateException}.
 */
public final class Memtable implements AutoCloseable {

    private final MemtableMemory memory;
    private final MemorySegment log;
    private final long firstSequence;
    private final long hashSeed;
    private final int longFrom;
    private final BucketOrders orders = new BucketOrders();
    private final VersionIndex versions = new VersionIndex();
    private final RangeDeletionLog rangeDeletions = new RangeDeletionLog();

    /** The number of entries. Updated with a release store after each entry is written. */
    private final AtomicInteger count = new AtomicInteger();

    private volatile MemorySegment slots;
    private volatile MemorySegment entries;
    private volatile boolean hasRangeDeletions;

    // Used by the writer only.
    private final Operation operation = new Operation();
    private final Operation candidate = new Operation();
    private final long[] nextHashes = new long[2 * EntryTable.BATCH];
    private long keys;
    private int lastBucket = BucketOrders.NO_BUCKET;

    /**
     * The log bytes of live operations with large values. Read only once this memtable is sealed.
     */
    private long longBytes;

    /** Creates an empty memtable that counts no value as large. */
    public Memtable(MemtableMemory memory, MemorySegment log, long firstSequence, long hashSeed) {
        this(memory, log, firstSequence, hashSeed, Integer.MAX_VALUE);
    }

    /**
     * Creates an empty memtable.
     *
     * @param memory owned by this memtable, which closes it
     * @param log the segment, in native memory, at most 4 GiB
     * @param firstSequence the sequence number of the first operation that will be indexed
     * @param hashSeed the {@link KeyHash} seed, which readers must also use
     * @param longFrom the size in bytes from which a value counts as large, see {@link #longBytes}
     */
    public Memtable(
            MemtableMemory memory,
            MemorySegment log,
            long firstSequence,
            long hashSeed,
            int longFrom) {
        if (log.byteSize() > MemtableLayout.LOG_BYTES_MAX) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "the log segment has %,d bytes; must be at most %,d",
                            log.byteSize(),
                            MemtableLayout.LOG_BYTES_MAX));
        }
        this.memory = memory;
        this.log = log.asReadOnly();
        this.firstSequence = firstSequence;
        this.hashSeed = hashSeed;
        this.longFrom = longFrom;
        this.slots = memory.slots();
        this.entries = memory.entries();
    }

    /**
     * Indexes the next operations of the log. Readers find them once their sequence numbers are
     * published. The caller holds the write lock.
     *
     * @param from the offset of the first operation
     * @param to the offset after the last one; the range must consist of complete, validated
     *     operations
     * @throws OutOfMemoryError if the memtable cannot grow; see the class comment
     */
    public void index(long from, long to) {
        long at = from;
        long touched = from;
        while (at < to) {
            operation.at(log, at);
            if (at >= touched && operation.end() < to) {
                touched = touchFrom(at, to);
            }
            if (count.getPlain() * MemtableLayout.ENTRY_BYTES == entries.byteSize()) {
                growEntries(entries.byteSize());
            }
            boolean isRange = operation.kind() == OperationKind.DELETE_RANGE;
            int bucket = isRange ? BucketOrders.NO_BUCKET : operation.bucket();
            if (bucket != lastBucket) {
                orders.switchTo(bucket, count.getPlain());
                lastBucket = bucket;
            }
            if (isRange) {
                addRangeDeletion(at);
            } else {
                add(at);
            }
            at = operation.end();
        }
        // Throw if a read from the mapping has failed. Indexing also reads the keys of earlier
        // operations, whose pages may have to come from disk.
        MappedReads.settle();
    }

    /**
     * Prefetches the slots and entries that are needed to index the next few operations of a batch.
     * Returns the log offset after those operations.
     */
    private long touchFrom(long from, long to) {
        long at = from;
        int count = 0;
        for (; at < to && count < nextHashes.length; at = candidate.end()) {
            candidate.at(log, at);
            nextHashes[count++] =
                    KeyHash.of(
                            hashSeed,
                            candidate.bucket(),
                            log,
                            candidate.keyOffset(),
                            candidate.keyBytes());
        }
        touch(nextHashes, count);
        return at;
    }

    /**
     * Finds the newest visible operation on a key, ignoring range deletions and without verifying
     * it, for conflict checks and compactions. Thread-safe. Locks and allocates only if the key has
     * versions that are too new.
     *
     * @param hash the hash of the bucket and key, with this memtable's seed
     * @param sequenceMax the newest sequence number to see, which must be published
     * @return sequence number of the operation, or -1 if there is none
     */
    public long findSequence(long hash, int bucket, byte[] key, long sequenceMax) {
        return findSequence(hash, bucket, key, sequenceMax, null);
    }

    /**
     * Like {@link #findSequence(long, int, byte[], long)}, with checksum verification.
     *
     * @param verifier verifies each operation before its key is compared; null to trust the log
     */
    public long findSequence(
            long hash, int bucket, byte[] key, long sequenceMax, @Nullable LogVerifier verifier) {
        long number = findNumber(hash, bucket, key, sequenceMax, verifier);
        return number < 0 ? -1 : firstSequence + number;
    }

    /**
     * Returns whether this memtable has any range deletion, visible or not. If it has none, the
     * result of {@link #findSequence} is final.
     */
    public boolean hasRangeDeletions() {
        return hasRangeDeletions;
    }

    /** Returns the range deletions, which the caller must not modify. */
    public RangeDeletionLog rangeDeletions() {
        return rangeDeletions;
    }

    /**
     * Positions {@code view} at the operation with a sequence number, and returns {@code view}.
     *
     * @param sequence the published sequence number of an indexed operation
     */
    public Operation operation(long sequence, Operation view) {
        return view.at(log, offsetOfNumber(sequence - firstSequence));
    }

    /** Verifies the operation with a published sequence number. */
    public void verify(long sequence, LogVerifier verifier) {
        table(verifier).verify((int) (sequence - firstSequence), true);
    }

    /**
     * Prefetches what {@link #findSequence} will read for several keys, so that their cache misses
     * overlap. It compares only hash tags, so it may prefetch a different key's entry.
     *
     * @param count the number of hashes
     */
    public void touch(long[] hashes, int count) {
        MemorySegment slots = this.slots;
        long slotCount = slots.byteSize() / MemtableLayout.SLOT_BYTES;
        long sum = 0;
        for (int i = 0; i < count; i++) {
            long home = MemtableLayout.home(MemtableLayout.tag(hashes[i]), slotCount);
            sum += MemtableLayout.get(slots, home);
        }
        int[] found = new int[count];
        int here = 0;
        for (int i = 0; i < count; i++) {
            long link = newestLink(slots, slotCount, MemtableLayout.tag(hashes[i]));
            if (link != 0) {
                found[here++] = (int) (link - 1);
            }
        }
        MemorySegment entries = this.entries;
        for (int i = 0; i < here; i++) {
            sum += MemtableLayout.get(entries, found[i]);
        }
        new EntryTable(log, entries, null).touch(found, 0, here);
        ReadSink.take(sum);
    }

    /**
     * Returns the link (entry number plus 1) to the newest entry with a tag, or 0 if there is none.
     */
    private static long newestLink(MemorySegment slots, long slotCount, long tag) {
        long position = MemtableLayout.home(tag, slotCount);
        while (true) {
            long slot = MemtableLayout.getAcquire(slots, position);
            if (slot == 0 || MemtableLayout.tagOf(slot) == tag) {
                return MemtableLayout.linkOf(slot);
            }
            if (++position == slotCount) {
                position = 0;
            }
        }
    }

    private long findNumber(
            long hash, int bucket, byte[] key, long sequenceMax, @Nullable LogVerifier verifier) {
        long numberMax = sequenceMax - firstSequence;
        MemorySegment slots = this.slots;
        long slotCount = slots.byteSize() / MemtableLayout.SLOT_BYTES;
        long tag = MemtableLayout.tag(hash);
        long position = MemtableLayout.home(tag, slotCount);
        while (true) {
            long slot = MemtableLayout.getAcquire(slots, position);
            if (slot == 0) {
                return -1;
            }
            if (MemtableLayout.tagOf(slot) == tag) {
                long number = MemtableLayout.linkOf(slot) - 1;
                if (number > numberMax) {
                    number =
                            versions.newestBefore(
                                    numberEnd(sequenceMax), (int) number, table(verifier));
                }
                if (verifier != null && number >= 0) {
                    table(verifier).verify((int) number, true);
                }
                if (number >= 0 && Operation.isOn(log, offsetOfNumber(number), bucket, key)) {
                    return number;
                }
            }
            if (++position == slotCount) {
                position = 0;
            }
        }
    }

    /**
     * Returns a {@link TreeCursor} over a range, or null if the range's bucket has no entries.
     * First sorts the entries that were written to the bucket since its last scan. Thread-safe, and
     * never blocks the writer. It verifies nothing, and serves conflict checks.
     *
     * @param sequenceMax the newest sequence number to see, which must be published
     */
    public @Nullable SkippingCursor scan(KeyRange range, long sequenceMax) {
        return scan(range, sequenceMax, null);
    }

    /**
     * Like {@link #scan(KeyRange, long)}, with checksum verification.
     *
     * @param verifier verifies each operation that is sorted, compared or returned; null to trust
     *     the log
     */
    public @Nullable SkippingCursor scan(
            KeyRange range, long sequenceMax, @Nullable LogVerifier verifier) {
        int numberEnd = numberEnd(sequenceMax);
        KeyNode root = tree(range.bucket(), numberEnd, verifier);
        return root == null
                ? null
                : new TreeCursor(root, table(verifier), versions, firstSequence, numberEnd, range);
    }

    /**
     * Sorts one bucket that has more than {@code unsortedMax} unsorted entries, so that its next
     * scan need not. Like {@link #scan}, this is thread-safe and never blocks the writer.
     *
     * @param isWanted tests whether the bucket with a given id may be sorted
     * @return false if no bucket needed sorting
     */
    public boolean sortAhead(
            IntPredicate isWanted, int unsortedMax, long sequenceMax, LogVerifier verifier) {
        int numberEnd = numberEnd(sequenceMax);
        for (BucketOrder order : orders.all()) {
            if (isWanted.test(order.bucket) && order.unsorted(numberEnd) > unsortedMax) {
                var ignored = tree(order.bucket, numberEnd, verifier);
                return true;
            }
        }
        return false;
    }

    /** Estimates the number of keys in a range. Only the bucket of {@code from} is counted. */
    public double estimateKeys(BucketKey from, BucketKey to, @Nullable LogVerifier verifier) {
        KeyNode root = tree(from.bucket(), count.getAcquire(), verifier);
        byte[] end = to.bucket() == from.bucket() ? to.key() : null;
        return root == null ? 0 : KeyCount.estimate(root, from.key(), end, table(verifier));
    }

    /** Returns the greatest sequence number so far. */
    public long lastSequence() {
        return firstSequence + entries() - 1;
    }

    /**
     * Returns a cursor over all operations of all buckets in internal order, for a flush.
     *
     * @param sequenceMax the newest sequence number to include, which must be published
     */
    public EntryCursor cursor(long sequenceMax) {
        int numberEnd = numberEnd(sequenceMax);
        return new FlushCursor(table(null), firstSequence, numberEnd);
    }

    /** Returns the number of indexed operations, counting every version of a key. */
    public long entries() {
        return count.getAcquire();
    }

    /**
     * Returns the log bytes of the operations that have a large value and are the newest on their
     * key. Call it only after the memtable is sealed.
     */
    public long longBytes() {
        return longBytes;
    }

    /**
     * Returns the memory usage in bytes, excluding the log: the off-heap arrays, the sorted order,
     * the version index and the range deletions.
     */
    public long memoryBytes() {
        return memory.bytes() + heapBytes();
    }

    /** Returns the part of {@link #memoryBytes} that is not allocated in advance. */
    public long heapBytes() {
        return orders.bytes() + versions.bytes() + rangeDeletions.bytes();
    }

    public long firstSequence() {
        return firstSequence;
    }

    /** Frees the memory. The log segment stays open, because this memtable does not own it. */
    @Override
    public void close() {
        memory.close();
    }

    /** Returns how many entries are visible to a reader at {@code sequenceMax}. */
    private int numberEnd(long sequenceMax) {
        return 1 + Math.clamp(sequenceMax - firstSequence, -1, count.getAcquire() - 1);
    }

    private @Nullable KeyNode tree(int bucket, int numberEnd, @Nullable LogVerifier verifier) {
        BucketOrder order = numberEnd == 0 ? null : orders.of(bucket);
        return order == null ? null : order.upTo(numberEnd, () -> table(verifier));
    }

    private EntryTable table(@Nullable LogVerifier verifier) {
        return new EntryTable(log, entries, verifier);
    }

    private long offsetOfNumber(long number) {
        return MemtableLayout.offsetOf(MemtableLayout.get(entries, number));
    }

    /**
     * Adds the current operation to the hash table. This method is deliberately long, so that the
     * JIT compiler does not inline it into each of its callers.
     */
    private void add(long offset) {
        if (MemtableLayout.isFull(keys, slots.byteSize() / MemtableLayout.SLOT_BYTES)) {
            growSlots();
        }
        int number = count.getPlain();
        MemorySegment slots = this.slots;
        long slotCount = slots.byteSize() / MemtableLayout.SLOT_BYTES;
        long hash =
                KeyHash.of(
                        hashSeed,
                        operation.bucket(),
                        log,
                        operation.keyOffset(),
                        operation.keyBytes());
        long tag = MemtableLayout.tag(hash);
        long position = MemtableLayout.home(tag, slotCount);
        long slot;
        while ((slot = MemtableLayout.get(slots, position)) != 0) {
            if (MemtableLayout.tagOf(slot) == tag) {
                long newest = MemtableLayout.get(entries, MemtableLayout.linkOf(slot) - 1);
                if (candidate.at(log, MemtableLayout.offsetOf(newest)).isOnKeyOf(operation)) {
                    longBytes -= candidate.valueBytes() >= longFrom ? candidate.inlineBytes() : 0;
                    break;
                }
            }
            position = position + 1 == slotCount ? 0 : position + 1;
        }
        keys += slot == 0 ? 1 : 0;
        longBytes += operation.valueBytes() >= longFrom ? operation.inlineBytes() : 0;
        MemtableLayout.set(
                entries, number, MemtableLayout.entry(MemtableLayout.linkOf(slot), offset));
        MemtableLayout.setRelease(slots, position, MemtableLayout.slot(tag, number + 1L));
        count.setRelease(number + 1);
    }

    /** Adds the current operation to the range deletions, with an entry that no slot links to. */
    private void addRangeDeletion(long offset) {
        int number = count.getPlain();
        RangeDeletion deletion = RangeDeletion.of(operation, firstSequence + number);
        rangeDeletions.add(deletion);
        hasRangeDeletions = true;
        MemtableLayout.set(entries, number, MemtableLayout.entry(0, offset));
        count.setRelease(number + 1);
    }

    private void growEntries(long entriesBytes) {
        MemorySegment grown = memory.allocate(2 * entriesBytes);
        MemorySegment.copy(entries, 0, grown, 0, entriesBytes);
        entries = grown;
    }

    private void growSlots() {
        MemorySegment old = slots;
        MemorySegment grown = memory.allocate(2 * old.byteSize());
        long oldCount = old.byteSize() / MemtableLayout.SLOT_BYTES;
        assert keys < oldCount : "a probe needs an empty slot to end";
        long grownCount = 2 * oldCount;
        for (long i = 0; i < oldCount; i++) {
            long slot = MemtableLayout.get(old, i);
            if (slot != 0) {
                long position = MemtableLayout.home(MemtableLayout.tagOf(slot), grownCount);
                while (MemtableLayout.get(grown, position) != 0) {
                    if (++position == grownCount) {
                        position = 0;
                    }
                }
                MemtableLayout.set(grown, position, slot);
            }
        }
        slots = grown;
    }
}
