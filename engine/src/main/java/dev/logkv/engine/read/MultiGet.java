package dev.logkv.engine.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.KeyHash;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.codec.Touched;
import dev.logkv.engine.entry.Keys;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.table.Table;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Looks for several keys together. The search for one waits for memory two or three times, once for
 * each step; here all keys take a step together, so that their waits overlap. What is found out
 * that way is exact where it can be, and left to {@link ReadPath} where a search is not as simple.
 * For one thread.
 */
final class MultiGet {

    /** More keys than memory serves at a time, few enough for all that they read to stay. */
    static final int KEYS = 128;

    private static final long LINE_BYTES = 64;

    /**
     * How much of an entry is read; the processor guesses the rest. Whatever lies there, the file
     * goes on for longer than that.
     */
    private static final int ENTRY_LINES = 3;

    private final View view;
    private final int bucket;
    private final long hashSeed;
    private final long[] hashes;

    /** The keys that no index had so far, by their place in {@link #hashes}. */
    private final int[] left;

    /** The tables that these may be in. */
    private final @Nullable Table[] tables;

    /** Whether something newer than what is found may count. */
    private final boolean[] isDoubtful;

    /** Where each key is, unless that is doubtful or in the log. */
    private final @Nullable Table[] owners;

    private final long[] places;
    private final boolean[] isAbsent;

    // What is to be read.
    private final MemorySegment[] files;
    private final long[] offsets;

    /**
     * @param keys how many are looked for at a time, at most
     */
    MultiGet(View view, int bucket, long hashSeed, int keys) {
        this.view = view;
        this.bucket = bucket;
        this.hashSeed = hashSeed;
        this.hashes = new long[keys];
        this.left = new int[keys];
        this.tables = new Table[keys];
        this.isDoubtful = new boolean[keys];
        this.owners = new Table[keys];
        this.places = new long[keys];
        this.isAbsent = new boolean[keys];
        this.files = new MemorySegment[keys];
        this.offsets = new long[keys];
    }

    long hash(int key) {
        return hashes[key];
    }

    /** Returns whether no version of a key is visible, for certain. */
    boolean isAbsent(int key) {
        return isAbsent[key];
    }

    /** Returns the newest visible operation on a key, or null if it has to be searched for. */
    @Nullable Operation find(int number, byte[] key, long sequence) {
        Table table = owners[number];
        if (table == null) {
            return null;
        }
        long place = table.findAt(places[number], bucket, key, sequence);
        return place == Table.ABSENT ? null : table.read(place, new Operation());
    }

    /**
     * Looks for some keys. What was visible by now is seen; the methods above are about these keys
     * then, numbered from 0.
     */
    void look(byte[][] keys, int from, int count) {
        forget();
        for (int i = 0; i < count; i++) {
            hashes[i] = KeyHash.of(hashSeed, bucket, keys[from + i]);
            left[i] = i;
        }
        try {
            search(keys, from, count);
            MappedReads.settle();
        } catch (InternalError | LogKVException.Corruption unreadable) {
            forget(); // a page that perhaps nobody needs: whoever does will say so
        }
    }

    private void forget() {
        Arrays.fill(owners, null);
        Arrays.fill(isAbsent, false);
        Arrays.fill(isDoubtful, false);
    }

    private void search(byte[][] keys, int from, int all) {
        int count = all;
        for (Memtable memtable : view.memtables) {
            if (memtable.hasRangeDeletions()) {
                Arrays.fill(isDoubtful, true);
            }
            if (count > 0 && memtable.entries() > 0) {
                count = memtable.touch(hashes, left, count);
            }
        }
        for (TableRun run : view.runs) {
            count = search(run, keys, from, count);
        }
        for (int i = 0; i < count; i++) {
            isAbsent[left[i]] = !isDoubtful[left[i]];
        }
    }

    /** Returns how many keys are left. */
    private int search(TableRun run, byte[][] keys, int from, int count) {
        int reads = 0;
        for (int i = 0; i < count; i++) {
            byte[] key = keys[from + left[i]];
            Table table = run.tableFor(bucket, key, Keys.prefix(key));
            tables[i] = table;
            if (table != null) {
                reads = add(table, table.locatorAt(hashes[left[i]]), reads);
            }
        }
        read(reads, 1);
        reads = 0;
        int kept = 0;
        for (int i = 0; i < count; i++) {
            int key = left[i];
            Table table = tables[i];
            long place = table == null ? Table.ABSENT : table.guess(hashes[key]);
            isDoubtful[key] |=
                    place == Table.UNKNOWN || (table != null && table.hasRangeDeletions());
            if (place < 0 || table == null) {
                left[kept++] = key;
            } else {
                owners[key] = isDoubtful[key] ? null : table;
                places[key] = place;
                reads = add(table, table.offsetOf(place), reads);
            }
        }
        read(reads, ENTRY_LINES);
        return kept;
    }

    private int add(Table table, long offset, int reads) {
        if (offset < 0) {
            return reads;
        }
        files[reads] = table.bytes();
        offsets[reads] = offset;
        return reads + 1;
    }

    /**
     * Does nothing else between the reads: the processor looks only some hundred instructions ahead
     * for the next one.
     */
    private void read(int count, int lines) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            MemorySegment file = files[i];
            for (int line = 0; line < lines; line++) {
                sum += file.get(Layouts.U8, offsets[i] + line * LINE_BYTES);
            }
        }
        Touched.take(sum);
    }
}
