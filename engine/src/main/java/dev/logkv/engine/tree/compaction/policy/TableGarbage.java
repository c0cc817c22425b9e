package dev.logkv.engine.tree.compaction.policy;

/**
 * The garbage in one table and in the values that it points to, classified by the work that is
 * needed to drop it. No snapshot can see any of it.
 *
 * @param own what a rewrite drops once no older data is below the table: its cut-off part, expired
 *     entries, tombstones, and entries that others in the table shadow
 * @param shadowed what newer runs overwrite or delete; a compaction with those runs drops it
 * @param unflushed what only memtables overwrite or delete
 */
public record TableGarbage(Bytes own, Bytes shadowed, Bytes unflushed) {

    static final TableGarbage NONE = new TableGarbage(Bytes.NONE, Bytes.NONE, Bytes.NONE);

    /**
     * An amount of garbage.
     *
     * @param inTable the bytes in the table's file
     * @param inValues the bytes in the value log
     */
    public record Bytes(long inTable, long inValues) {

        static final Bytes NONE = new Bytes(0, 0);

        Bytes plus(Bytes other) {
            return new Bytes(inTable + other.inTable, inValues + other.inValues);
        }

        long total() {
            return inTable + inValues;
        }
    }

    /** Returns the garbage that compaction can drop without a flush of the memtables. */
    Bytes flushed() {
        return own.plus(shadowed);
    }

    long total() {
        return flushed().total() + unflushed.total();
    }

    /** Returns this garbage after the memtables have been flushed. */
    TableGarbage afterFlush() {
        return new TableGarbage(own, shadowed.plus(unflushed), Bytes.NONE);
    }
}
