package dev.logkv.engine.memtable;

import dev.logkv.engine.codec.KeyHash;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.codec.Touched;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.EntryCursor;
import dev.logkv.engine.entry.KeyRange;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.OperationKind;
import dev.logkv.engine.entry.RangeDeletion;
import dev.logkv.engine.entry.RangeDeletionLog;
import dev.logkv.engine.entry.SkippingCursor;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An index over the operations of one log segment. It holds no key and no value: those are read
 * where they lie in the segment.
 *
 * <p><b>Entries.</b> Every operation of the segment has an entry, in the order of the log. Each
 * operation takes one sequence number and a segment's are contiguous, so entry number {@code i} has
 * sequence {@code firstSequence + i}; no sequence is stored, and "visible up to a sequence" is
 * "entry number up to a limit". An entry leads to the previous one on the same key: the versions of
 * a key are a chain, newest first. {@link VersionIndex} shortens it for old snapshots.
 *
 * <p><b>Slots.</b> A hash table with linear probing, 32 bits of hash and the newest entry of a key
 * in each slot ({@link MemtableLayout}). Equal tags are confirmed by comparing the key in the log.
 * Nothing is ever removed.
 *
 * <p><b>Range deletions.</b> The deletion of a range has an entry like every operation, so that the
 * numbers fit; but no slot leads to it, it is in no chain, and scans do not show it. {@link #find}
 * ignores range deletions: the reader compares {@link #findSequence} with {@link #rangeDeletions}.
 *
 * <p><b>Who may do what.</b> One thread at a time indexes: the caller holds the store's write lock.
 * Any number of threads find and open cursors meanwhile, without a lock that a writer would wait
 * for. What they rely on:
 *
 * <ol>
 *   <li>An entry is written once, before the slot that leads to it is stored with release. Readers
 *       load slots with acquire, so whatever link they meet leads to a complete entry, and to bytes
 *       of the log that were complete before {@link #index} was called.
 *   <li>Both arrays grow by copying, and the old one is left as it is. A reader loads {@link
 *       #slots} first, then a slot, then {@link #entries}: the array of entries was published
 *       before any slot led to an entry that only fits in it, so the link is within the array that
 *       the reader sees.
 *   <li>A reader in an outgrown array of slots misses only what was indexed after the copy. Its
 *       {@code sequenceMax} was published before it began, and whoever published it had indexed up
 *       to there and replaced the array first; so it misses nothing that it asks for.
 *   <li>A cursor loads {@link #entries} after its tree, for the same reason.
 *   <li>A range deletion is added before its entry is counted, and so before its sequence is
 *       published: a reader sees all up to its {@code sequenceMax}.
 *   <li>Memory is allocated before anything of an operation changes. When that fails, all that was
 *       indexed stays readable; the operations of the failed call that came first are in, but no
 *       sequence of theirs was published. The owner builds a new memtable from the log.
 * </ol>
 *
 * <p><b>Order.</b> Hashing keeps none, so that a put does not pay for it; {@link BucketOrder} sorts
 * for the cursors, on their threads, and only entries that were published.
 *
 * <p>After {@link #close}, and when the segment's mapping was closed, every access throws {@code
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

    /** How many entries there are, stored with release after the entry. */
    private final AtomicInteger count = new AtomicInteger();

    private volatile MemorySegment slots;
    private volatile MemorySegment entries;
    private volatile boolean hasRangeDeletions;

    // Of the writer alone.
    private final Operation operation = new Operation();
    private final Operation candidate = new Operation();
    private long keys;
    private int lastBucket = BucketOrders.NO_BUCKET;

    /** Written by the writer, read once this is sealed. */
    private long longBytes;

    /** Creates an empty index for which no value is long, as below. */
    public Memtable(MemtableMemory memory, MemorySegment log, long firstSequence, long hashSeed) {
        this(memory, log, firstSequence, hashSeed, Integer.MAX_VALUE);
    }

    /**
     * Creates an empty index.
     *
     * @param memory of this memtable alone, which closes it
     * @param log the segment, in native memory, at most 4 GiB
     * @param firstSequence sequence number of the first operation that will be indexed
     * @param hashSeed of {@link KeyHash}, the same that readers hash with
     * @param longFrom values of so many bytes or more are long: see {@link #longBytes}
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
                            "log segment of %,d bytes, at most %,d",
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
     * Indexes the next operations of the log. Readers can find them from now on, by a sequence that
     * covers them. The caller holds the write lock.
     *
     * @param from offset of the first
     * @param to offset after the last; everything between is whole operations that were checked
     * @throws OutOfMemoryError if the index cannot grow; see above
     */
    public void index(long from, long to) {
        long at = from;
        while (at < to) {
            operation.at(log, at);
            reserve();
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
        MappedReads.settle(); // the keys of earlier operations were read, too
    }

    /**
     * Finds the newest operation on a key that a reader may see; range deletions are not looked at.
     * Any thread; locks and allocates only if the key has versions that are too new.
     *
     * @param hash of the bucket and the key, with the seed of this memtable
     * @param sequenceMax the newest sequence to see, which was published
     * @return offset of the operation in {@link #log}, or -1 if there is none
     */
    public long find(long hash, int bucket, byte[] key, long sequenceMax) {
        long number = findNumber(hash, bucket, key, sequenceMax);
        return number < 0 ? -1 : offsetOfNumber(number);
    }

    /**
     * Finds the same operation as {@link #find}, for comparison with range deletions.
     *
     * @return sequence number of the operation, or -1 if there is none
     */
    public long findSequence(long hash, int bucket, byte[] key, long sequenceMax) {
        long number = findNumber(hash, bucket, key, sequenceMax);
        return number < 0 ? -1 : firstSequence + number;
    }

    /**
     * Returns whether there are range deletions, of any sequence. As long as there are none, what
     * {@link #find} finds is what counts.
     */
    public boolean hasRangeDeletions() {
        return hasRangeDeletions;
    }

    /** Returns the range deletions, to be read only. */
    public RangeDeletionLog rangeDeletions() {
        return rangeDeletions;
    }

    /**
     * Moves a view to the operation with a sequence number, whatever it is on, and returns the
     * view.
     *
     * @param sequence of an operation that is indexed and was published
     */
    public Operation operation(long sequence, Operation view) {
        return view.at(log, offsetOfNumber(sequence - firstSequence));
    }

    /**
     * Brings what {@link #find} will read of several keys into the cache, for all of them together.
     * May miss some and take others for them.
     *
     * @param hashes of all keys
     * @param left indexes of those that are looked for. Those that are not here are moved to the
     *     front
     * @param count how many these are
     * @return how many are not here
     */
    public int touch(long[] hashes, int[] left, int count) {
        MemorySegment slots = this.slots;
        long slotCount = slots.byteSize() / MemtableLayout.SLOT_BYTES;
        long sum = 0;
        for (int i = 0; i < count; i++) {
            long home = MemtableLayout.home(MemtableLayout.tag(hashes[left[i]]), slotCount);
            sum += MemtableLayout.get(slots, home);
        }
        int[] found = new int[count];
        int kept = 0;
        int here = 0;
        for (int i = 0; i < count; i++) {
            long link = newestLink(slots, slotCount, MemtableLayout.tag(hashes[left[i]]));
            if (link == 0) {
                left[kept++] = left[i];
            } else {
                found[here++] = (int) (link - 1);
            }
        }
        MemorySegment entries = this.entries;
        for (int i = 0; i < here; i++) {
            sum += MemtableLayout.get(entries, found[i]);
        }
        new EntryTable(log, entries).touch(found, 0, here);
        Touched.take(sum);
        return kept;
    }

    /** Returns the link to the newest entry with a tag, or 0 if there is none. */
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

    private long findNumber(long hash, int bucket, byte[] key, long sequenceMax) {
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
                    number = versions.newestBefore(numberEnd(sequenceMax), (int) number, table());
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
     * Returns a {@link TreeCursor} over a range, or null if its bucket has no entries. First sorts
     * what was written to the bucket since its last scan. Any thread; a writer does not wait for
     * it.
     *
     * @param sequenceMax the newest sequence to see, which was published
     */
    public @Nullable SkippingCursor scan(KeyRange range, long sequenceMax) {
        int numberEnd = numberEnd(sequenceMax);
        KeyNode root = tree(range.bucket(), numberEnd);
        return root == null
                ? null
                : new TreeCursor(root, table(), versions, firstSequence, numberEnd, range);
    }

    /**
     * Estimates the entries from one place to another in the same bucket, or to the bucket's end.
     */
    public double estimateKeys(BucketKey from, BucketKey to) {
        KeyNode root = tree(from.bucket(), count.getAcquire());
        byte[] end = to.bucket() == from.bucket() ? to.key() : null;
        return root == null ? 0 : KeyCount.estimate(root, from.key(), end, table());
    }

    /** Returns the greatest sequence number so far. */
    public long lastSequence() {
        return firstSequence + entries() - 1;
    }

    /**
     * Returns a cursor over all operations, of all buckets, in internal order: what a flush writes.
     *
     * @param sequenceMax as above
     */
    public EntryCursor cursor(long sequenceMax) {
        int numberEnd = numberEnd(sequenceMax);
        return new FlushCursor(table(), firstSequence, numberEnd);
    }

    /**
     * Returns how many operations are indexed: the entries of this memtable, versions of one key
     * counted each.
     */
    public long entries() {
        return count.getAcquire();
    }

    /**
     * Returns how many bytes of the log are the newest operations on their keys with a long value.
     * Once nothing is indexed any more.
     */
    public long longBytes() {
        return longBytes;
    }

    /**
     * Returns how much memory this takes beside the log, in bytes: off-heap, sorted order and range
     * deletions.
     */
    public long memoryBytes() {
        return memory.bytes() + orders.bytes() + versions.bytes() + rangeDeletions.bytes();
    }

    public long firstSequence() {
        return firstSequence;
    }

    /** Returns the segment that the offsets of this memtable are in. */
    public MemorySegment log() {
        return log;
    }

    /** Frees the memory. The log stays open: it has an owner of its own. */
    @Override
    public void close() {
        memory.close();
    }

    /** Returns how many entries a reader sees. */
    private int numberEnd(long sequenceMax) {
        return 1 + Math.clamp(sequenceMax - firstSequence, -1, count.getAcquire() - 1);
    }

    private @Nullable KeyNode tree(int bucket, int numberEnd) {
        BucketOrder order = numberEnd == 0 ? null : orders.of(bucket);
        return order == null ? null : order.upTo(numberEnd, this::table);
    }

    private EntryTable table() {
        return new EntryTable(log, entries);
    }

    private long offsetOfNumber(long number) {
        return MemtableLayout.offsetOf(MemtableLayout.get(entries, number));
    }

    private void add(long offset) {
        int number = count.getPlain();
        MemorySegment slots = this.slots;
        long slotCount = slots.byteSize() / MemtableLayout.SLOT_BYTES;
        long tag = MemtableLayout.tag(hashOfOperation());
        long position = MemtableLayout.home(tag, slotCount);
        long slot = MemtableLayout.get(slots, position);
        while (slot != 0 && !(MemtableLayout.tagOf(slot) == tag && isOnSameKey(slot))) {
            if (++position == slotCount) {
                position = 0;
            }
            slot = MemtableLayout.get(slots, position);
        }
        if (slot == 0) {
            keys++;
        } else {
            longBytes -= longBytes(candidate);
        }
        longBytes += longBytes(operation);
        MemtableLayout.set(
                entries, number, MemtableLayout.entry(MemtableLayout.linkOf(slot), offset));
        MemtableLayout.setRelease(slots, position, MemtableLayout.slot(tag, number + 1L));
        count.setRelease(number + 1);
    }

    /** Adds the operation to the range deletions, and an entry that nothing leads to. */
    private void addRangeDeletion(long offset) {
        int number = count.getPlain();
        RangeDeletion deletion = RangeDeletion.of(operation, firstSequence + number);
        rangeDeletions.add(deletion);
        hasRangeDeletions = true;
        MemtableLayout.set(entries, number, MemtableLayout.entry(0, offset));
        count.setRelease(number + 1);
    }

    private long longBytes(Operation operation) {
        return operation.valueBytes() >= longFrom ? operation.wholeBytes() : 0;
    }

    private long hashOfOperation() {
        return KeyHash.of(
                hashSeed, operation.bucket(), log, operation.keyOffset(), operation.keyBytes());
    }

    private boolean isOnSameKey(long slot) {
        long newest = MemtableLayout.get(entries, MemtableLayout.linkOf(slot) - 1);
        candidate.at(log, MemtableLayout.offsetOf(newest));
        return candidate.isOnKeyOf(operation);
    }

    /** Makes room for one more entry and one more key. */
    private void reserve() {
        long entriesBytes = entries.byteSize();
        if (count.getPlain() * MemtableLayout.ENTRY_BYTES == entriesBytes) {
            growEntries(entriesBytes);
        }
        if (MemtableLayout.isFull(keys, slots.byteSize() / MemtableLayout.SLOT_BYTES)) {
            growSlots();
        }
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
