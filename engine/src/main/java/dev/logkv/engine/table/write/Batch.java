package dev.logkv.engine.table.write;

import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.table.piece.PieceHeader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive entries of a table on their way to becoming pieces. The table's writer fills it;
 * after that, any thread may pack it.
 */
final class Batch {

    /** What an entry counts for beside its key and value. It bounds the memory of tiny entries. */
    static final int ENTRY_WEIGHT = 24;

    private static final int ENTRIES_FIRST = 64;
    private static final int POINTERS_PART = 32;

    final KeyColumns keys = new KeyColumns();

    /** The values and pointers. Entry i's starts at {@code starts[i]}. */
    byte[] values = {};

    int[] starts = new int[ENTRIES_FIRST + 1];

    // For each entry, whether it is the newest version of its key, and if so the key's hash.
    boolean[] areNewest = new boolean[ENTRIES_FIRST];
    long[] hashes = new long[ENTRIES_FIRST];

    /** The total length of the values in the value log that the entries point to. */
    private long separatedBytes;

    /** What to compress with, or null to store the batch as it is. Set before it is queued. */
    @Nullable Codec codec;

    /** Whether the batches before it did not shrink, so that one failed attempt is enough. */
    boolean isDoubtful;

    /** The pieces, or null until a {@link PiecePacker} has made them. */
    volatile PiecePacker.@Nullable Packed packed;

    /** Returns whether an entry is small enough to be compressed, and so to enter a batch. */
    static boolean canHold(int keyBytes, int storedBytes) {
        return keyBytes + storedBytes <= PieceHeader.COMPRESSED_BYTES_MAX;
    }

    /** Empties this batch, which no other thread may use any more. */
    void clear() {
        keys.clear();
        separatedBytes = 0;
        codec = null;
        packed = null;
    }

    int entries() {
        return keys.entries();
    }

    /** Returns the size of the entries, with their weight. */
    int bytes() {
        return bytesBefore(entries());
    }

    int bytesBefore(int entry) {
        return keys.keyBytesBefore(entry) + starts[entry] + entry * ENTRY_WEIGHT;
    }

    int valueBytes(int entry) {
        return starts[entry + 1] - starts[entry];
    }

    /**
     * Adds an entry, and returns the offset in {@link #values} at which the caller puts its value
     * or pointer.
     */
    int add(byte kind, Operation operation, long sequence, int sharedBytes, int storedBytes) {
        int entry = entries();
        if (entry == hashes.length) {
            starts = Arrays.copyOf(starts, 2 * entry + 1);
            areNewest = Arrays.copyOf(areNewest, 2 * entry);
            hashes = Arrays.copyOf(hashes, 2 * entry);
        }
        keys.add(kind, operation, sequence, sharedBytes);
        areNewest[entry] = false;
        separatedBytes += OperationKind.isSeparated(kind) ? operation.valueBytes() : 0;
        int at = starts[entry];
        int end = at + storedBytes;
        starts[entry + 1] = end;
        if (end > values.length) {
            values = Arrays.copyOf(values, end + Math.min(end, TableSettings.BATCH_BYTES / 4));
        }
        return at;
    }

    /** Marks the entry that was added last as the newest version of its key. */
    void locate(long hash) {
        areNewest[entries() - 1] = true;
        hashes[entries() - 1] = hash;
    }

    /** Returns whether the batch is so small beside its separated values that it stays plain. */
    boolean isNegligible() {
        return bytes() < separatedBytes / POINTERS_PART;
    }
}
