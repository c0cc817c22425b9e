package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.Preloader;
import dev.logkv.engine.base.cache.SharedDictionary;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.ScratchArrays;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.encoding.Touches;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.table.lz4.Lz4;
import dev.logkv.engine.table.lz4.Lz4Decoder;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads single {@linkplain Piece pieces} of an open table, and holds what they share. A get copies
 * one piece, verifies the copy, and decompresses it up to its key. Thread-safe.
 */
final class Pieces {

    /** Returned instead of a sequence number if the piece's whole block must be searched. */
    static final long BY_BLOCK = -3;

    /**
     * The bytes that are copied before a piece's length is known, so that their cache misses
     * overlap.
     */
    static final int LIKELY_BYTES = 320;

    /** A piece that decompresses to more is worth keeping in the block cache. */
    static final int CACHED_BYTES_MIN = 2 << 10;

    /** A scratch array holds the stored piece before this offset, and its entries from there on. */
    private static final int STORED_BYTES_MAX = 2 << 10;

    private static final int ENTRY_HEADER_BYTES_MAX =
            Varint.LONG_BYTES_MAX + Operation.HEADER_BYTES_MAX;
    private static final byte[] NO_SCRATCH = new byte[0];

    private final CachedFile cache;
    private final MemorySegment file;
    private final Preloader preloader;
    private final long number;
    private final long dataEnd;

    /**
     * @param number the table's number
     * @param dataEnd the offset at which the data blocks end, or a greater one in the file
     */
    Pieces(CachedFile cache, Preloader preloader, long number, long dataEnd) {
        this.cache = cache;
        this.file = cache.mapping();
        this.preloader = preloader;
        this.number = number;
        this.dataEnd = dataEnd;
    }

    /**
     * Searches the piece at an offset for a key. Returns as {@link BlockLookup#findFrom} does, or
     * {@link #BY_BLOCK}.
     */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    long search(long offset, int bucket, byte[] key, long sequenceMax, Operation view) {
        byte[] scratch = ScratchArrays.take();
        boolean isBorrowed = false;
        try {
            int copied = (int) Math.min(LIKELY_BYTES, dataEnd - offset);
            preloader.require(offset, copied);
            MemorySegment.copy(file, Layouts.U8, offset, scratch, 0, copied);
            Piece piece = new Piece(scratch, 0);
            PackedBlock.require(piece.end() <= dataEnd - offset);
            if (!piece.isCompressed() && piece.end() > Blocks.COPIED_BYTES_MAX) {
                return BY_BLOCK;
            }
            byte[] plain;
            int start;
            Lz4Decoder decoder = null;
            if (!piece.isCompressed()) {
                plain = verified(piece, offset, scratch, copied);
                start = piece.payload;
            } else if (piece.plainBytes >= CACHED_BYTES_MIN) {
                plain = large(piece, offset, scratch, copied);
                start = 0;
            } else {
                byte[] stored = verified(piece, offset, scratch, copied);
                plain = scratch;
                start = STORED_BYTES_MAX;
                decoder = decoder(piece, dictionary(piece.dictionary), stored, plain, start);
            }
            int end = start + piece.plainBytes;
            int entry = find(plain, start, end, decoder, bucket, key, view);
            if (entry < 0) {
                return BlockLookup.OTHER_KEY;
            }
            long sequence = Varint.readLong(plain, entry);
            while (sequence > sequenceMax) {
                entry = find(plain, (int) view.end(), end, decoder, bucket, key, view);
                if (entry < 0) {
                    return BY_BLOCK; // the key's versions may continue in the next piece
                }
                sequence = Varint.readLong(plain, entry);
            }
            // To save a copy, the result (view) keeps the scratch array that holds its entry. A
            // separated value is in the value log instead, and verifying it needs a scratch array
            // too. The view then does not keep this one, so that no second one is allocated.
            isBorrowed = plain == scratch && !view.isSeparated() && view.borrow(scratch);
            if (plain == scratch && !isBorrowed) {
                view.at(Arrays.copyOfRange(plain, entry, (int) view.end()), Varint.bytes(sequence));
            }
            return sequence;
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw malformed(offset);
        } finally {
            if (!isBorrowed) {
                ScratchArrays.give(scratch);
            }
        }
    }

    /** Returns the entries of a large compressed piece, through the block cache. */
    private byte[] large(Piece piece, long offset, byte[] scratch, int copied) {
        byte[] plain = cache.decompressed(offset, NO_SCRATCH);
        // The header is not verified yet, so the cached entries must confirm its length.
        if (plain != null
                && plain.length == piece.plainBytes + Lz4.SLACK_BYTES
                && piece.entries() == 1) {
            return plain;
        }
        byte[] stored = verified(piece, offset, scratch, copied);
        plain = new byte[piece.plainBytes + Lz4.SLACK_BYTES];
        decoder(piece, dictionary(piece.dictionary), stored, plain, 0).decode(piece.plainBytes);
        if (piece.entries() == 1 && cache.admitsLarge(offset, plain.length)) {
            cache.keep(offset, plain);
        }
        return plain;
    }

    /** Completes the copy of a piece, in the scratch array if it fits, and verifies it. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    private byte[] verified(Piece piece, long offset, byte[] scratch, int copied) {
        byte[] stored = piece.end() <= STORED_BYTES_MAX ? scratch : new byte[piece.end()];
        if (stored != scratch) {
            System.arraycopy(scratch, 0, stored, 0, copied);
        }
        if (piece.end() > copied) {
            preloader.require(offset, piece.end());
            MemorySegment.copy(
                    file, Layouts.U8, offset + copied, stored, copied, piece.end() - copied);
        }
        check(offset, Piece.crc(stored, 0, piece.payloadEnd), piece.storedChecksum(stored));
        return stored;
    }

    /**
     * Verifies the piece at an offset in the file, and returns its header, parsed at offset 0.
     *
     * @throws LogKVException.Corruption if there is no intact piece
     */
    Piece verify(long offset) {
        Piece piece = header(offset);
        check(
                offset,
                StoredChecksum.of(file, offset, piece.payloadEnd),
                file.get(Layouts.U32, offset + piece.payloadEnd));
        return piece;
    }

    /** Like {@link #verify}, but only checks that the header is plausible. */
    Piece header(long offset) {
        try {
            Piece piece =
                    new Piece(
                            Bytes.copy(
                                    file,
                                    offset,
                                    Math.clamp(dataEnd - offset, 0, Piece.HEADER_BYTES_MAX)),
                            0);
            PackedBlock.require(piece.end() <= dataEnd - offset);
            return piece;
        } catch (PackedBlock.Malformed e) {
            throw malformed(offset);
        }
    }

    private void check(long offset, int crc, int stored) {
        int actual = crc ^ Piece.salt(number, offset);
        if (actual != stored) {
            MappedReads.settle(); // otherwise a read error would look like corruption
            throw StoredChecksum.mismatch(
                    cache.name(), offset, "piece of a data block", stored, actual);
        }
    }

    private LogKVException.Corruption malformed(long offset) {
        MappedReads.settle(); // otherwise a read error would look like corruption
        return new LogKVException.Corruption(
                cache.name(), offset, "a piece of a data block is malformed");
    }

    static Lz4Decoder decoder(Piece piece, Lz4 dictionary, byte[] stored, byte[] target, int at) {
        return new Lz4Decoder(
                dictionary,
                stored,
                piece.payload,
                piece.payloadEnd,
                target,
                at,
                at + piece.plainBytes);
    }

    /** Decompresses an entry up to the start of its key, checks it, and positions a view at it. */
    static void readHeader(
            @Nullable Lz4Decoder decoder, byte[] plain, int entry, int end, Operation view) {
        if (decoder != null) {
            decoder.decode(entry + ENTRY_HEADER_BYTES_MAX);
        }
        PackedBlock.require(EntryLayout.readChecked(plain, entry, end, view));
    }

    /**
     * Returns the offset of a key's first entry in a piece, and positions the view at it. Returns
     * -1 if there is none.
     *
     * @param decoder fills the array on demand; null if it is filled
     */
    private static int find(
            byte[] plain,
            int start,
            int end,
            @Nullable Lz4Decoder decoder,
            int bucket,
            byte[] key,
            Operation view) {
        for (int entry = start; entry < end; entry = (int) view.end()) {
            readHeader(entry == start ? decoder : null, plain, entry, end, view);
            if (decoder != null) {
                decoder.decode((int) view.end() + ENTRY_HEADER_BYTES_MAX); // with the next header
            }
            if (view.isOn(bucket, key)) {
                return entry;
            }
        }
        return -1;
    }

    /**
     * Returns the dictionary at a file offset, or the empty one for {@link
     * PackedHeader#NO_DICTIONARY}.
     */
    Lz4 dictionary(long offset) {
        if (offset == PackedHeader.NO_DICTIONARY) {
            return Lz4.PLAIN;
        }
        if (cache.heapDictionary(offset) instanceof Lz4 known) {
            return known;
        }
        try (SharedDictionary loaded =
                DictionarySection.load(cache, offset, true, PieceDictionary::decode)) {
            return (Lz4) loaded.compressor();
        }
    }

    /** Adds the piece at an offset to a prefetch batch, unless that could wait for the disk. */
    void prefetch(long offset, Touches batch) {
        if (offset < dataEnd && preloader.isLoaded(offset)) {
            batch.add(file, offset, offset + LIKELY_BYTES);
        }
    }
}
