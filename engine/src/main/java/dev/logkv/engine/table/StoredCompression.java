package dev.logkv.engine.table;

import dev.logkv.Compression;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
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

    /**
     * Returns the compression of a store's directory. It reads only the footers, and skips tables
     * that are unfinished or corrupt, or that a running writer has just deleted.
     */
    public static Compression of(Directory directory) throws IOException {
        List<Found> tables = new ArrayList<>();
        MemorySegment footer = MemorySegment.ofArray(new byte[TableFooter.BYTES]);
        for (String name : directory.list()) {
            OptionalLong number = TableFiles.number(name);
            try (StoreFile file = number.isPresent() ? directory.openIfPresent(name) : null) {
                if (file != null
                        && file.read(Math.max(0, file.size() - TableFooter.BYTES), footer)
                                == TableFooter.BYTES
                        && Envelope.isIntact(footer)
                        && Envelope.isOfKind(footer, Envelope.KIND_TABLE_FOOTER)) {
                    byte id = footer.get(Layouts.U8, TableFooter.COMPRESSION);
                    tables.add(new Found(number.getAsLong(), Envelope.version(footer), id));
                }
            }
        }
        return of(tables);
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
}
