package dev.logkv.engine.table.legacy;

import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.table.format.Section;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.Locator;
import dev.logkv.engine.table.piece.Piece;
import dev.logkv.engine.table.piece.PieceLoader;
import dev.logkv.engine.table.piece.PieceLocator;
import dev.logkv.engine.table.piece.PieceReader;
import dev.logkv.engine.table.piece.RebuiltIndex;
import dev.logkv.engine.table.piece.TableBody;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entries of a table of one of the format versions 1 to 4. Each block counts as a piece. */
public final class LegacyBody implements TableBody {
    private final PieceLoader loader;
    private final TableFooter footer;
    private final BlockDecoder decoder;
    private final Locator locator;

    /** Verified on first use. Racing threads may each create it. */
    private volatile @Nullable BlockIndex index;

    public LegacyBody(PieceLoader loader, TableFooter footer) {
        this.loader = loader;
        this.footer = footer;
        decoder = new BlockDecoder(loader, footer.version());
        locator =
                hasPieces()
                        ? new PieceLocator(loader, footer)
                        : new BlockLocator(loader, footer, this::index);
    }

    private boolean hasPieces() {
        return footer.version() == Block.IN_PIECES;
    }

    private BlockIndex index() {
        BlockIndex known = index;
        if (known == null) {
            known = MappedReads.settled(() -> new BlockIndex(loader, footer));
            index = known;
        }
        return known;
    }

    @Override
    public PieceReader reader() {
        return new Reader(index());
    }

    @Override
    public Locator locator() {
        return locator;
    }

    @Override
    public Piece pieceAt(long place, byte @Nullable [] scratch) {
        if (hasPieces()) {
            return decoder.readPiece(place);
        }
        if (place < 0 || place >= footer.pieces()) {
            throw Locator.corruption(
                    loader.name(), footer.locatorOffset(), "points outside the data blocks");
        }
        return decoder.read(index().block((int) place), Access.RANDOM);
    }

    @Override
    public Stream<Section> sections() {
        BlockIndex known = index();
        return Stream.concat(
                IntStream.range(0, footer.pieces())
                        .mapToObj(known::block)
                        .map(BlockDecoder::sectionOf),
                LongStream.range(0, BlockLocator.pages(footer.locatorLines()))
                        .mapToObj(page -> BlockLocator.page(footer, known, page)));
    }

    @Override
    public RebuiltIndex rebuildIndex() {
        return new BlockSearch(loader, footer, decoder).run();
    }

    private final class Reader implements PieceReader {
        private final BlockIndex index;

        /** The block whose rows' {@link #places} are known. */
        private int placed = -1;

        private long[] places = {};

        Reader(BlockIndex index) {
            this.index = index;
        }

        @Override
        public int pieces() {
            return footer.pieces();
        }

        @Override
        public int countBefore(BucketKey place) {
            return index.countBefore(place);
        }

        @Override
        public BucketKey separator(int block) {
            return index.separator(block, true);
        }

        @Override
        public long offset(int block) {
            return index.block(block).offset();
        }

        @Override
        public long storedBytes(int block) {
            return index.block(block).storedBytes();
        }

        @Override
        public long entries(int block) {
            return index.block(block).entries();
        }

        @Override
        public long place(int block, int entry) {
            if (hasPieces() && placed != block) {
                places = placesOf(index.block(block));
                placed = block;
            }
            return hasPieces() ? places[entry] : block;
        }

        /** Verifies the pieces of a block, and returns the offset of each row's piece. */
        private long[] placesOf(Block block) {
            long[] offsets = new long[block.entries()];
            long offset = block.offset();
            for (int row = 0; row < offsets.length; ) {
                RowPieceHeader piece = decoder.verify(offset, Access.BULK);
                Arrays.fill(offsets, row, offsets.length, offset);
                row += piece.entries();
                offset += piece.bytes();
            }
            return offsets;
        }

        @Override
        public Piece read(int block, Access access) {
            return decoder.read(index.block(block), access);
        }
    }
}
