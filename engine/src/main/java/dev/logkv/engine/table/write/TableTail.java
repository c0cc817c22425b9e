package dev.logkv.engine.table.write;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.base.fs.FileOutput;
import dev.logkv.engine.table.format.Bounds;
import dev.logkv.engine.table.format.DeletionsSection;
import dev.logkv.engine.table.format.LocatorLines;
import dev.logkv.engine.table.format.PropertiesTally;
import dev.logkv.engine.table.format.ReferencesSection;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.format.TableProperties;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the sections that follow the data pieces of a table: locator, index, range deletions,
 * bounds and footer.
 */
final class TableTail {

    private final FileOutput output;
    private final PieceOutput pieces;
    private final LocatorBuilder locator;

    TableTail(FileOutput output, PieceOutput pieces, LocatorBuilder locator) {
        this.output = output;
        this.pieces = pieces;
        this.locator = locator;
    }

    /**
     * Writes all these sections and returns the table's properties.
     *
     * @param deletions the range deletions, sorted by {@link DeletionsSection#ORDER}
     */
    TableProperties write(
            TableSettings settings,
            long number,
            PropertiesTally tally,
            @Nullable BucketKey first,
            @Nullable BucketKey last,
            List<RangeDeletion> deletions)
            throws IOException {
        output.pad(LocatorLines.LINE_BYTES);
        pieces.endSection();
        long locatorOffset = output.position();
        long lines = LocatorLines.lines(locator.keys());
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment built =
                    arena.allocate(lines * LocatorLines.LINE_BYTES, LocatorLines.LINE_BYTES);
            locator.build(built, LocatorLines.of(number, locatorOffset));
            output.append(built, 0, built.byteSize());
        }
        pieces.endSection();

        long rootOffset = pieces.appendIndex();
        long indexBytes = output.sectionBytes();
        int indexChecksum = output.checksum();

        output.startSection();
        for (RangeDeletion deletion : deletions) {
            int bytes = DeletionsSection.bytes(deletion);
            // Call reserve() before buffer(), because reserve() may replace the buffer.
            int at = output.reserve(bytes);
            DeletionsSection.write(output.buffer(), at, deletion);
            output.advance(bytes);
        }
        long deletionsBytes = output.sectionBytes();
        int deletionsChecksum = output.checksum();

        TableProperties bounds = tally.finish(first, last, deletions, 0);
        output.startSection();
        place(bounds.first());
        place(bounds.last());
        for (ValueReference reference : bounds.references()) {
            int at = output.reserve(ReferencesSection.ENTRY_BYTES);
            ReferencesSection.write(output.buffer(), at, reference);
            output.advance(ReferencesSection.ENTRY_BYTES);
        }
        long boundsBytes = output.sectionBytes();
        int boundsChecksum = output.checksum();

        TableProperties properties =
                tally.finish(first, last, deletions, output.position() + TableFooter.BYTES);
        TableFooter footer =
                new TableFooter(
                        TableHeader.VERSION,
                        properties,
                        settings.hashSeed(),
                        locator.keys(),
                        pieces.pieces(),
                        settings.compression(),
                        false,
                        locatorOffset,
                        lines,
                        indexBytes,
                        indexChecksum,
                        deletionsBytes,
                        deletionsChecksum,
                        boundsBytes,
                        boundsChecksum,
                        rootOffset,
                        pieces.sections());
        footer(footer, settings, number);
        return properties;
    }

    private void place(BucketKey place) throws IOException {
        int bytes = Bounds.bytes(place);
        int at = output.reserve(bytes); // first, as it may replace the buffer
        Bounds.write(output.buffer(), at, place);
        output.advance(bytes);
    }

    private void footer(TableFooter footer, TableSettings settings, long number)
            throws IOException {
        int at = output.reserve(TableFooter.BYTES); // first, as it may replace the buffer
        MemorySegment bytes = output.buffer().asSlice(at, TableFooter.BYTES);
        bytes.fill((byte) 0);
        footer.write(bytes, settings.storeId(), number);
        output.advance(TableFooter.BYTES);
    }
}
