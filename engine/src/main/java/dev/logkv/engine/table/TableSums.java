package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Layouts;

/**
 * Verifies the checksums of all parts of a table, and that the padding, which has no checksum, is
 * zero.
 */
final class TableSums {

    private TableSums() {}

    /**
     * Reads and verifies the entire file.
     *
     * @throws LogKVException.Corruption if anything in it has changed since it was written
     */
    static void check(Table table) {
        TableContents contents = table.contents();
        BlockIndex index = contents.index();
        long end = TableHeader.BYTES;
        for (int block = 0; block < index.blocks(); block++) {
            contents.blocks().checkStored(block);
            end = index.offset(block) + index.storedBytes(block);
        }
        checkPadding(table, end);
        for (long page = 0; page < LocatorLayout.pages(table.footer().locatorLines()); page++) {
            contents.locator().lineOffset(page * LocatorLayout.PAGE_LINES);
        }
        table.rangeDeletions();
    }

    /**
     * Checks the padding between the last block and the locator.
     *
     * @param from the end offset of the last block
     */
    static void checkPadding(Table table, long from) {
        long to = table.footer().locatorOffset();
        if (to - from < 0 || to - from >= LocatorLayout.LINE_BYTES) {
            throw corruption(
                    table,
                    from,
                    "the locator starts at offset " + to + ", not right after the data blocks");
        }
        for (long at = from; at < to; at++) {
            if (table.bytes().get(Layouts.U8, at) != 0) {
                throw corruption(table, at, "padding is not zero");
            }
        }
    }

    private static LogKVException.Corruption corruption(Table table, long offset, String problem) {
        return new LogKVException.Corruption(table.name(), offset, problem);
    }
}
