package dev.logkv.engine.memtable;

import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.Keys;
import dev.logkv.engine.base.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A copy-on-write node of a B+tree over the keys of one bucket in a memtable.
 *
 * <p>A leaf has one slot per key, with the number of the key's newest entry. An inner node has one
 * slot per child, with the number of an entry that has the child's first key. The keys stay in the
 * log. To avoid most reads of the log, a node stores the prefix that its keys share, and each slot
 * stores the four key bytes after the prefix. The node's first search loads these bytes from the
 * log, so that building a tree reads no key. Thread-safe.
 *
 * <p>An inner node's first child also receives all smaller keys, so its slot is not a lower bound.
 */
final class KeyNode {

    static final int SLOTS_MAX = 32;

    /** The maximum length of the stored common prefix, which bounds a node's size. */
    private static final int PREFIX_BYTES_MAX = 1024;

    /** Approximate heap bytes of a node without slots, and its parent's reference. */
    private static final int OBJECT_BYTES = 96;

    /**
     * The number of seeks that a leaf serves before it fills its slots with key bytes. These first
     * seeks use a plain binary search of the keys in the log. A plain search reads about five keys,
     * whereas filling the slots with key bytes reads all keys.
     */
    private static final int PLAIN_SEARCHES_MAX = 2;

    /** The number of plain binary searches of this leaf so far. A lost update is harmless. */
    private byte plainSearches;

    /**
     * The common prefix of this node's keys, or null until the slots have their key bytes. Racing
     * threads store the same values.
     */
    private volatile byte @Nullable [] prefix;

    /**
     * Whether the prefix and the slots were filled from keys with verified checksums. A verifying
     * reader that sees a stale false only reads the keys again.
     */
    private boolean isVerified;

    /**
     * The slots in key order: four key bytes in the high half, the entry number in the low half.
     */
    final long[] slots;

    /** The child for each slot, or null if this node is a leaf. */
    private final KeyNode @Nullable [] children;

    /** The greatest entry number in this subtree. */
    final int newest;

    /** The number of keys in this subtree. */
    final int keys;

    private KeyNode(long[] slots, KeyNode @Nullable [] children, int newest, int keys) {
        this.keys = keys;
        this.slots = slots;
        this.children = children;
        this.newest = newest;
    }

    /** Creates a node for a range of entry numbers, which are in key order. */
    static KeyNode of(int[] numbers, int from, int to, KeyNode @Nullable [] children) {
        long[] slots = new long[to - from];
        int newest = 0;
        int keys = 0;
        for (int i = 0; i < slots.length; i++) {
            slots[i] = numbers[from + i];
            newest = Math.max(newest, children == null ? numbers[from + i] : children[i].newest);
            keys += children == null ? 1 : children[i].keys;
        }
        return new KeyNode(slots, children, newest, keys);
    }

    /**
     * Reads the keys from the log, fills the slots with key bytes, and returns the common prefix.
     */
    private byte[] readKeys(EntryTable entries) {
        entries.touch(slots, 0, slots.length);
        MemorySegment log = entries.log();
        int last = slots.length - 1;
        long[] offsets = new long[last + 1];
        int[] lengths = new int[last + 1];
        for (int i = 0; i <= last; i++) {
            Operation key = entries.peek(number(i));
            offsets[i] = key.keyOffset();
            lengths[i] = key.keyBytes();
        }
        int firstBytes = Math.min(lengths[0], PREFIX_BYTES_MAX);
        int common =
                Keys.commonBytes(log, offsets[0], firstBytes, log, offsets[last], lengths[last]);
        long[] completed = new long[last + 1];
        for (int i = 0; i <= last; i++) {
            completed[i] =
                    slot(Keys.prefix(log, offsets[i] + common, lengths[i] - common), number(i));
        }
        byte[] shared = Bytes.copy(log, offsets[0], common);
        // Throw if a read from the mapping has failed, before wrong key bytes are stored.
        MappedReads.settle();
        System.arraycopy(completed, 0, slots, 0, slots.length);
        prefix = shared;
        isVerified = entries.verifies();
        return shared;
    }

    /** Returns a copy of this leaf with new slots, each from this leaf or from {@link #slotFor}. */
    KeyNode withSlots(long[] changed, int newestNumber) {
        return copy(changed, null, newestNumber, changed.length);
    }

    /**
     * Returns a copy of this inner node with the same number of children over the same key ranges.
     */
    KeyNode withChildren(KeyNode[] changed, int newestNumber, int addedKeys) {
        return copy(slots, changed, newestNumber, keys + addedKeys);
    }

    private KeyNode copy(long[] slots, KeyNode @Nullable [] children, int newest, int keys) {
        KeyNode copy = new KeyNode(slots, children, newest, keys);
        copy.isVerified = isVerified;
        copy.prefix = prefix;
        return copy;
    }

    boolean isLeaf() {
        return children == null;
    }

    KeyNode[] children() {
        return Objects.requireNonNull(children);
    }

    int size() {
        return slots.length;
    }

    int number(int index) {
        return (int) slots[index];
    }

    /**
     * Returns whether a key starts with this node's prefix. Call it only after a {@link #search}.
     */
    boolean sharesPrefix(byte[] key) {
        return compareToPrefix(key, Objects.requireNonNull(prefix)) == 0;
    }

    /** Returns the slot for a key that {@linkplain #sharesPrefix shares the prefix}. */
    long slotFor(byte[] key, int number) {
        return slot(Keys.prefix(key, Objects.requireNonNull(prefix).length), number);
    }

    /** Returns the index of a key, or the bitwise complement of the index at which it belongs. */
    int search(byte[] key, EntryTable entries) {
        byte[] known = this.prefix;
        byte[] prefix =
                known != null && (isVerified || !entries.verifies()) ? known : readKeys(entries);
        int outside = compareToPrefix(key, prefix);
        if (outside != 0) {
            return outside < 0 ? ~0 : ~slots.length;
        }
        long wanted = Keys.prefix(key, prefix.length) >>> Integer.SIZE;
        int low = 0;
        int high = slots.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = Long.compare(slots[middle] >>> Integer.SIZE, wanted);
            if (order == 0) {
                Operation other = entries.peek(number(middle));
                order =
                        Keys.compare(
                                other.bytes(),
                                other.keyOffset(),
                                other.keyBytes(),
                                key,
                                prefix.length);
            }
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return ~low;
    }

    /** Returns how many keys of this leaf are less than the given key. */
    int countBefore(byte[] key, EntryTable entries) {
        if (prefix != null || plainSearches++ >= PLAIN_SEARCHES_MAX) {
            int index = search(key, entries);
            return index < 0 ? ~index : index;
        }
        int low = 0;
        for (int high = slots.length; low < high; ) {
            int middle = (low + high) >>> 1;
            Operation other = entries.peek(number(middle));
            if (other.compareKeyTo(key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the index of the child to which a key belongs. */
    int childFor(byte[] key, EntryTable entries) {
        int index = search(key, entries);
        return index < 0 ? Math.max(0, ~index - 1) : index;
    }

    /** Returns the approximate heap usage without the children, in bytes. */
    long bytes() {
        return OBJECT_BYTES + (long) slots.length * Long.BYTES;
    }

    private static int compareToPrefix(byte[] key, byte[] prefix) {
        return Arrays.compareUnsigned(
                key, 0, Math.min(key.length, prefix.length), prefix, 0, prefix.length);
    }

    private static long slot(long keyBytes, int number) {
        return (keyBytes & -1L << Integer.SIZE) | number;
    }
}
