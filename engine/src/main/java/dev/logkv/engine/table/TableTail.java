package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.base.fs.FileOutput;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the sections that follow the data blocks of a table: locator, index, range deletions,
 * bounds and footer.
 */
final class TableTail {

    private final FileOutput output;
    private final IndexBuilder index;
    private final LocatorBuilder locator;

    TableTail(FileOutput output, IndexBuilder index, LocatorBuilder locator) {
        this.output = output;
        this.index = index;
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
        boolean isUncompressed =
                settings.version() == TableHeader.WITH_DICTIONARIES && !index.hasCompressedBlock();
        LocatorLayout layout =
                isUncompressed
                        ? LocatorLayout.WIDE
                        : LocatorLayout.of(settings.version(), index.blocks());
        output.pad(LocatorLayout.LINE_BYTES);
        long locatorOffset = output.position();
        long lines =
                settings.hasPieces()
                        ? PieceLines.lines(locator.keys())
                        : layout.lines(locator.keys());
        Consumer<MemorySegment> builder =
                settings.hasPieces()
                        ? target -> PieceLines.of(number, locatorOffset).build(target, locator)
                        : target -> locator.build(target, layout);
        try (GrowingMemory pageChecksums = new GrowingMemory(1 << 10)) {
            locator(lines * LocatorLayout.LINE_BYTES, builder, pageChecksums);
            output.startSection();
            index.writeTo(output, pageChecksums);
        }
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
                        settings.version(),
                        properties,
                        settings.hashSeed(),
                        locator.keys(),
                        index.blocks(),
                        settings.compression(),
                        isUncompressed,
                        locatorOffset,
                        lines,
                        indexBytes,
                        indexChecksum,
                        deletionsBytes,
                        deletionsChecksum,
                        boundsBytes,
                        boundsChecksum);
        footer(footer, settings, number);
        return properties;
    }

    private void locator(long bytes, Consumer<MemorySegment> builder, GrowingMemory pageChecksums)
            throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment lines = arena.allocate(bytes, LocatorLayout.LINE_BYTES);
            builder.accept(lines);
            for (long page = 0; page < bytes; page += LocatorLayout.PAGE_BYTES) {
                long length = Math.min(LocatorLayout.PAGE_BYTES, bytes - page);
                pageChecksums.append(Integer.BYTES).putInt(StoredChecksum.of(lines, page, length));
            }
            output.append(lines, 0, bytes);
        }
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
