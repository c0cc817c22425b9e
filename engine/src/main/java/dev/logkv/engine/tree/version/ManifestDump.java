package dev.logkv.engine.tree.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.DumpText;
import dev.logkv.engine.base.entry.OperationText;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.format.TableProperties;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/**
 * Prints a manifest as text: its header, its initial version, its edits, and where and why they
 * end. It uses the same parser as {@link Manifest#recover}, so everything printed has been
 * validated, and it prints the error where recovery would fail.
 */
public final class ManifestDump {

    private final DumpText out;

    private ManifestDump(Appendable out) {
        this.out = new DumpText(out);
    }

    /**
     * Prints a manifest.
     *
     * @throws LogKVException.Corruption if it has no valid header
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     * @throws IOException if the file cannot be read or the output cannot be written
     */
    public static void dump(StoreFile file, Appendable out) throws IOException {
        new ManifestDump(out).dump(file.name(), ManifestFile.read(file));
    }

    private void dump(String name, byte[] bytes) throws IOException {
        MemorySegment segment = MemorySegment.ofArray(bytes);
        long number = bytes.length < Envelope.BYTES ? 0 : Envelope.fileNumber(segment);
        ManifestHeader header = ManifestHeader.read(bytes, name, number);
        out.line("%s: manifest %d, format version %d", name, number, Envelope.version(segment));
        out.line("  store           %s", header.storeId());
        out.line("  hash seed       %016x", header.hashSeed());
        out.line("  capacity        %,d bytes", header.capacity());
        ManifestScanner scanner = new ManifestScanner(name, bytes, header);
        try {
            records(scanner);
        } catch (LogKVException.Corruption e) {
            out.line("%s", String.valueOf(e.getMessage()));
        }
    }

    private void records(ManifestScanner scanner) throws IOException {
        scanner.next();
        Version version = scanner.version();
        version(scanner, version);
        while (scanner.next()) {
            Edit edit = scanner.edit();
            out.line(
                    "%,12d  edit, %,d bytes, changes %,d",
                    scanner.offset(), scanner.end() - scanner.offset(), edit.changes().size());
            for (VersionChange change : edit.changes()) {
                change(change);
            }
            version = scanner.apply(edit, version);
        }
        out.line(
                "%,12d  end of the records: %s%s",
                scanner.end(),
                scanner.stop(),
                scanner.isBlankAfter() ? "" : ", but more data follows");
        out.line(
                "              runs %,d, tables %,d, about %,d bytes in use",
                version.runs().size(), version.tableCount(), version.liveBytes());
    }

    private void version(ManifestScanner scanner, Version version) throws IOException {
        out.line(
                "%,12d  version, %,d bytes, next number %,d, runs %,d",
                scanner.offset(),
                scanner.end() - scanner.offset(),
                version.nextNumber(),
                version.runs().size());
        log(version.log());
        if (!version.branch().equals(Version.TRUNK)) {
            branch(version.branch());
        }
        for (Run run : version.runs()) {
            out.line(
                    "              run %d, level %d%s, tables %,d",
                    run.id(),
                    run.level(),
                    run.into() == 0 ? "" : ", being compacted into run " + run.into(),
                    run.tables().size());
            for (TableMeta table : run.tables()) {
                out.line("              table %d in run %d", table.number(), run.id());
                table(table);
            }
        }
    }

    private void change(VersionChange change) throws IOException {
        switch (change) {
            case VersionChange.AddRun(long id, int level) ->
                    out.line("              add run %d, level %d", id, level);
            case VersionChange.RemoveRun(long id) -> out.line("              remove run %d", id);
            case VersionChange.MergeInto(long id, long into) ->
                    out.line(
                            "              run %d %s",
                            id,
                            into == 0
                                    ? "is no longer being compacted"
                                    : "is being compacted into run " + into);
            case VersionChange.AddTable(long run, TableMeta table) -> {
                out.line("              add table %d to run %d", table.number(), run);
                table(table);
            }
            case VersionChange.RemoveTable(long run, long number) ->
                    out.line("              remove table %d from run %d", number, run);
            case VersionChange.CutTable cut -> {
                out.line(
                        "              cut table %d in run %d: entries %,d, before %s",
                        cut.number(), cut.run(), cut.cutEntries(), OperationText.of(cut.from()));
                references("cut off, points", cut.cutReferences());
            }
            case VersionChange.AddSegment(long id, long fileBytes) ->
                    out.line(
                            "              add values in %s, %,d bytes",
                            SegmentFiles.name(id), fileBytes);
            case VersionChange.MoveLog(LogAnchor anchor) -> log(anchor);
            case VersionChange.Branch(UUID id) -> branch(id);
        }
    }

    private void branch(UUID id) throws IOException {
        out.line("              a copy of another store, branch %s", id);
    }

    private void table(TableMeta table) throws IOException {
        TableProperties properties = table.properties();
        out.line(
                "                %,d bytes (data %,d, dead %,d), sequences %,d to %,d",
                properties.fileBytes(),
                properties.dataBytes(),
                properties.deadBytes(),
                properties.sequenceMin(),
                properties.sequenceMax());
        out.line(
                "                entries %,d (deletes %,d, expiring %,d%s), range deletions %,d",
                properties.entries(),
                properties.tombstones(),
                properties.expiring(),
                properties.expiring() == 0
                        ? ""
                        : ", from %s to %s"
                                .formatted(
                                        Instant.ofEpochMilli(properties.expiryMinMillis()),
                                        Instant.ofEpochMilli(properties.expiryMaxMillis())),
                properties.rangeDeletions());
        out.line(
                "                from %s to %s",
                OperationText.of(properties.first()), OperationText.of(properties.last()));
        references("points", properties.references());
        BucketKey cutFrom = table.cutFrom();
        if (cutFrom != null) {
            out.line(
                    "                cut off: entries %,d, before %s",
                    table.cutEntries(), OperationText.of(cutFrom));
            references("cut off, points", table.cutReferences());
        }
    }

    private void references(String what, List<ValueReference> references) throws IOException {
        for (ValueReference reference : references) {
            out.line(
                    "                %s to values of %,d operations, %,d bytes, in %s",
                    what,
                    reference.count(),
                    reference.bytes(),
                    SegmentFiles.name(reference.segment()));
        }
    }

    private void log(LogAnchor anchor) throws IOException {
        out.line(
                "              the log begins with segment %d, sequence %,d, log position %,d",
                anchor.number(), anchor.firstSequence(), anchor.basePosition());
        if (anchor.previousNumber() != 0) {
            out.line(
                    "                predecessor: segment %d, which ends at offset %,d with"
                            + " checksum %08x",
                    anchor.previousNumber(), anchor.previousBytes(), anchor.previousChecksum());
        }
    }
}
