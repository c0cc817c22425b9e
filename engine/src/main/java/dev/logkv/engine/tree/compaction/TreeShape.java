package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.table.write.TableSettings;

/**
 * The size parameters of the LSM tree: table size, runs per level, number of levels and batch size.
 *
 * @param tableBytes size of a full table, in bytes
 * @param runsPerLevel the number of runs at which an upper level is full under write load
 * @param upperLevels the number of levels above the bottom level, 1 to 5; the two levels after
 *     those are reserved for the {@link Quarantine}
 * @param batchBytes see {@link TableSettings#batchBytes}
 * @param workFactor how many times more keys and uncompressed data a table or a step may have than
 *     {@code tableBytes} suggests; above 1 only on a small disk
 */
public record TreeShape(
        long tableBytes, int runsPerLevel, int upperLevels, int batchBytes, int workFactor) {

    /**
     * The default number of runs at which a level is full. More runs per level raise read
     * amplification, and fewer raise write amplification.
     */
    private static final int RUNS_PER_LEVEL = 12;

    /**
     * With three upper levels, an entry is compacted at most twice before it enters the bottom
     * level, and the upper levels can collect over a thousand memtables.
     */
    private static final int UPPER_LEVELS = 3;

    /**
     * A table takes at most the store's disk budget divided by this. A compaction needs extra space
     * for one table of each input run, until that table has been read to its end.
     */
    private static final int PART_OF_ROOM = 256;

    /**
     * Lower limit, in bytes, when a small disk budget reduces the table size. The options may set
     * less.
     */
    static final long TABLE_BYTES_LEAST = 16 << 10;

    /**
     * A small disk limits the files of a step, but leaves it the time and memory for tables of this
     * size. With less, a step on very compressible data would cost more than it achieves.
     */
    private static final long WORK_BYTES_LEAST = 4 << 20;

    /** The lower limit, in bytes, when {@link #underLoad} reduces the table size. */
    private static final long LOADED_BYTES_LEAST = 16 << 20;

    /**
     * Approximate number of full tables that one compaction step writes. Its inputs are deleted
     * only when it ends.
     */
    private static final int TABLES_OF_A_STEP = 2;

    /** A table or segment is small if it has less than the full size divided by this. */
    public static final int SMALL_PART = 8;

    public TreeShape(long tableBytes, int runsPerLevel, int upperLevels, int batchBytes) {
        this(tableBytes, runsPerLevel, upperLevels, batchBytes, 1);
    }

    /** Returns the default shape with the given table size. */
    public static TreeShape of(long tableBytes) {
        return new TreeShape(tableBytes, RUNS_PER_LEVEL, UPPER_LEVELS, TableSettings.BATCH_BYTES);
    }

    /**
     * Returns this shape with the table size reduced, if necessary, to fit the store's disk budget.
     *
     * @param roomBytes the disk budget: the store's size plus the free disk space
     */
    public TreeShape fitting(long roomBytes) {
        return partOf(roomBytes, TABLE_BYTES_LEAST);
    }

    /**
     * Returns this shape with the table size for compactions under write load. A step writes its
     * output before it frees its input, so smaller tables lower the peak space.
     *
     * @param storeBytes the size of all tables
     */
    TreeShape underLoad(long storeBytes) {
        return partOf(storeBytes, LOADED_BYTES_LEAST);
    }

    private TreeShape partOf(long bytes, long leastBytes) {
        long part = Math.min(Math.max(bytes / PART_OF_ROOM, leastBytes), tableBytes);
        int factor = (int) Math.max(1, Math.min(tableBytes, WORK_BYTES_LEAST) / part);
        return new TreeShape(part, runsPerLevel, upperLevels, batchBytes, workFactor * factor);
    }

    /**
     * Returns the number of runs at which a level is full. It is halved for a quiet store (one with
     * almost no writes), which has time for more compactions.
     */
    public int fullRuns(boolean isQuiet) {
        return isQuiet ? Math.max(2, runsPerLevel / 2) : runsPerLevel;
    }

    /**
     * Returns the uncompressed size below which a table is compacted with others, instead of being
     * moved.
     */
    public long smallBytes() {
        return tableBytes / SMALL_PART;
    }

    /** Returns the write limit of one compaction step, in bytes. */
    public long stepBytes() {
        return TABLES_OF_A_STEP * tableBytes;
    }
}
