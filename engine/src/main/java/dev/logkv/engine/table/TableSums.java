package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.table.format.DeletionsSection;
import dev.logkv.engine.table.format.DictionarySection;
import dev.logkv.engine.table.format.LocatorLines;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.piece.PieceReader;
import dev.logkv.engine.table.piece.RebuiltIndex;
import dev.logkv.engine.table.piece.TableBody;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the checksums of all parts of a table, and that the padding, which may have none, is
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
        table.footer().index().check(table.bytes(), table.name());
        checkRest(table);
        table.body().sections().forEach(section -> section.check(table.bytes(), table.name()));
    }

    /**
     * Verifies all parts except the index, the pieces and the locator.
     *
     * @throws LogKVException.Corruption if any has changed since it was written
     */
    static void checkRest(Table table) {
        MemorySegment file = table.bytes();
        checkGaps(
                file,
                table.name(),
                table.footer(),
                table.body().reader(),
                problem -> {
                    throw problem;
                });
        DeletionsSection.read(file, table.footer(), table.name(), false);
        TableHeader.check(file, table.name(), table.number());
        TableFooter.read(file, table.name(), table.storeId(), table.number());
    }

    /**
     * Verifies what is between the pieces, which is dictionaries, and the padding after them.
     *
     * @param problems receives the error for each corrupt part
     */
    static void checkGaps(
            MemorySegment file,
            String name,
            TableFooter footer,
            PieceReader index,
            Consumer<LogKVException.Corruption> problems) {
        long end = TableHeader.BYTES;
        for (int piece = 0; piece < index.pieces(); piece++) {
            long offset = index.offset(piece);
            long bytes = index.storedBytes(piece);
            if (offset < TableHeader.BYTES
                    || bytes <= 0
                    || bytes > footer.locatorOffset() - offset) {
                throw new LogKVException.Corruption(
                        name,
                        footer.index().offset(),
                        "the index has an invalid entry for piece " + piece);
            }
            try {
                if (offset != end) {
                    DictionarySection.check(file, end, offset, name);
                }
            } catch (LogKVException.Corruption problem) {
                problems.accept(problem);
            }
            end = offset + bytes;
        }
        long locator = footer.locatorOffset();
        if (locator - end >= LocatorLines.LINE_BYTES) {
            problems.accept(
                    new LogKVException.Corruption(
                            name,
                            end,
                            "the locator starts at offset "
                                    + locator
                                    + ", not right after the data"));
        } else if (LongStream.range(end, locator).anyMatch(at -> file.get(Layouts.U8, at) != 0)) {
            problems.accept(new LogKVException.Corruption(name, end, "padding is not zero"));
        }
    }

    /**
     * Verifies the index of a table that may be corrupt.
     *
     * @param problems receives what is corrupt of the index and of the dictionaries
     * @return null if the index is intact, and otherwise a replacement
     */
    static @Nullable RebuiltIndex rebuildIfCorrupt(
            MemorySegment file,
            String name,
            TableFooter footer,
            TableBody body,
            Consumer<LogKVException.Corruption> problems) {
        try {
            if (!footer.isSubstitute()) {
                footer.index().check(file, name);
                PieceReader index = body.reader();
                checkGaps(file, name, footer, index, problems);
                IntStream.range(0, index.pieces()).forEach(index::separator);
                return null;
            }
        } catch (LogKVException.Corruption problem) {
            problems.accept(problem);
        }
        return body.rebuildIndex();
    }
}
