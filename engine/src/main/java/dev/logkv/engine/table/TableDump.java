package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.entry.DumpText;
import dev.logkv.engine.base.entry.OperationText;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.Compressors;
import dev.logkv.engine.table.format.DictionarySection;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.Piece;
import dev.logkv.engine.table.piece.PieceCursor;
import dev.logkv.engine.table.piece.PieceReader;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Instant;

/**
 * Prints a table as text: its properties, its pieces with their entries, its locator and its range
 * deletions. Everything printed has been verified; at a corrupt part, the output ends with an
 * error.
 */
public record TableDump(DumpText out, Table table, TableFooter footer) {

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
            long number = bytes.byteSize() >= Envelope.BYTES ? Envelope.fileNumber(bytes) : 0;
            Table table = Table.of(bytes, file.name(), number, null, null);
            new TableDump(new DumpText(out), table, table.footer()).dump();
            table.verify();
            out.append("every part is intact\n");
        } catch (InternalError e) {
            throw new IOException("cannot read " + file.name(), e);
        }
    }

    private void dump() throws IOException {
        out.line("%s: table %d, format version %d", table.name(), table.number(), footer.version());
        out.line("  store            %s", table.storeId());
        properties(table.properties());
        out.line(
                "  data             %,d pieces, %,d keys, %s",
                footer.pieces(),
                footer.keys(),
                footer.compression() == 0
                        ? "not compressed"
                        : "compressed with " + Compressors.nameOf(footer.compression()));
        PieceReader reader = table.reader();
        long end = TableHeader.BYTES;
        for (int piece = 0; piece < reader.pieces(); piece++) {
            piece(reader, piece, end);
            end = reader.offset(piece) + reader.storedBytes(piece);
        }
        out.line(
                "%,12d  locator, %,d lines, %,d slots used",
                footer.locatorOffset(), footer.locatorLines(), table.usedSlots());
        out.line("%,12d  index, %,d bytes", footer.index().offset(), footer.index().bytes());
        out.line(
                "%,12d  range deletions, %,d bytes",
                footer.deletions().offset(), footer.deletions().bytes());
        for (RangeDeletion deletion : table.rangeDeletions().all()) {
            out.line(
                    "              %,d: delete from %s to %s",
                    deletion.sequence(),
                    OperationText.of(deletion.from()),
                    OperationText.of(deletion.to()));
        }
        out.line("%,12d  bounds, %,d bytes", footer.bounds().offset(), footer.bounds().bytes());
        out.line("%,12d  footer, %,d bytes", footer.bounds().end(), TableFooter.BYTES);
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

    private void piece(PieceReader reader, int number, long previousEnd) throws IOException {
        long offset = reader.offset(number);
        Piece piece = reader.read(number, Access.BULK);
        piece.check();
        if (previousEnd < offset) {
            DictionarySection.check(table.bytes(), previousEnd, offset, table.name());
            out.line("%,12d  dictionary, two copies, %,d bytes", previousEnd, offset - previousEnd);
        }
        out.line(
                "%,12d  piece %d, %,d bytes, %,d entries, from %s",
                offset,
                number,
                reader.storedBytes(number),
                piece.entries(),
                OperationText.of(reader.separator(number)));
        PieceCursor entries = new PieceCursor(false);
        entries.enter(piece, null, null);
        while (entries.step()) {
            out.line(
                    "              %,d: %s",
                    entries.sequence(), OperationText.of(entries.operation()));
        }
    }
}
