package dev.logkv.engine.store.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.Touches;
import dev.logkv.engine.base.entry.Keys;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.table.PointLookup;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.piece.Locator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs several {@link KeySearch}es so that their cache misses overlap. A search waits for memory
 * two or three times in each source (a memtable or a sorted run). Here all keys visit a source
 * together, and what they will read there is prefetched first. Each stage is a tight loop of its
 * own, because the processor looks only a few hundred instructions ahead for the next load. Not
 * thread-safe.
 */
final class StagedSearches {

    private final View view;
    private final int bucket;
    private final long sequence;
    private final long nowMillis;
    private final List<byte[]> keys;
    private final @Nullable Operation[] results;

    // For each unfinished search, the index of its key in 'keys' and the key's hash. Only the first
    // 'count' elements are valid.
    private final int[] indexes;
    private final long[] hashes;
    private int count;

    // For each unfinished search, the table of the current run that may contain its key, and the
    // first candidate position in that table.
    private final @Nullable Table[] tables;
    private final long[] places;
    private final Touches touches;

    /** Receives each search's result, of which a copy is kept. */
    private final Operation operation = Operation.borrowing();

    StagedSearches(
            View view,
            long hashSeed,
            int bucket,
            List<byte[]> keys,
            long sequence,
            long nowMillis) {
        this.view = view;
        this.bucket = bucket;
        this.keys = keys;
        this.sequence = sequence;
        this.nowMillis = nowMillis;
        count = keys.size();
        results = new Operation[count];
        indexes = new int[count];
        hashes = new long[count];
        tables = new Table[count];
        places = new long[count];
        touches = new Touches(count);
        for (int i = 0; i < count; i++) {
            indexes[i] = i;
            hashes[i] = KeyHash.of(hashSeed, bucket, keys.get(i));
        }
    }

    /** Runs the searches, and returns for each key its live entry, or null. */
    @Nullable Operation[] run() {
        for (int i = 0; i < view.memtables.length; i++) {
            if (view.memtables[i].entries() > 0) {
                searchMemtable(i);
            }
        }
        try {
            for (int i = 0; i < view.runs.length && count > 0; i++) {
                search(view.runs[i]);
            }
        } finally {
            operation.release();
        }
        return results;
    }

    private void searchMemtable(int memtable) {
        prefetch(() -> view.memtables[memtable].touch(hashes, count));
        int kept = 0;
        for (int i = 0; i < count; i++) {
            byte[] key = keys.get(indexes[i]);
            int result =
                    KeySearch.inMemtable(
                            view, memtable, hashes[i], bucket, key, sequence, operation);
            kept = note(i, result, kept);
        }
        count = kept;
    }

    private void search(TableRun run) {
        for (int i = 0; i < count; i++) {
            byte[] key = keys.get(indexes[i]);
            tables[i] = run.tableFor(bucket, key, Keys.prefix(key));
        }
        boolean isProbed = prefetch(this::touchTables);
        int kept = 0;
        for (int i = 0; i < count; i++) {
            Table table = tables[i];
            long place = isProbed ? places[i] : PointLookup.UNPROBED;
            byte[] key = keys.get(indexes[i]);
            int result =
                    table == null
                            ? KeySearch.OPEN
                            : KeySearch.inTable(
                                    table, place, false, hashes[i], bucket, key, sequence,
                                    operation);
            kept = note(i, result, kept);
        }
        count = kept;
    }

    /**
     * Records a search's result in the current source. An unfinished search is moved to index
     * {@code kept} of the arrays. Returns the number of unfinished searches kept so far.
     */
    private int note(int search, int result, int kept) {
        if (result == KeySearch.FOUND && operation.isLiveAt(nowMillis)) {
            results[indexes[search]] = operation.detached();
        }
        if (result != KeySearch.OPEN) {
            return kept;
        }
        indexes[kept] = indexes[search];
        hashes[kept] = hashes[search];
        return kept + 1;
    }

    private void touchTables() {
        touches.clear();
        for (int i = 0; i < count; i++) {
            Table table = tables[i];
            if (table != null) {
                table.locator().prefetchLine(hashes[i], touches);
            }
        }
        touches.read();
        for (int i = 0; i < count; i++) {
            Table table = tables[i];
            places[i] = table == null ? Locator.NOWHERE : table.locator().probe(hashes[i], 0);
        }
        touches.clear();
        for (int i = 0; i < count; i++) {
            Table table = tables[i];
            if (table != null && places[i] != Locator.NOWHERE) {
                table.locator().prefetchPiece(places[i], touches);
            }
        }
        touches.read();
    }

    /**
     * Runs prefetch reads, and returns false if they fail. The error is ignored, because a search
     * that needs the unreadable bytes gets the same error itself.
     */
    private static boolean prefetch(Runnable reads) {
        MappedReads.settle(); // a fault of an earlier search must not be swallowed
        try {
            reads.run();
            MappedReads.settle();
            return true;
        } catch (InternalError | LogKVException.Corruption ignored) {
            var _ = MappedReads.takeFault();
            return false;
        }
    }
}
