package dev.logkv.engine.memtable;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.entry.Keys;
import dev.logkv.engine.base.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * Sorts the entries of a memtable in internal order: by bucket, then by key, then newest first.
 *
 * <p><b>Algorithm.</b> An in-place MSD radix sort on <i>windows</i>. A window is eight bytes of a
 * key at some depth, loaded from the log once as a number and moved along with the entry number.
 * Bytes that are equal in all windows of a group are skipped. Small groups are finished by
 * insertion sort. If there are several buckets, the bucket id is the first window.
 *
 * <p>A larger group whose windows are all equal is partitioned around a pivot, the key in its
 * middle. Each key gets a number, its <i>split</i>, from the length of its common prefix with the
 * pivot and from how it compares. Smaller keys come first, by ascending prefix length; then the
 * keys equal to the pivot; then greater keys, by descending prefix length. Splits are sorted like
 * windows. Keys with the same split share that prefix, and are pushed on a stack to be sorted from
 * its end.
 *
 * <p><b>Cost.</b> A common prefix is read once and then skipped. Therefore, many versions of one
 * key, long common prefixes, and keys that are prefixes of each other cost little more than reading
 * them. The recursion is at most eleven deep, one level per sorted byte. Sorting takes 12 bytes per
 * entry, of which 4 are the result.
 */
final class EntrySorter {

    /** Groups of at most this many entries use insertion sort. */
    private static final int SMALL_GROUP = 32;

    /** This many entries or fewer are sorted without windows, which take longer to set up. */
    private static final int FEW = 4;

    /** The depth of the window that holds the bucket id. The key's first window is at depth 0. */
    private static final int BUCKET_DEPTH = -Long.BYTES;

    /** The split of a key that equals the pivot; keys are shorter than 2^16. */
    private static final long SPLIT_EQUAL = 1 << 16;

    /**
     * The split of a key greater than the pivot is this minus the length of their common prefix.
     */
    private static final long SPLIT_END = 2 * SPLIT_EQUAL;

    private static final int BYTE_VALUES = 256;

    private final MemorySegment log;
    private final EntryTable entries;
    private final int[] numbers;
    private final long[] windows;

    /**
     * The end offsets of the parts of a partitioned group, for each byte of a window and of a
     * split.
     */
    private final int[][] ends = new int[2 * Long.BYTES][];

    /**
     * For each byte value, the next free index in its part during {@link #partition}. Empty if the
     * entries are too few to be partitioned.
     */
    private final int[] nextFree;

    private final Operation left = new Operation();
    private final Operation right = new Operation();

    /** Groups to sort: from, to and depth of each. */
    private int[] stack = new int[3 * 16];

    private int stackSize;

    /** The length of the shortest key of the group whose windows were loaded last. */
    private int shortestBytes;

    /**
     * Whether {@link #loadWindows} has stopped at an entry of a second bucket. The entries must
     * then be sorted by bucket first.
     */
    private boolean bucketsDiffer;

    private EntrySorter(EntryTable entries, int[] numbers, int count) {
        this.log = entries.log();
        this.entries = entries;
        this.numbers = numbers;
        this.windows = new long[count];
        this.nextFree = new int[count > SMALL_GROUP ? BYTE_VALUES : 0];
    }

    /** Sorts the first {@code count} entry numbers of an array in place. */
    static void sort(EntryTable entries, int[] numbers, int count) {
        if (count <= FEW) {
            sortFew(entries, numbers, count);
        } else if (!isSorted(entries, numbers, count)) {
            new EntrySorter(entries, numbers, count).sort(count);
        }
    }

    /** Detects keys that were written in order. For random keys, it reads only two or three. */
    private static boolean isSorted(EntryTable entries, int[] numbers, int count) {
        Operation previous = entries.read(numbers[0], new Operation());
        for (int i = 1; i < count; i++) {
            Operation next = entries.peek(numbers[i]);
            if (!isBefore(previous, numbers[i - 1], next, numbers[i], 0)) {
                return false;
            }
            previous.copyFrom(next);
        }
        return true;
    }

    private static void sortFew(EntryTable entries, int[] numbers, int count) {
        Operation inserted = new Operation();
        for (int i = 1; i < count; i++) {
            int number = numbers[i];
            entries.read(number, inserted);
            int at = i;
            for (;
                    at > 0
                            && isBefore(
                                    inserted,
                                    number,
                                    entries.peek(numbers[at - 1]),
                                    numbers[at - 1],
                                    0);
                    at--) {
                numbers[at] = numbers[at - 1];
            }
            numbers[at] = number;
        }
    }

    private void sort(int count) {
        // Usually all entries are in one bucket. Starting with the key's first window then saves a
        // pass over the log.
        long first = loadWindows(0, count, 0);
        if (bucketsDiffer) {
            push(0, count, BUCKET_DEPTH);
        } else {
            sortByWindow(0, count, 0, 0, first);
        }
        while (stackSize > 0) {
            stackSize -= 3;
            int from = stack[stackSize];
            int to = stack[stackSize + 1];
            int depth = stack[stackSize + 2];
            long varying = loadWindows(from, to, depth);
            sortByWindow(from, to, depth, 0, varying);
        }
    }

    private void push(int from, int to, int depth) {
        if (stackSize == stack.length) {
            stack = Arrays.copyOf(stack, 2 * stackSize);
        }
        stack[stackSize] = from;
        stack[stackSize + 1] = to;
        stack[stackSize + 2] = depth;
        stackSize += 3;
    }

    /** Loads the windows of a group, and returns a number with a bit set wherever they differ. */
    private long loadWindows(int from, int to, int depth) {
        long varying = 0;
        shortestBytes = Integer.MAX_VALUE;
        int bucket = -1;
        bucketsDiffer = false;
        for (int i = from; i < to && !bucketsDiffer; i++) {
            if ((i - from) % EntryTable.BATCH == 0) {
                entries.touch(numbers, i, Math.min(i + EntryTable.BATCH, to));
            }
            Operation operation = at(left, i);
            shortestBytes = Math.min(shortestBytes, operation.keyBytes());
            bucketsDiffer = depth != BUCKET_DEPTH && bucket >= 0 && operation.bucket() != bucket;
            bucket = operation.bucket();
            windows[i] =
                    depth == BUCKET_DEPTH
                            ? operation.bucket()
                            : Keys.prefix(
                                    log,
                                    operation.keyOffset() + depth,
                                    operation.keyBytes() - depth);
            varying |= windows[i] ^ windows[from];
        }
        return varying;
    }

    /**
     * Sorts a group whose windows are equal before {@code firstByte}.
     *
     * @param firstByte the first window byte to sort by, from 0 (most significant) to 8
     * @param varying has a zero byte where the windows do not differ
     */
    private void sortByWindow(int from, int to, int depth, int firstByte, long varying) {
        if (to - from <= SMALL_GROUP) {
            insert(from, to, depth + Long.BYTES);
            return;
        }
        int index = nextVarying(varying, firstByte);
        if (index == Long.BYTES) {
            if (depth == BUCKET_DEPTH || (varying != 0 && continuesAfter(depth))) {
                push(from, to, depth + Long.BYTES);
            } else {
                splitByPivot(from, to, depth);
            }
            return;
        }
        int[] partEnds = partition(from, to, index, shiftOf(index));
        int start = from;
        for (int end : partEnds) {
            if (end - start > 1) {
                sortByWindow(start, end, depth, index + 1, varying);
            }
            start = end;
        }
    }

    /** Returns whether every key of the group extends beyond its window. */
    private boolean continuesAfter(int depth) {
        return shortestBytes - depth > Long.BYTES;
    }

    /**
     * Sorts a group by comparing each key with a pivot. The keys must be equal before {@code
     * depth}, and have equal windows at that depth.
     */
    private void splitByPivot(int from, int to, int depth) {
        Operation pivot = at(left, (from + to) >>> 1);
        long varying = 0;
        for (int i = from; i < to; i++) {
            if ((i - from) % EntryTable.BATCH == 0) {
                entries.touch(numbers, i, Math.min(i + EntryTable.BATCH, to));
            }
            windows[i] = split(pivot, at(right, i), depth);
            varying |= windows[i] ^ windows[from];
        }
        sortBySplit(from, to, depth, 0, varying);
    }

    private long split(Operation pivot, Operation other, int depth) {
        int pivotBytes = pivot.keyBytes() - depth;
        int otherBytes = other.keyBytes() - depth;
        long pivotAt = pivot.keyOffset() + depth;
        long otherAt = other.keyOffset() + depth;
        int common = Keys.commonBytes(log, pivotAt, pivotBytes, log, otherAt, otherBytes);
        if (common == otherBytes) {
            return common == pivotBytes ? SPLIT_EQUAL : common;
        }
        boolean less =
                common < pivotBytes
                        && Byte.compareUnsigned(
                                        log.get(Layouts.U8, otherAt + common),
                                        log.get(Layouts.U8, pivotAt + common))
                                < 0;
        return less ? common : SPLIT_END - common;
    }

    /** Like {@link #sortByWindow}, but the windows hold splits. */
    private void sortBySplit(int from, int to, int depth, int firstByte, long varying) {
        int index = nextVarying(varying, firstByte);
        if (index == Long.BYTES) {
            long split = windows[from];
            if (split == SPLIT_EQUAL) {
                sortDescending(from, to);
            } else {
                long common = split < SPLIT_EQUAL ? split : SPLIT_END - split;
                push(from, to, depth + (int) common);
            }
            return;
        }
        int[] partEnds = partition(from, to, Long.BYTES + index, shiftOf(index));
        int start = from;
        for (int end : partEnds) {
            if (end > start) {
                sortBySplit(start, end, depth, index + 1, varying);
            }
            start = end;
        }
    }

    /** Returns the first byte at or after {@code firstByte} in which the windows differ, or 8. */
    private static int nextVarying(long varying, int firstByte) {
        long rest = firstByte == Long.BYTES ? 0 : varying & (-1L >>> (8 * firstByte));
        return Long.numberOfLeadingZeros(rest) / 8;
    }

    private static int shiftOf(int index) {
        return 56 - 8 * index;
    }

    /**
     * Partitions entries in place by one byte of their windows, as in American flag sort (McIlroy,
     * Bostic, McIlroy: Engineering Radix Sort, 1993).
     *
     * @param slot which element of {@link #ends} to use
     * @return the end offset of the part for each byte value
     */
    private int[] partition(int from, int to, int slot, int shift) {
        int[] partEnds = endsAt(slot);
        for (int i = from; i < to; i++) {
            partEnds[byteOf(windows[i], shift)]++;
        }
        int at = from;
        for (int part = 0; part < BYTE_VALUES; part++) {
            nextFree[part] = at;
            at += partEnds[part];
            partEnds[part] = at;
        }
        for (int part = 0; part < BYTE_VALUES; part++) {
            while (nextFree[part] < partEnds[part]) {
                int hole = nextFree[part]++;
                long window = windows[hole];
                int number = numbers[hole];
                int target = byteOf(window, shift);
                while (target != part) {
                    int next = nextFree[target]++;
                    long displacedWindow = windows[next];
                    int displacedNumber = numbers[next];
                    windows[next] = window;
                    numbers[next] = number;
                    window = displacedWindow;
                    number = displacedNumber;
                    target = byteOf(window, shift);
                }
                windows[hole] = window;
                numbers[hole] = number;
            }
        }
        return partEnds;
    }

    private int[] endsAt(int slot) {
        if (ends[slot] == null) {
            ends[slot] = new int[BYTE_VALUES];
        } else {
            Arrays.fill(ends[slot], 0);
        }
        return ends[slot];
    }

    private static int byteOf(long window, int shift) {
        return (int) (window >>> shift) & 0xff;
    }

    /**
     * Sorts a small group by window, then by the rest of the keys from a depth on, then by version.
     */
    private void insert(int from, int to, int depth) {
        boolean touched = false;
        for (int i = from + 1; i < to; i++) {
            long window = windows[i];
            int number = numbers[i];
            int at = i;
            while (at > from) {
                if (window == windows[at - 1]) {
                    if (!touched) {
                        entries.touch(numbers, from, to);
                        touched = true;
                    }
                    if (!isBeforeFrom(depth, number, numbers[at - 1])) {
                        break;
                    }
                } else if (Long.compareUnsigned(window, windows[at - 1]) > 0) {
                    break;
                }
                windows[at] = windows[at - 1];
                numbers[at] = numbers[at - 1];
                at--;
            }
            windows[at] = window;
            numbers[at] = number;
        }
    }

    private boolean isBeforeFrom(int depth, int number, int other) {
        return isBefore(
                entries.read(number, left), number, entries.read(other, right), other, depth);
    }

    /** Compares two entries whose keys are equal up to a depth. */
    private static boolean isBefore(
            Operation left, int number, Operation right, int other, int depth) {
        if (left.bucket() != right.bucket()) {
            return left.bucket() < right.bucket();
        }
        int from = Math.min(depth, Math.min(left.keyBytes(), right.keyBytes()));
        int keys =
                Keys.compare(
                        left.bytes(),
                        left.keyOffset() + from,
                        left.keyBytes() - from,
                        right.bytes(),
                        right.keyOffset() + from,
                        right.keyBytes() - from);
        return keys != 0 ? keys < 0 : number > other;
    }

    private void sortDescending(int from, int to) {
        Arrays.sort(numbers, from, to);
        for (int low = from, high = to - 1; low < high; low++, high--) {
            int number = numbers[low];
            numbers[low] = numbers[high];
            numbers[high] = number;
        }
    }

    private Operation at(Operation view, int index) {
        return entries.read(numbers[index], view);
    }
}
