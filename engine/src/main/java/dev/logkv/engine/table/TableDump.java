package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.entry.DumpText;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationText;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Prints a table as text: its properties, its blocks with their entries, its locator and its range
 * deletions. Everything printed has been verified; at a corrupt part, the output ends with an
 * error.
 */
public final class TableDump {

    private final DumpText out;
    private final Table table;
    private final TableFooter footer;

    private TableDump(Appendable out, Table table) {
        this.out = new DumpText(out);
        this.table = table;
        this.footer = table.footer();
    }

    /**
     * Prints a table.
     *
     * @throws dev.logkv.LogKVException.Corruption if any part of it is corrupt
     * @throws dev.logkv.LogKVException.UnsupportedFormat if a newer release wrote it
     * @throws IOException if the file cannot be read or the output cannot be written
     */
    public static void dump(StoreFile file, Appendable out) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = file.map(file.size(), false, arena);
            boolean hasHeader = bytes.byteSize() >= Envelope.BYTES;
            long number = hasHeader ? Envelope.fileNumber(bytes) : 0;
            UUID storeId = hasHeader ? Envelope.storeId(bytes) : new UUID(0, 0);
            Table table = Table.of(bytes, file.name(), number, storeId, null);
            new TableDump(out, table).dump(bytes);
            table.verify();
            out.append("every part is intact\n");
        } catch (InternalError e) {
            throw new IOException("cannot read " + file.name(), e);
        }
    }

    private void dump(MemorySegment bytes) throws IOException {
        out.line(
                "%s: table %d, format version %d",
                table.name(), table.number(), Envelope.version(bytes));
        out.line("  store            %s", Envelope.storeId(bytes));
        properties(table.properties());
        out.line(
                "  data             %,d blocks, %,d keys, %s",
                footer.blocks(),
                footer.keys(),
                footer.compression() == 0
                        ? "not compressed"
                        : "compressed with " + Compressors.nameOf(footer.compression()));
        TableContents contents = table.contents();
        for (int block = 0; block < footer.blocks(); block++) {
            block(contents, block);
        }
        locator(contents.locator());
        out.line("%,12d  index, %,d bytes", footer.indexOffset(), footer.indexBytes());
        out.line(
                "%,12d  range deletions, %,d bytes",
                footer.deletionsOffset(), footer.deletionsBytes());
        for (RangeDeletion deletion : table.rangeDeletions().all()) {
            out.line(
                    "              %,d: delete from %s to %s",
                    deletion.sequence(),
                    OperationText.of(deletion.from()),
                    OperationText.of(deletion.to()));
        }
        out.line("%,12d  bounds, %,d bytes", footer.boundsOffset(), footer.boundsBytes());
        out.line("%,12d  footer, %,d bytes", footer.offset(), TableFooter.BYTES);
    }

    private void properties(TableProperties properties) throws IOException {
        out.line(
                "  entries          %,d, of which tombstones %,d, expiring %,d",
                properties.entries(), properties.tombstones(), properties.expiring());
        if (properties.expiring() > 0) {
            out.line(
                    "  expiry           %s to %s",
                    Instant.ofEpochMilli(properties.expiryMinMillis()),
                    Instant.ofEpochMilli(properties.expiryMaxMillis()));
        }
        out.line("  range deletions  %,d", properties.rangeDeletions());
        out.line("  from             %s", OperationText.of(properties.first()));
        out.line("  to               %s", OperationText.of(properties.last()));
        out.line(
                "  sequence         %,d to %,d",
                properties.sequenceMin(), properties.sequenceMax());
        out.line(
                "  bytes            %,d, entries %,d, of which dead %,d",
                properties.fileBytes(), properties.dataBytes(), properties.deadBytes());
        for (ValueReference reference : properties.references()) {
            out.line(
                    "  points to        %,d operations, %,d bytes, in %s segment %d",
                    reference.count(),
                    reference.bytes(),
                    SegmentId.isOfLog(reference.segment()) ? "log" : "value",
                    SegmentId.number(reference.segment()));
        }
    }

    private void block(TableContents contents, int block) throws IOException {
        BlockIndex index = contents.index();
        BlockCursor entries = new BlockCursor();
        long end =
                block == 0
                        ? TableHeader.BYTES
                        : index.offset(block - 1) + index.storedBytes(block - 1);
        if (footer.mayHaveDictionaries() && end < index.offset(block)) {
            DictionarySection.check(table.bytes(), end, index.offset(block), table.name());
            out.line("%,12d  dictionary, two copies, %,d bytes", end, index.offset(block) - end);
        }
        entries.enter(contents.readWhole(block));
        out.line(
                "%,12d  data block %d, %,d bytes%s, %,d entries, from %s",
                index.offset(block),
                block,
                index.storedBytes(block),
                index.compression(block) == 0
                        ? ""
                        : String.format(
                                Locale.ROOT, " (%,d before compression)", index.dataBytes(block)),
                index.entries(block),
                OperationText.of(index.separator(block)));
        while (entries.next()) {
            Operation operation = entries.operation();
            out.line("              %,d: %s", entries.sequence(), OperationText.of(operation));
        }
    }

    private void locator(Locator locator) throws IOException {
        IntStream.range(0, (int) LocatorLayout.pages(footer.locatorLines()))
                .forEach(locator::verifyPage);
        out.line(
                "%,12d  locator, %,d lines, %,d slots used, %,d lines overflowed",
                footer.locatorOffset(),
                footer.locatorLines(),
                locator.allLines().map(locator::usedSlots).sum(),
                locator.allLines().filter(locator::overflows).count());
    }
}
