package dev.logkv.engine.table.legacy;

import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.table.format.LocatorLines;
import dev.logkv.engine.table.format.Salt;
import java.lang.foreign.MemorySegment;

/** The part of {@link dev.logkv.engine.table.TableSeal} for the format versions 1 to 4. */
public final class LegacySeal {
    private static final int PAGE_BYTES = 4096;

    private LegacySeal() {}

    /** Recomputes the checksums of the blocks, their pieces and the locator's pages. */
    public static void seal(
            MemorySegment file,
            int version,
            long index,
            long indexBytes,
            int blocks,
            long locator,
            long lines) {
        var layout = new IndexLayout(version >= Block.WITH_DICTIONARIES, (byte) 0);
        long pages = layout.descriptor(blocks, blocks);
        if (blocks < 0 || pages + BlockLocator.pages(lines) * Integer.BYTES > indexBytes) {
            return;
        }
        for (int number = 0; number < blocks; number++) {
            long at = index + layout.descriptor(number, blocks);
            Block block = layout.block(file, at);
            if (block.offset() >= 0
                    && block.storedBytes() >= 0
                    && block.storedBytes() <= index - block.offset()) {
                if (version == Block.IN_PIECES) {
                    sealPieces(file, block);
                }
                file.set(
                        Layouts.U32,
                        at + (layout.isCompact() ? 16 : 24),
                        StoredChecksum.of(file, block.offset(), block.storedBytes()));
            }
        }
        for (long page = 0; page < BlockLocator.pages(lines); page++) {
            long length = Math.min(PAGE_BYTES, lines * LocatorLines.LINE_BYTES - page * PAGE_BYTES);
            file.set(
                    Layouts.U32,
                    index + pages + page * Integer.BYTES,
                    StoredChecksum.of(file, locator + page * PAGE_BYTES, length));
        }
    }

    private static void sealPieces(MemorySegment file, Block block) {
        byte[] stored = Bytes.copy(file, block.offset(), block.storedBytes());
        try {
            for (int at = 0; at < stored.length; ) {
                RowPieceHeader piece = RowPieceHeader.parse(stored, at, stored.length - at);
                int salt = Salt.of(Envelope.fileNumber(file), block.offset() + at);
                file.set(
                        Layouts.U32,
                        block.offset() + at + piece.payloadEnd(),
                        StoredChecksum.of(stored, at, piece.payloadEnd()) ^ salt);
                at += piece.bytes();
            }
        } catch (IllegalArgumentException ignored) {
            // The rest of the block stays as it is.
        }
    }
}
