package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.table.write.TableSettings;
import java.util.function.LongSupplier;

/**
 * The settings and resources that flushes and compactions share, and the factory for the flusher
 * and the compactor. Tables and compaction steps shrink with the available disk space; see {@link
 * #within}.
 *
 * @param directory the directory of the store
 * @param settings how tables are written
 * @param values which values go to the value log
 * @param shape the sizes of tables and levels
 * @param numbers supplies the numbers of new tables, segments and runs
 */
public record TreeTools(
        Directory directory,
        TableSettings settings,
        ValueSettings values,
        TreeShape shape,
        LongSupplier numbers) {

    /**
     * Returns these tools with sizes that fit the store's disk budget.
     *
     * @param roomBytes the disk budget: the store's size plus the free disk space
     */
    public TreeTools within(long roomBytes) {
        return new TreeTools(
                directory, settings, values.fitting(roomBytes), shape.fitting(roomBytes), numbers);
    }

    /** Returns these tools with table settings for a store that does not fit into memory. */
    public TreeTools forColdTables() {
        return new TreeTools(directory, settings.forColdTables(), values, shape, numbers);
    }

    /**
     * Returns these tools with the {@linkplain TreeShape#underLoad table size under write load}.
     */
    public TreeTools underLoad(long storeBytes) {
        return new TreeTools(directory, settings, values, shape.underLoad(storeBytes), numbers);
    }

    /**
     * Returns a copy of these tools whose table writers compress all blocks on their own thread,
     * instead of sharing that work with a thread on an idle core.
     */
    public TreeTools unassisted() {
        return new TreeTools(directory, settings.helpedBy(_ -> {}), values, shape, numbers);
    }

    public Flusher flusher() {
        return new Flusher(this);
    }

    public Compactor compactor() {
        return new Compactor(this);
    }

    /** Returns the number of a new table, segment or run. */
    long newNumber() {
        return numbers.getAsLong();
    }
}
