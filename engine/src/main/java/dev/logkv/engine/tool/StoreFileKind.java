package dev.logkv.engine.tool;

import dev.logkv.engine.backup.format.BackupDump;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.SegmentDump;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.retention.HoldDump;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.table.TableDump;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.ManifestDump;
import dev.logkv.engine.tree.version.ManifestFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Optional;

/** The kinds of file that a store or a backup repository contains. */
enum StoreFileKind {
    SEGMENT(Envelope.KIND_SEGMENT),
    TABLE(Envelope.KIND_TABLE),
    MANIFEST(Envelope.KIND_MANIFEST),
    HOLD(Envelope.KIND_HOLD),
    /** Found only in a backup repository. */
    BACKUP(Envelope.KIND_BACKUP);

    private final short inEnvelope;

    StoreFileKind(short inEnvelope) {
        this.inEnvelope = inEnvelope;
    }

    /** Identifies a file by its name, as the store does, or by its header if it was renamed. */
    static Optional<StoreFileKind> of(StoreFile file) throws IOException {
        Optional<StoreFileKind> named = ofName(file.name());
        return named.isPresent() ? named : ofContent(file);
    }

    /** Identifies a file by its name alone. */
    static Optional<StoreFileKind> ofName(String name) {
        return Arrays.stream(values()).filter(kind -> kind.isName(name)).findFirst();
    }

    private static Optional<StoreFileKind> ofContent(StoreFile file) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment header = arena.allocate(Envelope.BYTES, Long.BYTES);
            if (file.read(0, header) < header.byteSize()) {
                return Optional.empty();
            }
            return Arrays.stream(values())
                    .filter(kind -> Envelope.isOfKind(header, kind.inEnvelope))
                    .findFirst();
        }
    }

    private boolean isName(String name) {
        return switch (this) {
            case SEGMENT ->
                    SegmentFiles.number(name).isPresent()
                            || SegmentFiles.valuesNumber(name).isPresent();
            case TABLE -> TableFiles.number(name).isPresent();
            case MANIFEST -> ManifestFiles.number(name).isPresent();
            case HOLD -> Holds.isFile(name);
            case BACKUP -> false;
        };
    }

    /** Prints a file of this kind in readable form. */
    void dump(StoreFile file, Appendable out) throws IOException {
        switch (this) {
            case SEGMENT -> SegmentDump.dump(file, out);
            case TABLE -> TableDump.dump(file, out);
            case MANIFEST -> ManifestDump.dump(file, out);
            case HOLD -> HoldDump.dump(file, out);
            case BACKUP -> BackupDump.dump(file, out);
        }
    }
}
