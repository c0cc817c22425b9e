package dev.logkv.engine.table;

import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.ValuePointer;

/**
 * A placeholder that a {@linkplain Table#scan scan} returns instead of a large value that is
 * expensive to read. It is encoded as a {@link ValuePointer}: the segment field holds the bitwise
 * complement of the table number, and the offset field holds the block number. It is never written
 * to a file.
 */
public final class DeferredValue {

    private DeferredValue() {}

    /** Returns whether the value of an operation is deferred. */
    public static boolean isIn(Operation operation) {
        return operation.isSeparated() && tableOf(operation) >= 0;
    }

    /** Returns the number of the table that has a deferred value. */
    public static long tableOf(Operation stub) {
        return ~ValuePointer.segment(stub.bytes(), stub.valueOffset());
    }

    /**
     * Returns the stored operation, with its value or its value pointer.
     *
     * @param usesCache whether to read a compressed value through the block cache, as a get does
     * @throws dev.logkv.LogKVException.Corruption if its block is corrupt
     */
    public static Operation read(Table table, Operation stub, boolean usesCache) {
        int block = (int) ValuePointer.offset(stub.bytes(), stub.valueOffset());
        table.contents().index().verifyEntry(block);
        BlockCursor entries =
                new BlockCursor().enter(table.contents().readForScan(block, usesCache));
        entries.next();
        return entries.operation();
    }

    static void write(byte[] bytes, int at, long table, int block) {
        ValuePointer.write(bytes, at, ~table, block, 0);
    }
}
