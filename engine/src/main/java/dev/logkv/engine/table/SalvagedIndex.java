package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.encoding.FlippedBit;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Segments;
import dev.logkv.engine.base.entry.Loss;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The best available block index of a possibly corrupt table: intact, corrected, unverified or
 * reconstructed.
 *
 * @param footer the stored footer, or a substitute
 * @param blocks the index
 * @param isWhole whether the index is intact or corrected, so that its separators may be used
 * @param hasStoredChecksums whether the block checksums are the stored ones rather than recomputed
 */
record SalvagedIndex(
        TableFooter footer, BlockIndex blocks, boolean isWhole, boolean hasStoredChecksums) {

    /**
     * Recovers the index of a table.
     *
     * @param known the table's properties from the manifest, or null
     * @param isHeaderIntact whether the file starts with an intact header of that table
     * @param losses receives the corruption found
     * @throws LogKVException.Corruption if no block can be found
     */
    static SalvagedIndex of(
            MemorySegment file,
            String name,
            UUID storeId,
            long number,
            @Nullable TableProperties known,
            boolean isHeaderIntact,
            Consumer<Loss> losses) {
        TableFooter footer;
        try {
            footer = TableFooter.salvage(file, name, storeId, number, known, losses);
        } catch (LogKVException.Corruption problem) {
            SalvagedIndex found =
                    isHeaderIntact ? new BlockSearch(file, name, known, losses).run() : null;
            if (found == null) {
                throw problem;
            }
            losses.accept(Loss.anywhere(name, problem.offset(), problem.problem(), 0));
            return found;
        }
        return of(file, name, footer, losses);
    }

    /** Recovers the index of a table whose footer is known. */
    static SalvagedIndex of(
            MemorySegment file, String name, TableFooter footer, Consumer<Loss> losses) {
        try {
            return new SalvagedIndex(
                    footer,
                    new BlockIndex(new CachedFile(null, name, file), footer, false),
                    true,
                    true);
        } catch (LogKVException.Corruption problem) {
            losses.accept(Loss.anywhere(name, problem.offset(), problem.problem(), 0));
        }
        MemorySegment index = file.asSlice(footer.indexOffset(), footer.indexBytes());
        if (footer.indexBytes() <= Integer.MAX_VALUE - Long.BYTES) {
            byte[] copy = index.toArray(Layouts.U8);
            if (FlippedBit.correct(copy, footer.indexChecksum()) >= 0) {
                try {
                    MemorySegment corrected = Segments.copyOf(copy, Arena.ofAuto());
                    BlockIndex blocks = BlockIndex.ofCopy(corrected, footer, name);
                    return new SalvagedIndex(footer, blocks, true, true);
                } catch (LogKVException.Corruption ignored) {
                    // More than one bit is corrupt: each block will be checked against its
                    // unverified descriptor.
                }
            }
        }
        return new SalvagedIndex(footer, BlockIndex.unchecked(index, footer, name), false, true);
    }
}
