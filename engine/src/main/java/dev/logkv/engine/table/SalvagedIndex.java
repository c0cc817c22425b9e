package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.FlippedBit;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.entry.Loss;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Where the data blocks of a table lie that may be damaged, and what their checksums are.
 *
 * @param footer as it stands in the file, or what takes its place
 * @param blocks the index
 * @param isWhole whether its separators may be asked for
 * @param isVouchedFor whether the checksums of the blocks are those that were stored
 */
record SalvagedIndex(TableFooter footer, BlockIndex blocks, boolean isWhole, boolean isVouchedFor) {

    /**
     * Reads the index of a table.
     *
     * @param known what the manifest says of the table, or null
     * @param isHeaderWhole whether the file begins with the header of that table
     * @param losses takes what is missing
     * @throws LogKVException.Corruption if no block can be found
     */
    static SalvagedIndex of(
            MemorySegment file,
            String name,
            UUID storeId,
            long number,
            @Nullable TableProperties known,
            boolean isHeaderWhole,
            Consumer<Loss> losses) {
        TableFooter footer;
        try {
            footer = TableFooter.salvage(file, name, storeId, number, known, losses);
        } catch (LogKVException.Corruption problem) {
            SalvagedIndex found =
                    isHeaderWhole ? new BlockSearch(file, name, known, losses).run() : null;
            if (found == null) {
                throw problem;
            }
            losses.accept(Loss.anywhere(name, problem.offset(), problem.problem(), 0));
            return found;
        }
        return of(file, name, footer, losses);
    }

    /** Reads the index of a table whose footer is known. */
    static SalvagedIndex of(
            MemorySegment file, String name, TableFooter footer, Consumer<Loss> losses) {
        try {
            return new SalvagedIndex(footer, new BlockIndex(file, footer, name), true, true);
        } catch (LogKVException.Corruption problem) {
            losses.accept(Loss.anywhere(name, problem.offset(), problem.problem(), 0));
        }
        MemorySegment index = file.asSlice(footer.indexOffset(), footer.indexBytes());
        if (footer.indexBytes() <= Integer.MAX_VALUE - Long.BYTES) {
            byte[] copy = index.toArray(Layouts.U8);
            if (FlippedBit.mend(copy, footer.indexChecksum()) >= 0) {
                try {
                    MemorySegment mended =
                            Arena.ofAuto()
                                    .allocate(copy.length, Long.BYTES)
                                    .copyFrom(MemorySegment.ofArray(copy));
                    BlockIndex blocks = BlockIndex.ofCopy(mended, footer, name);
                    return new SalvagedIndex(footer, blocks, true, true);
                } catch (LogKVException.Corruption _) {
                    // It was more than a bit: each block is held against what is said of it.
                }
            }
        }
        return new SalvagedIndex(footer, BlockIndex.unchecked(index, footer), false, true);
    }
}
