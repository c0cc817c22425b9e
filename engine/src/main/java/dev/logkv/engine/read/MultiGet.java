package dev.logkv.engine.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.KeyHash;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.codec.ReadSink;
import dev.logkv.engine.entry.Keys;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.table.Table;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Batches the lookups of a multi-get so that their cache misses overlap. A single lookup has two or
 * three steps, each of which waits for memory; here all keys take each step together. The result is
 * exact in simple cases, and the other keys are left to {@link ReadPath}. Not thread-safe.
 */
final class MultiGet {

    /**
     * Keys per batch: enough to saturate memory parallelism, few enough to stay in the CPU cache.
     */
    static final int KEYS = 128;

    private static final long LINE_BYTES = 64;

    /**
     * Cache lines to prefetch per entry; the hardware prefetcher loads the rest. A table file
     * always extends further than this past any entry.
     */
    private static final int ENTRY_LINES = 3;

    private final View view;
    private final int bucket;
    private final long hashSeed;
    private final long[] hashes;

    /** The keys that have not been found yet, as indexes into {@link #hashes}. */
    private final int[] left;

    /** The candidate table of each of those keys in the current run. */
    private final @Nullable Table[] tables;

    /** Whether a newer entry or range deletion may override what is found for a key. */
    private final boolean[] isDoubtful;

    /**
     * The table and place of each key. The table is null if the key is doubtful or in a memtable.
     */
    private final @Nullable Table[] owners;

    private final long[] places;
    private final boolean[] isAbsent;

    // The addresses to prefetch.
    private final MemorySegment[] files;
    private final long[] offsets;

    /**
     * Creates a search of one bucket in a view.
     *
     * @param keys the largest batch size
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

    /** Returns whether a key definitely has no visible version. */
    boolean isAbsent(int key) {
        return isAbsent[key];
    }

    /** Returns the newest visible operation on a key, or null if a regular lookup is needed. */
    @Nullable Operation find(int number, byte[] key, long sequence) {
        Table table = owners[number];
        if (table == null) {
            return null;
        }
        long entry = table.locateAt(places[number], bucket, key, sequence);
        if (entry < 0) {
            return null;
        }
        Operation found = new Operation();
        table.read(entry, found);
        return found;
    }

    /**
     * Searches for a batch of keys. It sees everything that was visible before the call. The other
     * methods then refer to these keys, numbered from 0.
     *
     * @param verifies whether the reader always verifies; all keys then need a regular lookup
     */
    void search(byte[][] keys, int from, int count, boolean verifies) {
        forget();
        for (int i = 0; i < count; i++) {
            hashes[i] = KeyHash.of(hashSeed, bucket, keys[from + i]);
            left[i] = i;
        }
        if (verifies) {
            return;
        }
        try {
            search(keys, from, count);
            MappedReads.settle();
        } catch (InternalError | LogKVException.Corruption unreadable) {
            forget(); // the page may be unneeded; if not, the regular lookup fails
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

    /** Searches one sorted run, and returns the number of keys that are still not found. */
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
     * Prefetches in a tight loop, because the processor looks only a few hundred instructions ahead
     * for the next load.
     */
    private void read(int count, int lines) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            MemorySegment file = files[i];
            for (int line = 0; line < lines; line++) {
                sum += file.get(Layouts.U8, offsets[i] + line * LINE_BYTES);
            }
        }
        ReadSink.take(sum);
    }
}
