package dev.logkv.engine.backup.format;

import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.entry.DumpText;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Instant;

/**
 * Prints a {@code .backup} file in human-readable form: the store, and each file that the backup
 * needs.
 */
public final class BackupDump {

    private BackupDump() {}

    /**
     * Prints a backup.
     *
     * @throws dev.logkv.LogKVException.Corruption if the file is corrupt
     * @throws dev.logkv.LogKVException.UnsupportedFormat if a newer release wrote it
     * @throws IOException if the file cannot be read or the output cannot be written
     */
    public static void dump(StoreFile file, Appendable out) throws IOException {
        byte[] bytes = ByteSource.of(file).read(0, Math.toIntExact(file.size()));
        MemorySegment header = MemorySegment.ofArray(bytes);
        long number = bytes.length < Envelope.BYTES ? 0 : Envelope.fileNumber(header);
        StoredBackup backup = BackupFormat.read(bytes, number);
        DumpText text = new DumpText(out);
        text.line(
                "%s: backup %d, format version %d", file.name(), number, Envelope.version(header));
        text.line("  store           %s", backup.storeId());
        text.line("  branch          %s", backup.version().branch());
        text.line("  made            %s", Instant.ofEpochMilli(backup.madeMillis()));
        Lineage lineage = backup.lineage();
        if (lineage.location().isKnown()) {
            text.line("  source          %s", printable(lineage.location().text()));
            text.line(
                    "  series          %d%s",
                    lineage.series(), lineage.isAdopting() ? ", and all before it" : "");
            text.line("  timeline        %d", lineage.fork().number());
            text.line("  kind            %s", backup.isExtra() ? "extra" : "scheduled");
            text.line("  feeds           %s", printable(String.join(", ", backup.feeds())));
        }
        text.line("  log kept        %,d bytes", backup.heldBytes());
        text.line(
                "  tables          %,d in %,d runs",
                backup.version().tableCount(), backup.version().runs().size());
        text.line("tables and value log");
        for (StoredFile stored : backup.files()) {
            line(stored, text);
        }
        text.line("log, unflushed from segment %d", backup.version().log().number());
        for (StoredPart part : backup.parts()) {
            line(part.file(), text);
            text.line(
                    "    operations %,d to %,d, from %s to %s",
                    part.begin().firstSequence(),
                    part.nextSequence() - 1,
                    Instant.ofEpochMilli(part.createdMillis()),
                    Instant.ofEpochMilli(part.lastMillis()));
        }
    }

    private static String printable(String stored) {
        return stored.replaceAll("\\p{C}", "?");
    }

    private static void line(StoredFile stored, DumpText text) throws IOException {
        text.line(
                "  %s, %,d bytes, checksum %08x", stored.name(), stored.bytes(), stored.checksum());
        for (Chunk chunk : stored.chunks()) {
            text.line("    chunk %s, %,d bytes", chunk.name(stored.name()), chunk.bytes());
        }
    }
}
