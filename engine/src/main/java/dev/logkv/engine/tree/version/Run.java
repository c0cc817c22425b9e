package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.entry.BucketKey;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A sorted run: a sequence of tables whose key ranges do not overlap. Immutable.
 *
 * @param id id of the run; within a level, the run with the higher id is newer
 * @param level 0 for flushed tables, up to {@link Version#BOTTOM}
 * @param into id of the run that this run is being compacted into, or 0 if this run is not being
 *     compacted
 * @param tables the tables, ordered by first key; may be empty while this run is the target of a
 *     compaction
 */
public record Run(long id, int level, long into, List<TableMeta> tables) {

    /** Orders runs from newest to oldest. */
    static final Comparator<Run> NEWEST_FIRST =
            (a, b) ->
                    a.level != b.level
                            ? Integer.compare(a.level, b.level)
                            : Long.compare(b.id, a.id);

    public Run {
        tables = List.copyOf(tables);
    }

    /** Returns the table with the given number, or null. */
    public @Nullable TableMeta table(long number) {
        for (TableMeta table : tables) {
            if (table.number() == number) {
                return table;
            }
        }
        return null;
    }

    /**
     * Returns the tables that may contain keys from {@code first} to {@code last}, both inclusive.
     * That includes a table that ends at {@code first}, because its upper bound may be a key rather
     * than the exclusive end of a range tombstone.
     */
    public List<TableMeta> overlapping(BucketKey first, BucketKey last) {
        int from = firstIndex(table -> table.last().compareTo(first) >= 0);
        int to = firstIndex(table -> table.first().compareTo(last) > 0);
        return from < to ? tables.subList(from, to) : List.of();
    }

    /** Returns whether a table's key range overlaps one of this run's tables. */
    public boolean overlaps(TableMeta table) {
        return !overlapping(table.first(), table.last()).isEmpty();
    }

    /**
     * Returns the index of the first table that meets a condition, which all later tables must also
     * meet.
     */
    private int firstIndex(Predicate<TableMeta> condition) {
        int low = 0;
        int high = tables.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (condition.test(tables.get(middle))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /**
     * Returns the estimated bytes of this run's tables, without the parts already compacted away.
     */
    public long liveBytes() {
        return tables.stream().mapToLong(TableMeta::liveBytes).sum();
    }

    public long entries() {
        return tables.stream().mapToLong(TableMeta::entries).sum();
    }
}
