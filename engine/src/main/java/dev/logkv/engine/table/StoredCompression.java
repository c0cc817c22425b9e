package dev.logkv.engine.table;

import dev.logkv.Compression;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.format.TableFooter;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/**
 * Determines what {@link Compression#AUTO} means for a store: the choice with which its newest
 * table was written. The manifest does not record that.
 */
public final class StoredCompression {

    /** A table's number, format version and compression id. */
    public record Found(long number, int version, byte compression) {}

    /** The first format version that was compressed unless the user chose otherwise. */
    private static final int COMPRESSED_BY_DEFAULT = 4;

    private StoredCompression() {}

    /** Returns the compression of a store's directory. It reads only the ends of the tables. */
    public static Compression of(Directory directory) throws IOException {
        return of(intactTables(directory));
    }

    /**
     * A table of version 1 shows no choice, because earlier releases did not compress by default.
     */
    public static Compression of(List<Found> tables) {
        Found newest = tables.stream().max(Comparator.comparingLong(Found::number)).orElse(null);
        if (newest != null && newest.compression() == Compression.ZSTD.id()) {
            return Compression.ZSTD;
        }
        return newest != null
                        && newest.version() >= COMPRESSED_BY_DEFAULT
                        && newest.compression() == 0
                ? Compression.NONE
                : Compression.LZ4;
    }

    /**
     * Reads the compression of each table in a directory. Skips tables that are unfinished or
     * corrupt, or that a running writer has just deleted.
     */
    private static List<Found> intactTables(Directory directory) throws IOException {
        List<Found> tables = new ArrayList<>();
        MemorySegment header = MemorySegment.ofArray(new byte[Envelope.BYTES]);
        for (String name : directory.list()) {
            OptionalLong number = TableFiles.number(name);
            try (StoreFile file = number.isPresent() ? directory.openIfPresent(name) : null) {
                byte id = file == null ? -1 : TableFooter.compressionOf(file);
                if (file != null && id >= 0 && file.read(0, header) == Envelope.BYTES) {
                    tables.add(new Found(number.getAsLong(), Envelope.version(header), id));
                }
            }
        }
        return tables;
    }
}
