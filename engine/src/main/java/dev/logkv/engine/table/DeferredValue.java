package dev.logkv.engine.table;

import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.ValuePointer;

/**
 * What a {@linkplain Table#scan scan} returns instead of a large value that is expensive to read: a
 * {@link ValuePointer} whose segment is the complement of the table's number, and whose offset is
 * the block's. It exists only in memory.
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
     * @param verifies as for the scan that returned the stub
     * @throws dev.logkv.LogKVException.Corruption if its block is corrupt
     */
    public static Operation read(Table table, Operation stub, boolean verifies) {
        TableContents contents = verifies ? table.contents().verifying() : table.contents();
        int block = (int) ValuePointer.offset(stub.bytes(), stub.valueOffset());
        contents.index().verifyEntry(block);
        contents.loadForScan(block);
        BlockCursor entries = new BlockCursor(contents);
        entries.enterForScan(block);
        entries.next();
        return entries.operation();
    }

    static void write(byte[] bytes, int at, long table, int block) {
        ValuePointer.write(bytes, at, ~table, block, 0);
    }
}
