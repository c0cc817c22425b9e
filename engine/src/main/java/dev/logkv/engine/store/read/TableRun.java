package dev.logkv.engine.store.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.CoverQuery;
import dev.logkv.engine.base.entry.Keys;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The open tables of one sorted run, with a binary search from a key to its table. A table's range
 * starts at the key that the manifest records for it, which may be after the first key in its file.
 * Immutable.
 */
public final class TableRun {

    /** The number of operations sampled to estimate the share of tombstones in part of a table. */
    private static final int SAMPLES = 256;

    private final Table[] tables;
    private final BucketKey[] firsts;

    // The bucket and the numeric prefix of each table's first key, in dense arrays. Most searches
    // need nothing else.
    private final int[] buckets;
    private final long[] prefixes;

    private final long sequenceMin;
    private final long sequenceMax;

    /** The greatest sequence number of the tables that have range deletions, or 0. */
    private final long deletionsSequenceMax;

    /**
     * For each table, an upper bound of its sequence numbers, including those that a compaction has
     * replaced with 0.
     */
    private final long[] originalSequences;

    /**
     * Creates the open form of a run.
     *
     * @param open maps a table number to the open table
     * @param zeroedUpTo maps a table number to the newest sequence number that a flush or
     *     compaction may have replaced by 0
     */
    public TableRun(Run run, LongFunction<Table> open, LongUnaryOperator zeroedUpTo) {
        int count = run.tables().size();
        tables = new Table[count];
        firsts = new BucketKey[count];
        buckets = new int[count];
        prefixes = new long[count];
        originalSequences = new long[count];
        long least = Long.MAX_VALUE;
        long greatest = 0;
        long greatestDeleting = 0;
        for (int i = 0; i < count; i++) {
            TableMeta meta = run.tables().get(i);
            tables[i] = open.apply(meta.number());
            firsts[i] = meta.first();
            buckets[i] = meta.first().bucket();
            prefixes[i] = Keys.prefix(meta.first().key());
            TableProperties properties = meta.properties();
            least = Math.min(least, properties.sequenceMin());
            greatest = Math.max(greatest, properties.sequenceMax());
            if (properties.rangeDeletions() > 0) {
                greatestDeleting = Math.max(greatestDeleting, properties.sequenceMax());
            }
            long zeroed = properties.sequenceMin() == 0 ? zeroedUpTo.applyAsLong(meta.number()) : 0;
            originalSequences[i] = Math.max(properties.sequenceMax(), zeroed);
        }
        sequenceMin = least;
        deletionsSequenceMax = greatestDeleting;
        sequenceMax = greatest;
    }

    /**
     * Returns the only table that can hold a key, or null.
     *
     * @param prefix {@link Keys#prefix} of the key
     */
    @Nullable Table tableFor(int bucket, byte[] key, long prefix) {
        int low = 0;
        int high = tables.length; // the tables before low begin at or before the key
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBehind(middle, bucket, key, prefix)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low == 0 ? null : tables[low - 1];
    }

    private boolean isBehind(int index, int bucket, byte[] key, long prefix) {
        if (buckets[index] != bucket) {
            return buckets[index] > bucket;
        }
        int prefixOrder = Long.compareUnsigned(prefixes[index], prefix);
        return prefixOrder != 0 ? prefixOrder > 0 : firsts[index].compareTo(bucket, key) > 0;
    }

    /**
     * Rethrows a table's corruption if the key is within the table's range. The table from {@link
     * #tableFor} may end before the key, in which case the corruption does not affect the read.
     */
    static void rethrowIfWithin(
            Table table, int bucket, byte[] key, LogKVException.Corruption cause) {
        if (table.span().to().compareTo(bucket, key) > 0) {
            throw cause;
        }
    }

    boolean hasRangeDeletions() {
        return deletionsSequenceMax > 0;
    }

    /** Returns the deleted parts of a key range, each with the newest deletion that covers it. */
    List<RangeDeletion> rangeDeletions(BucketKey from, BucketKey to) {
        List<RangeDeletion> parts = new ArrayList<>();
        for (int i = indexFor(from); i < tables.length && firsts[i].compareTo(to) < 0; i++) {
            if (tables[i].hasRangeDeletions()) {
                BucketKey begin = BucketKey.later(firsts[i], from);
                try {
                    parts.addAll(tables[i].rangeDeletions().newestWithin(begin, to));
                } catch (LogKVException.Corruption cause) {
                    if (!tables[i].span().clippedTo(begin, to).isEmpty()) {
                        throw cause;
                    }
                }
            }
        }
        return parts;
    }

    /** Answers a query from the range deletions of the table that can hold its key. */
    void searchDeletions(CoverQuery query) {
        if (!query.needs(deletionsSequenceMax)) {
            return;
        }
        BucketKey key = query.key();
        int next = count(key, 0, true);
        if (next < tables.length) {
            query.mayChangeAt(firsts[next]);
        }
        if (next == 0) {
            return;
        }
        query.mayChangeAt(firsts[next - 1]);
        Table table = tables[next - 1];
        if (table.hasRangeDeletions() && query.needs(table.properties().sequenceMax())) {
            try {
                table.rangeDeletions().search(query);
            } catch (LogKVException.Corruption cause) {
                rethrowIfWithin(table, key.bucket(), key.key(), cause);
                query.mayChangeAt(table.span().to());
            }
        }
    }

    /** Returns whether a table is known to have no operation newer than a sequence number. */
    boolean isNoNewer(int index, long sequence) {
        return originalSequences[index] <= sequence;
    }

    /**
     * Estimates the entries in a range, minus those that this run's tombstones remove from older
     * runs.
     */
    double estimateLive(BucketKey from, BucketKey to) {
        double sum = 0;
        for (int i = indexFor(from); i < tables.length && firsts[i].compareTo(to) < 0; i++) {
            double count = tables[i].estimateCount(from, to);
            sum += count * liveShare(tables[i], from, to);
        }
        return sum;
    }

    /**
     * Estimates (puts - tombstones) / entries for the part of a table that is in a range. A table
     * that is only partly in the range is sampled, because its tombstones may all be outside it.
     */
    private static double liveShare(Table table, BucketKey from, BucketKey to) {
        TableProperties properties = table.properties();
        if (properties.tombstones() == 0 || from.compareTo(properties.last()) > 0) {
            return 1;
        }
        if (from.compareTo(properties.first()) <= 0 && to.compareTo(properties.last()) > 0) {
            return 1 - 2.0 * properties.tombstones() / properties.entries();
        }
        TableCursor cursor = table.cursor(from, to, false);
        int seen = 0;
        int live = 0;
        while (seen < SAMPLES && cursor.next()) {
            seen++;
            live += cursor.operation().kind() == OperationKind.DELETE ? -1 : 1;
        }
        return seen == 0 ? 0 : (double) live / seen;
    }

    /**
     * Returns the number of tables that start before a key.
     *
     * @param from a known lower bound of the result
     */
    int countBefore(BucketKey place, int from) {
        return count(place, from, false);
    }

    /** Returns the index of the last table that starts at or before a key, or 0. */
    int indexFor(BucketKey place) {
        return Math.max(0, count(place, 0, true) - 1);
    }

    /** Returns the number of tables that start before a key, or also at it if {@code orAt}. */
    private int count(BucketKey place, int from, boolean orAt) {
        int low = from;
        int high = tables.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = firsts[middle].compareTo(place);
            if (order < 0 || (orAt && order == 0)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    int count() {
        return tables.length;
    }

    Table table(int index) {
        return tables[index];
    }

    /** Returns the key at which a table starts in this run. */
    BucketKey first(int index) {
        return firsts[index];
    }

    long sequenceMin() {
        return sequenceMin;
    }

    long sequenceMax() {
        return sequenceMax;
    }

    boolean holds(Table table) {
        for (Table own : tables) {
            if (own == table) {
                return true;
            }
        }
        return false;
    }
}
