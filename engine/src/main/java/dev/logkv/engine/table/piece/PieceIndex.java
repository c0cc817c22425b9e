package dev.logkv.engine.table.piece;

import dev.logkv.engine.base.entry.BucketKey;
import org.jspecify.annotations.Nullable;

/**
 * Reads the index, which is a tree of pieces. An entry of a leaf describes a data piece, and an
 * entry above it a piece of the index. All but the last piece of a level are full, so the digits of
 * a data piece's number are its path from the root. The reader keeps the leaf that it used last.
 */
public final class PieceIndex implements PieceReader {

    /** The base-2 logarithm of the entries in a piece of the index. On disk: never change. */
    public static final int FAN_OUT_BITS = 6;

    private static final int SLOT_MASK = (1 << FAN_OUT_BITS) - 1;

    private final PieceLoader loader;
    private final PieceKeys root;
    private final @Nullable PieceKeys @Nullable [] children;
    private final int pieces;

    private PieceKeys leaf;
    private @Nullable PieceGroup group;

    /** The number of {@link #leaf} among the leaves, or -1 if none has been read. */
    private int leafNumber;

    /**
     * @param children keeps the children of the root once they are loaded, unless it is null
     */
    PieceIndex(
            PieceLoader loader,
            PieceKeys root,
            @Nullable PieceKeys @Nullable [] children,
            int pieces) {
        this.children = children;
        this.loader = loader;
        this.root = root;
        this.pieces = pieces;
        leaf = root;
        leafNumber = levelsAboveLeaves() == 0 ? 0 : -1;
    }

    PieceIndex copy() {
        return new PieceIndex(loader, root, children, pieces);
    }

    private int levelsAboveLeaves() {
        return (Integer.SIZE - 1 - Integer.numberOfLeadingZeros((pieces - 1) | 1)) / FAN_OUT_BITS;
    }

    @Override
    public int pieces() {
        return pieces;
    }

    @Override
    public int countBefore(BucketKey place) {
        int count = leafNumber < 0 ? 0 : leaf.countBefore(place);
        if ((count == 0 && leafNumber != 0) || count > SLOT_MASK) {
            descend(place, 0);
            count = leaf.countBefore(place);
        }
        return Math.min(pieces, (leafNumber << FAN_OUT_BITS) + count);
    }

    /** Moves to the leaf for a key or, if that is null, to the leaf with a number. */
    private void descend(@Nullable BucketKey place, int wanted) {
        PieceKeys node = root;
        int number = 0;
        @Nullable PieceKeys[] kept = children;
        for (int below = levelsAboveLeaves() - 1; below >= 0; below--) {
            int digit = (wanted >>> (below * FAN_OUT_BITS)) & SLOT_MASK;
            int slot = place != null ? Math.max(0, node.countBefore(place) - 1) : digit;
            number = number << FAN_OUT_BITS | slot;
            long firstPiece = (long) number << ((below + 1) * FAN_OUT_BITS);
            node.require(slot < node.entries() && slot <= SLOT_MASK && firstPiece < pieces);
            PieceKeys child = kept == null ? null : kept[slot];
            if (child == null) {
                long offset = node.get(Column.PIECE_OFFSET, slot);
                child = loader.loadKeys(offset, node.pieceBytes(slot), Access.INDEX);
                if (kept != null && node.pieceBytes(slot) <= PieceLoader.KEPT_BYTES_MAX) {
                    kept[slot] = child;
                }
            }
            node = child;
            kept = null;
        }
        leaf = node;
        leafNumber = number;
    }

    /** Moves to the leaf with a piece's entry, and returns the entry's number in it. */
    private int slotOf(int piece) {
        if (piece >>> FAN_OUT_BITS != leafNumber) {
            descend(null, piece >>> FAN_OUT_BITS);
        }
        leaf.require((piece & SLOT_MASK) < leaf.entries());
        return piece & SLOT_MASK;
    }

    private long get(int column, int piece) {
        int slot = slotOf(piece);
        return leaf.get(column, slot);
    }

    @Override
    public BucketKey separator(int piece) {
        int slot = slotOf(piece);
        return leaf.key(slot);
    }

    @Override
    public long offset(int piece) {
        return get(Column.PIECE_OFFSET, piece);
    }

    @Override
    public long storedBytes(int piece) {
        return get(Column.PIECE_BYTES, piece);
    }

    @Override
    public long entries(int piece) {
        return get(Column.PIECE_ENTRIES, piece);
    }

    @Override
    public Piece read(int piece, Access access) {
        if (loader.cachesSingly() || access == Access.BULK || access == Access.RANDOM) {
            Rows cached = loader.cachesSingly() ? loader.cached(offset(piece), access) : null;
            return cached != null ? cached : load(piece, access, null);
        }
        if (group == null || !group.contains(piece)) {
            group = new PieceGroup(loader, this, piece, access);
        }
        Rows cached = group.cached(piece);
        return cached != null ? cached : load(piece, access, group);
    }

    StoredPiece load(int piece, Access access, @Nullable PieceGroup visit) {
        int slot = slotOf(piece);
        return loader.loadKeys(leaf.get(Column.PIECE_OFFSET, slot), leaf.pieceBytes(slot), access)
                .readFor(visit);
    }
}
