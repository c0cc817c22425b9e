package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Layouts;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;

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
        for (int block = 0; block < index.blocks(); block++) {
            contents.blocks().checkStored(block);
        }
        for (int page = 0; page < LocatorLayout.pages(table.footer().locatorLines()); page++) {
            contents.locator().verifyPage(page);
        }
        checkMetadata(table, index);
    }

    /**
     * Verifies all parts except the blocks and the locator, even if they were verified earlier.
     *
     * @throws LogKVException.Corruption if any has changed since it was written
     */
    static void checkMetadata(Table table, BlockIndex index) {
        MemorySegment file = table.bytes();
        TableFooter footer = table.footer();
        BlockIndex.verify(file, footer, table.name());
        checkDictionaries(
                file,
                footer,
                index,
                table.name(),
                problem -> {
                    throw problem;
                });
        int last = index.blocks() - 1;
        checkPadding(
                table, last < 0 ? TableHeader.BYTES : index.offset(last) + index.storedBytes(last));
        DeletionsSection.read(file, footer, table.name());
        TableHeader.check(file, table.name(), table.number());
        TableFooter.read(file, table.name(), table.storeId(), table.number());
    }

    /**
     * Verifies the dictionaries, which fill the gaps between the blocks.
     *
     * @param index a verified index
     * @param problems receives the error for each corrupt dictionary
     */
    static void checkDictionaries(
            MemorySegment file,
            TableFooter footer,
            BlockIndex index,
            String name,
            Consumer<LogKVException.Corruption> problems) {
        long end = TableHeader.BYTES;
        for (int block = 0; footer.mayHaveDictionaries() && block < index.blocks(); block++) {
            if (index.offset(block) != end) {
                try {
                    DictionarySection.check(file, end, index.offset(block), name);
                } catch (LogKVException.Corruption problem) {
                    problems.accept(problem);
                }
            }
            end = index.offset(block) + index.storedBytes(block);
        }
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
