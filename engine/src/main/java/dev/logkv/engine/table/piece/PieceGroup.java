package dev.logkv.engine.table.piece;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CacheEntry;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.serving.CacheMiss;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * One cursor's visit to eight adjacent pieces. The block cache keeps small pieces in such groups,
 * so that a scan looks for them only once. Not thread-safe.
 *
 * <pre>
 * group := for each piece the offset u32 of its image, or 0 if it has none; image*      see {@link Rows}
 * </pre>
 */
final class PieceGroup {
    private static final int BITS = 3;
    private static final int PIECES = 1 << BITS;

    /** A cursor that asks for this many values would have gained by the block cache. */
    private static final int ASKED_MANY = 2;

    private final PieceLoader loader;
    private final PieceIndex index;
    private final Access access;
    private final int first;
    private final @Nullable CacheEntry cached;
    private int asked;
    private int misses;

    /** Looks for the group of a piece. */
    PieceGroup(PieceLoader loader, PieceIndex index, int piece, Access access) {
        this.loader = loader;
        this.index = index;
        this.access = access;
        first = piece & -PIECES;
        cached = loader.find(key(), access);
    }

    /** Returns the key in the block cache, which is no offset in the file. */
    private long key() {
        return Long.MAX_VALUE - first;
    }

    boolean contains(int piece) {
        return (piece & -PIECES) == first;
    }

    /** Returns a piece of this group if it is cached, or null. */
    @Nullable Rows cached(int piece) {
        if (cached == null) {
            return null;
        }
        int at = cached.start() + (piece - first) * Integer.BYTES;
        int image = (int) Layouts.U32_IN_ARRAY.get(cached.array(), at);
        return image == 0 ? null : new Rows(cached.array(), cached.start() + image);
    }

    /** Counts a decoded value, or a piece without any. Returns whether there were several. */
    boolean countValue() {
        return ++asked >= ASKED_MANY;
    }

    /** Notes a piece of which the cursor has decoded much. The cache counts pairs of them. */
    void missed(StoredPiece piece) {
        if (cached == null && misses++ % 2 == 0) {
            int bytes = 2 * piece.likelyImageBytes();
            loader.missed(key(), bytes, PIECES / 2, false, access, this::images);
        }
    }

    private byte[] images() {
        ByteArrayOutputStream images = new ByteArrayOutputStream();
        byte[] offsets = new byte[PIECES * Integer.BYTES];
        images.writeBytes(offsets);
        PieceIndex own = index.copy(); // even a misused cursor must not cache the wrong pieces
        for (int piece = first; piece < Math.min(first + PIECES, index.pieces()); piece++) {
            byte[] image = imageOf(own, piece);
            if (image != null && images.size() + image.length <= CachedFile.READ_BYTES_MAX) {
                Layouts.U32_IN_ARRAY.set(offsets, (piece - first) * Integer.BYTES, images.size());
                images.writeBytes(image);
            }
        }
        byte[] group = images.toByteArray();
        System.arraycopy(offsets, 0, group, 0, offsets.length);
        return group;
    }

    /** Returns null for a large value, and rather than fail or wait for the disk. */
    private static byte @Nullable [] imageOf(PieceIndex index, int piece) {
        MappedReads.settle(); // the cursor's own reads may fail
        try {
            StoredPiece stored = MappedReads.settled(() -> index.load(piece, Access.INDEX, null));
            return stored.isLarge() ? null : MappedReads.settled(() -> Rows.image(stored));
        } catch (LogKVException.Corruption | CacheMiss | InternalError ignored) {
            return null;
        }
    }
}
