package dev.logkv.engine.compaction;

import dev.logkv.engine.table.TableSettings;

/**
 * The sizes of the parts of the tree of tables.
 *
 * @param tableBytes size of a full table, in bytes
 * @param runsPerLevel how many runs an upper level collects before they are merged into one
 * @param upperLevels how many levels lie above the bottom, 1 to 5; the two levels after those are
 *     for the {@link Quarantine}
 * @param blockBytes size of a data block, in bytes
 */
public record TreeShape(long tableBytes, int runsPerLevel, int upperLevels, int blockBytes) {

    /** Few enough for readers to look into each, many enough that no byte is merged often. */
    private static final int RUNS_PER_LEVEL = 6;

    /**
     * An entry is merged at most twice before it goes into the bottom. The upper levels can then
     * collect a few hundred memtables.
     */
    private static final int UPPER_LEVELS = 3;

    /**
     * A table takes at most the room of the store divided by this. A merge needs space for one
     * table of each of its runs, until that table was read to its end.
     */
    private static final int PART_OF_ROOM = 256;

    /**
     * Tables do not become smaller than this for lack of room, in bytes. The options may set less.
     */
    private static final long TABLE_BYTES_LEAST = 16 << 10;

    /**
     * About how many full tables one step of a merge writes. What it has read is deleted only when
     * it ends.
     */
    private static final int TABLES_OF_A_STEP = 2;

    /** Returns the usual shape, with full tables of this size. */
    public static TreeShape of(long tableBytes) {
        return new TreeShape(tableBytes, RUNS_PER_LEVEL, UPPER_LEVELS, TableSettings.BLOCK_BYTES);
    }

    /**
     * Returns this shape, with tables that are small enough for the room of a store.
     *
     * @param roomBytes what the store takes on the device, and what is free there
     */
    public TreeShape fitting(long roomBytes) {
        long part = Math.max(roomBytes / PART_OF_ROOM, TABLE_BYTES_LEAST);
        return part >= tableBytes
                ? this
                : new TreeShape(part, runsPerLevel, upperLevels, blockBytes);
    }

    /** Returns how much one step of a merge writes, in bytes. */
    public long stepBytes() {
        return TABLES_OF_A_STEP * tableBytes;
    }
}
