package dev.logkv.engine.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.codec.Touches;
import dev.logkv.engine.table.PointLookup;
import dev.logkv.engine.table.Table;
import org.jspecify.annotations.Nullable;

/**
 * Runs several {@link KeySearch}es so that their cache misses overlap. A search waits for memory
 * two or three times in each source. Here all keys visit a source together, and what they will read
 * there is prefetched first. Each stage is a tight loop of its own, because the processor looks
 * only a few hundred instructions ahead for the next load. Not thread-safe.
 */
final class MultiGet {

    /**
     * Keys per batch: enough to saturate memory parallelism, few enough to stay in the CPU cache.
     */
    static final int KEYS = 64;

    private final boolean verifies;

    /** The first {@link #count} are the searches that have not ended. */
    private final KeySearch[] left;

    private int count;

    // For each of those, in the current source.
    private final long[] hashes;
    private final @Nullable Table[] tables;
    private final long[] places;
    private final Touches touches;

    MultiGet(KeySearch[] searches, boolean verifies) {
        this.verifies = verifies;
        this.left = searches.clone();
        this.count = searches.length;
        this.hashes = new long[count];
        this.tables = new Table[count];
        this.places = new long[count];
        this.touches = new Touches(count);
    }

    /** Takes all steps of the searches. */
    void run(View view) {
        for (int i = 0; i < view.memtables.length; i++) {
            if (view.memtables[i].entries() > 0) {
                searchMemtable(view, i);
            }
        }
        for (int i = 0; i < view.runs.length && count > 0; i++) {
            search(view.runs[i]);
        }
    }

    private void searchMemtable(View view, int memtable) {
        for (int i = 0; i < count; i++) {
            hashes[i] = left[i].hash;
        }
        prefetch(() -> view.memtables[memtable].touch(hashes, count));
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (!left[i].endsInMemtable(view, memtable)) {
                left[kept++] = left[i];
            }
        }
        count = kept;
    }

    private void search(TableRun run) {
        for (int i = 0; i < count; i++) {
            tables[i] = left[i].tableIn(run);
        }
        boolean isProbed = prefetch(this::touchTables);
        int kept = 0;
        for (int i = 0; i < count; i++) {
            Table table = tables[i];
            long place = isProbed ? places[i] : PointLookup.UNPROBED;
            if (table == null || !left[i].endsIn(table, place, false)) {
                left[kept++] = left[i];
            }
        }
        count = kept;
    }

    private void touchTables() {
        touches.clear();
        for (int i = 0; i < count; i++) {
            Table table = tables[i];
            if (table != null) {
                table.lookup(verifies).prefetchLocator(left[i].hash, touches);
            }
        }
        touches.read();
        for (int i = 0; i < count; i++) {
            Table table = tables[i];
            places[i] =
                    table == null
                            ? PointLookup.NOWHERE
                            : table.lookup(verifies).firstPlace(left[i].hash);
        }
        touches.clear();
        for (int i = 0; i < count; i++) {
            Table table = tables[i];
            if (table != null && places[i] != PointLookup.NOWHERE) {
                table.lookup(verifies).prefetchEntry(places[i], touches);
            }
        }
        touches.read();
    }

    /** Returns false if a prefetch fails. A search that needs those bytes then fails by itself. */
    private static boolean prefetch(Runnable reads) {
        MappedReads.settle(); // a fault of an earlier search must not be swallowed
        try {
            reads.run();
            MappedReads.settle();
            return true;
        } catch (InternalError | LogKVException.Corruption _) {
            var _ = MappedReads.takeFault();
            return false;
        }
    }
}
