package dev.logkv.engine.table;

import dev.logkv.Compression;
import dev.logkv.engine.codec.Envelope;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/** Infers from a store's tables with which compression it was last written. */
public final class StoredCompression {

    /**
     * What one table records.
     *
     * @param version its format version
     * @param compression the id of its compressor, or 0
     */
    public record Found(long number, long bytes, int version, byte compression) {

        private boolean isLz4() {
            return compression == Compression.LZ4.id();
        }
    }

    private StoredCompression() {}

    /** See {@link dev.logkv.LogKV#compressionOf}. */
    public static Compression of(Directory directory) throws IOException {
        return of(intactTables(directory));
    }

    /**
     * Returns the compression of the newest table, or LZ4 if the largest table is an LZ4 table of
     * format version 1. In that version, the newest table alone can mislead, because a table
     * without a compressible block does not record its compressor.
     */
    public static Compression of(List<Found> tables) {
        if (tables.isEmpty()) {
            return Compression.NONE;
        }
        Found newest = Collections.max(tables, Comparator.comparingLong(Found::number));
        Found largest = Collections.max(tables, Comparator.comparingLong(Found::bytes));
        if (newest.compression() == Compression.ZSTD.id()) {
            return Compression.ZSTD;
        }
        return newest.isLz4() || (largest.isLz4() && largest.version() == TableHeader.PLAIN)
                ? Compression.LZ4
                : Compression.NONE;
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
                    tables.add(
                            new Found(
                                    number.getAsLong(), file.size(), Envelope.version(header), id));
                }
            }
        }
        return tables;
    }
}
