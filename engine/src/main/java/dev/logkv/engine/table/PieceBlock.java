package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.table.lz4.Lz4;
import dev.logkv.engine.table.lz4.Lz4Decoder;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * A compressed data block of version 4. It decompresses a {@link Piece} when one of its entries is
 * first needed, and a search only the first keys of the others. Not thread-safe.
 */
final class PieceBlock extends EntryBlock {

    private final byte[] stored;
    private final byte[] plain;
    private final Lz4 dictionary;
    private final Piece[] pieces;
    private final int count;

    /** For each piece, the number of its first entry, and its offset in {@link #plain}. */
    private final int[] firstEntries;

    private final int[] offsets;
    private final Supplier<LogKVException.Corruption> malformed;

    /** Decodes the entries that are checked. */
    private final Operation checked = new Operation();

    /** The piece that was decompressed last. */
    private int recent;

    private PieceBlock(
            byte[] stored,
            byte[] plain,
            Lz4 dictionary,
            Piece[] pieces,
            int count,
            int entries,
            Supplier<LogKVException.Corruption> malformed) {
        super(plain, new int[entries]);
        this.stored = stored;
        this.plain = plain;
        this.dictionary = dictionary;
        this.pieces = pieces;
        this.count = count;
        this.malformed = malformed;
        firstEntries = new int[count + 1];
        offsets = new int[count + 1];
        for (int i = 0; i < count; i++) {
            firstEntries[i + 1] = firstEntries[i] + pieces[i].entries();
            offsets[i + 1] = offsets[i] + pieces[i].plainBytes + Lz4.SLACK_BYTES;
        }
        PackedBlock.require(firstEntries[count] == entries);
        Arrays.fill(starts, UNKNOWN);
    }

    /**
     * Opens a compressed block, whose checksum the caller has verified.
     *
     * @param dataBytes the length of the entries and their offsets, as the index has it
     * @param malformed returns the error for a piece that later turns out to be invalid
     * @throws PackedBlock.Malformed if the pieces do not fit the block
     */
    static PieceBlock ofCompressed(
            byte[] stored,
            int entries,
            int dataBytes,
            Pieces table,
            Supplier<LogKVException.Corruption> malformed) {
        Piece[] pieces = new Piece[entries];
        int count = 0;
        long plainBytes = 0;
        long dictionary = PackedHeader.NO_DICTIONARY;
        for (int at = 0; at < stored.length; count++) {
            PackedBlock.require(count < entries);
            Piece piece = new Piece(stored, at);
            PackedBlock.require(
                    !piece.isCompressed()
                            || dictionary == PackedHeader.NO_DICTIONARY
                            || dictionary == piece.dictionary);
            dictionary = Math.max(dictionary, piece.dictionary);
            pieces[count] = piece;
            plainBytes += piece.plainBytes;
            at = piece.end();
            PackedBlock.require(at <= stored.length);
        }
        PackedBlock.require(plainBytes == dataBytes - (long) entries * EntryLayout.OFFSET_BYTES);
        byte[] plain = new byte[(int) plainBytes + count * Lz4.SLACK_BYTES];
        return new PieceBlock(
                stored, plain, table.dictionary(dictionary), pieces, count, entries, malformed);
    }

    /**
     * Opens a block without compressed pieces, in place.
     *
     * @throws PackedBlock.Malformed if the pieces and their entries do not fill the block
     */
    static EntryBlock ofUncompressed(byte[] bytes, int entries) {
        int[] starts = new int[entries];
        Operation probe = new Operation();
        int entry = 0;
        for (int at = 0; at < bytes.length; ) {
            Piece piece = new Piece(bytes, at);
            at = piece.end();
            PackedBlock.require(
                    !piece.isCompressed()
                            && at <= bytes.length
                            && piece.entries() <= entries - entry);
            findEntries(bytes, piece.payload, piece, starts, entry, probe);
            entry += piece.entries();
        }
        PackedBlock.require(entry == entries);
        return new EntryBlock(bytes, starts);
    }

    /**
     * Opens an uncompressed block that is too large to be copied.
     *
     * @throws PackedBlock.Malformed unless one piece with one entry fills it
     */
    static EntryBlock ofMapped(MemorySegment bytes, int entries) {
        Piece piece = new Piece(Bytes.copy(bytes, 0, Piece.HEADER_BYTES_MAX), 0);
        PackedBlock.require(
                !piece.isCompressed()
                        && piece.end() == bytes.byteSize()
                        && piece.entries() == 1
                        && entries == 1
                        && EntryLayout.endChecked(bytes, piece.payload, piece.payloadEnd)
                                == piece.payloadEnd);
        return new EntryBlock(bytes, new int[] {piece.payload});
    }

    /** Checks that a piece's entries fill it, and records their offsets. */
    private static void findEntries(
            byte[] bytes, int start, Piece piece, int[] starts, int first, Operation probe) {
        int end = start + piece.plainBytes;
        int at = start;
        for (int entry = first; entry < first + piece.entries(); entry++) {
            PackedBlock.require(EntryLayout.readChecked(bytes, at, end, probe));
            starts[entry] = at;
            at = (int) probe.end();
        }
        PackedBlock.require(at == end);
    }

    /** Returns the entries of a block with one piece, as the block cache keeps them. */
    byte[] plain() {
        complete();
        return plain;
    }

    @Override
    int start(int entry) {
        if (starts[entry] == UNKNOWN) {
            while (firstEntries[recent + 1] <= entry) {
                recent++;
            }
            while (firstEntries[recent] > entry) {
                recent--;
            }
            unpack(recent);
        }
        return starts[entry];
    }

    private void unpack(int number) {
        Piece piece = pieces[number];
        int at = offsets[number];
        try {
            if (piece.isCompressed()) {
                Pieces.decoder(piece, dictionary, stored, plain, at).decode(at + piece.plainBytes);
            } else {
                System.arraycopy(stored, piece.payload, plain, at, piece.plainBytes);
            }
            findEntries(plain, at, piece, starts, firstEntries[number], checked);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw malformed.get();
        }
    }

    @Override
    int firstKey() {
        return firstKeyOf(0);
    }

    private int firstKeyOf(int number) {
        Piece piece = pieces[number];
        int at = offsets[number];
        if (!piece.isCompressed() || starts[firstEntries[number]] != UNKNOWN) {
            return start(firstEntries[number]);
        }
        try {
            Lz4Decoder decoder = Pieces.decoder(piece, dictionary, stored, plain, at);
            Pieces.readHeader(decoder, plain, at, at + piece.plainBytes, checked);
            decoder.decode((int) checked.valueOffset());
            return at;
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw malformed.get();
        }
    }

    @Override
    int firstAtOrAfter(BucketKey place, int first, int end, Operation probe) {
        // The answer is after the first entry of the last piece that starts before the place.
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            boolean isBefore =
                    firstEntries[middle] < first
                            || (firstEntries[middle] < end
                                    && isBefore(firstKeyOf(middle), place, probe));
            if (isBefore) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        int from = Math.max(first, low == 0 ? 0 : firstEntries[low - 1] + 1);
        return super.firstAtOrAfter(place, from, Math.min(end, firstEntries[low]), probe);
    }
}
