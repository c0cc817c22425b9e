package dev.logkv.engine.table.legacy;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.table.format.Section;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.Piece;
import dev.logkv.engine.table.piece.PieceLoader;
import dev.logkv.engine.table.piece.Rows;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads the rows of a block, or in version 4 of one of its pieces. Thread-safe.
 *
 * @param version the table's format version
 */
record BlockDecoder(PieceLoader loader, int version) {

    /**
     * A longer block has one row, and is verified and read in the mapping unless it is compressed.
     */
    static final int COPIED_BYTES_MAX = 64 << 10;

    /** A shorter piece is decompressed faster than the block cache finds it. */
    private static final int CACHED_BYTES_MIN = 2 << 10;

    Rows read(Block block, Access access) {
        if (block.compression() == 0 && block.storedBytes() > COPIED_BYTES_MAX) {
            return checked(block.offset(), () -> StoredRows.ofOne(mapped(block, access)));
        }
        return throughCache(
                block.offset(),
                block.offset(),
                access,
                () -> {
                    byte[] rows = decode(block, access);
                    return StoredRows.image(
                            rows,
                            version == Block.IN_PIECES ? rows.length : block.rowsBytes(),
                            block.entries());
                });
    }

    private Rows throughCache(long offset, long key, Access access, Supplier<byte[]> decoder) {
        Rows cached = loader.cached(key, access);
        return cached != null
                ? cached
                : checked(
                        offset,
                        () -> {
                            byte[] image = decoder.get();
                            loader.missed(
                                    key,
                                    image.length,
                                    1,
                                    version < Block.IN_PIECES,
                                    access,
                                    () -> image);
                            return new Rows(image, 0);
                        });
    }

    private Rows checked(long offset, Supplier<Rows> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw Piece.malformed(loader.name(), offset);
        }
    }

    private MemorySegment mapped(Block block, Access access) {
        loader.prepare(block.offset(), block.storedBytes(), access);
        sectionOf(block).check(loader.mapping(), loader.name());
        return version < Block.IN_PIECES
                ? loader.mapping().asSlice(block.offset(), block.rowsBytes())
                : payload(block.offset(), header(block.offset(), access));
    }

    private MemorySegment payload(long offset, RowPieceHeader piece) {
        return loader.mapping()
                .asSlice(offset + piece.payload(), piece.payloadEnd() - piece.payload());
    }

    static Section sectionOf(Block block) {
        return new Section("data block", block.offset(), block.storedBytes(), block.checksum());
    }

    /** Returns an array that starts with the rows of a block. */
    private byte[] decode(Block block, Access access) {
        byte[] stored =
                copy(
                        block.offset(),
                        block.storedBytes(),
                        access,
                        bytes -> StoredChecksum.of(bytes) == block.checksum());
        if (version == Block.IN_PIECES) {
            var rows = new ByteArrayOutputStream(block.dataBytes());
            for (int at = 0; at < stored.length; ) {
                RowPieceHeader piece = RowPieceHeader.parse(stored, at, stored.length - at);
                Numbers.require(piece.plainBytes() <= block.dataBytes() - rows.size());
                rows.write(plain(block.offset(), piece, stored, at), 0, piece.plainBytes());
                at += piece.bytes();
            }
            return rows.toByteArray();
        }
        if (block.compression() == 0) {
            return stored;
        }
        if (version >= Block.PACKED) {
            return PackedBlock.parse(stored, version).rows(loader, block.offset(), stored);
        }
        return loader.decompress(block.offset(), 0, stored, block.dataBytes());
    }

    private byte[] copy(long offset, int length, Access access, Predicate<byte[]> isIntact) {
        byte[] bytes = new byte[length];
        loader.copy(offset, bytes, 0, length, access);
        if (isIntact.test(bytes)) {
            return bytes;
        }
        if (loader.isCached(access)) {
            return copy(offset, length, Access.BULK, isIntact);
        }
        throw mismatch(offset);
    }

    private LogKVException.Corruption mismatch(long offset) {
        MappedReads.settle(); // otherwise a read error would look like corruption
        return new LogKVException.Corruption(
                loader.name(), offset, "checksum mismatch in the data block");
    }

    /** Returns an array that starts with the rows of the piece at an index. */
    private byte[] plain(long offset, RowPieceHeader piece, byte[] stored, int start) {
        byte[] payload =
                Arrays.copyOfRange(stored, start + piece.payload(), start + piece.payloadEnd());
        return piece.isCompressed()
                ? loader.decompress(offset, piece.dictionary(), payload, piece.plainBytes())
                : payload;
    }

    /** Returns the unverified header of a piece of version 4. */
    RowPieceHeader header(long offset, Access access) {
        long room = loader.mapping().byteSize() - offset;
        byte[] bytes = new byte[Math.clamp(room, 0, RowPieceHeader.BYTES_MAX)];
        try {
            Numbers.require(room > 0);
            loader.copy(offset, bytes, 0, bytes.length, access);
            return RowPieceHeader.parse(bytes, 0, room);
        } catch (IllegalArgumentException e) {
            throw Piece.malformed(loader.name(), offset);
        }
    }

    /** Verifies a piece of version 4 in the mapping, and returns its header. */
    RowPieceHeader verify(long offset, Access access) {
        RowPieceHeader piece = header(offset, access);
        if (!loader.matchesInPlace(offset, piece.payloadEnd(), access)) {
            throw mismatch(offset);
        }
        return piece;
    }

    /** Reads a piece of version 4, for a get. */
    Rows readPiece(long offset) {
        RowPieceHeader piece = header(offset, Access.RANDOM);
        if (!piece.isCompressed() && piece.bytes() > COPIED_BYTES_MAX) {
            return checked(
                    offset, () -> StoredRows.ofOne(payload(offset, verify(offset, Access.RANDOM))));
        }
        byte[] stored =
                copy(
                        offset,
                        piece.bytes(),
                        Access.RANDOM,
                        bytes -> loader.matches(bytes, 0, piece.payloadEnd(), offset));
        Supplier<byte[]> image =
                () ->
                        StoredRows.image(
                                plain(offset, piece, stored, 0),
                                piece.plainBytes(),
                                piece.entries());
        // The piece's own offset is the cache key of the block that it may start.
        return piece.plainBytes() < CACHED_BYTES_MIN
                ? checked(offset, () -> new Rows(image.get(), 0))
                : throughCache(offset, offset + 1, Access.RANDOM, image);
    }
}
