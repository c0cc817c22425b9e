package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.fs.FileChecksums;
import dev.logkv.engine.base.fs.FileSweep;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.DeletionsSection;
import dev.logkv.engine.table.format.DictionarySection;
import dev.logkv.engine.table.format.LocatorLines;
import dev.logkv.engine.table.format.Section;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.piece.PieceReader;
import dev.logkv.engine.table.piece.RebuiltIndex;
import java.io.IOException;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the checksums of all parts of a table, and that the padding, which may have none, is
 * zero. A mismatch throws {@link LogKVException.Corruption}.
 */
record TableSums(Table table) implements FileSweep {

    /** Verifies the entire file through its mapping. */
    void check() {
        try {
            table.footer().index().check(table.bytes(), table.name());
            checkRest();
            table.body().sections().forEach(section -> section.check(table.bytes(), table.name()));
        } finally {
            MappedReads.settle();
        }
    }

    @Override
    public long verify(StoreFile file, long from, long to) throws IOException {
        FileChecksums checksums = new FileChecksums(file);
        Iterator<Section> sections =
                Stream.concat(table.body().sections(), Stream.of(table.footer().index()))
                        .filter(section -> section.offset() >= from)
                        .iterator();
        while (sections.hasNext()) {
            Section section = sections.next();
            if (section.offset() >= to) {
                return section.offset();
            }
            if (checksums.of(section.offset(), section.bytes()) != section.checksum()) {
                return MISMATCH;
            }
        }
        checkRest();
        MappedReads.settle();
        return table.bytes().byteSize();
    }

    /** Verifies all parts except the index, the pieces and the locator. */
    private void checkRest() {
        checkGaps(problem -> {
            throw problem;
        });
        DeletionsSection.read(table.bytes(), table.footer(), table.name(), false);
        TableHeader.check(table.bytes(), table.name(), table.number(), table.storeId());
        TableFooter.read(table.bytes(), table.name(), table.storeId(), table.number());
    }

    /**
     * Reports what is corrupt of the dictionaries between the pieces, and the padding after them.
     */
    void checkGaps(Consumer<LogKVException.Corruption> problems) {
        PieceReader index = table.body().reader();
        long locator = table.footer().locatorOffset();
        long end = TableHeader.BYTES;
        for (int piece = 0; piece < index.pieces(); piece++) {
            long offset = index.offset(piece);
            long bytes = index.storedBytes(piece);
            if (offset < TableHeader.BYTES || bytes <= 0 || bytes > locator - offset) {
                long at = table.footer().index().offset();
                throw table.corruption(at, "the index has an invalid entry for piece " + piece);
            }
            try {
                if (offset != end) {
                    DictionarySection.check(table.bytes(), end, offset, table.name());
                }
            } catch (LogKVException.Corruption problem) {
                problems.accept(problem);
            }
            end = offset + bytes;
        }
        if (locator - end >= LocatorLines.LINE_BYTES) {
            problems.accept(
                    table.corruption(end, "the locator does not start right after the data"));
        } else if (!LocatorLines.isPadding(table.bytes(), end, locator)) {
            problems.accept(table.corruption(end, "padding is not zero"));
        }
    }

    /**
     * Returns a replacement for the index, or null if it is intact.
     *
     * @param problems receives what is corrupt of the index and of the dictionaries
     */
    @Nullable RebuiltIndex rebuildIfCorrupt(Consumer<LogKVException.Corruption> problems) {
        try {
            if (!table.footer().isSubstitute()) {
                table.footer().index().check(table.bytes(), table.name());
                checkGaps(problems);
                PieceReader index = table.body().reader();
                IntStream.range(0, index.pieces()).forEach(index::separator);
                return null;
            }
        } catch (LogKVException.Corruption problem) {
            problems.accept(problem);
        }
        return table.body().rebuildIndex();
    }
}
