package dev.logkv.engine.table.legacy;

import dev.logkv.LogKV;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.table.piece.PieceHeader;
import dev.logkv.engine.table.piece.PieceLoader;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/**
 * The header of a compressed block of version 2 or 3. Its rows are <i>packed</i> before
 * compression: their parts are grouped by kind, and each key omits the prefix that it shares with
 * the previous one. Malformed bytes cause {@link IllegalArgumentException} or {@link
 * IndexOutOfBoundsException}.
 *
 * <pre>
 * block  := in version 3, dictionary varlong; headers bytes, keys bytes, values bytes,
 *           compressed bytes: varints; compress(header*, key*, value*)
 * header := sequence delta varlong, the operation's header
 * key    := shared bytes varint, the remaining bytes
 * </pre>
 *
 * @param start the offset of the compressed bytes in the block
 */
record PackedBlock(
        long dictionary, int headersEnd, int keysEnd, int valuesEnd, int start, int storedBytes) {
    static final int HEADER_BYTES_MAX = Varint.LONG_BYTES_MAX + 4 * Varint.BYTES_MAX;
    private static final int BYTES_MAX = PieceHeader.COMPRESSED_BYTES_MAX;

    static PackedBlock parse(byte[] stored, int version) {
        Numbers in = new Numbers(stored, 0);
        long dictionary = version >= Block.WITH_DICTIONARIES ? in.next() : 0;
        int headersEnd = in.next(BYTES_MAX);
        int keysEnd = headersEnd + in.next(BYTES_MAX);
        int valuesEnd = keysEnd + in.next(BYTES_MAX);
        int compressedBytes = in.next(BYTES_MAX);
        return new PackedBlock(
                dictionary, headersEnd, keysEnd, valuesEnd, in.at, in.at + compressedBytes);
    }

    /** Returns the rows of the block at a file offset, given its stored bytes. */
    byte[] rows(PieceLoader loader, long offset, byte[] stored) {
        Numbers.require(storedBytes == stored.length);
        byte[] packed =
                loader.decompress(
                        offset,
                        dictionary,
                        Arrays.copyOfRange(stored, start, storedBytes),
                        valuesEnd);
        var rows = new ByteArrayOutputStream(valuesEnd + valuesEnd / 2);
        Numbers headers = new Numbers(packed, 0);
        Numbers keys = new Numbers(packed, headersEnd);
        byte[] number = new byte[Varint.LONG_BYTES_MAX];
        byte[] key = {};
        int value = keysEnd;
        for (long sequence = 0; headers.at < headersEnd; ) {
            long delta = headers.next();
            sequence = (sequence + ((delta >>> 1) ^ -(delta & 1))) & Long.MAX_VALUE;
            rows.write(number, 0, Varint.write(number, 0, sequence));
            int header = headers.at;
            byte kind = headers.nextByte();
            headers.next(); // the bucket
            int keyBytes = headers.next(LogKV.KEY_BYTES_MAX);
            int valueBytes = OperationKind.hasValue(kind) ? headers.next(LogKV.VALUE_BYTES_MAX) : 0;
            headers.at += OperationKind.expires(kind) ? Long.BYTES : 0;
            rows.write(packed, header, headers.at - header);
            int shared = keys.next(Math.min(key.length, keyBytes));
            key = Arrays.copyOf(key, keyBytes);
            System.arraycopy(packed, keys.at, key, shared, keyBytes - shared);
            keys.at += keyBytes - shared;
            rows.writeBytes(key);
            rows.write(packed, value, Operation.storedBytes(kind, valueBytes));
            value += Operation.storedBytes(kind, valueBytes);
            Numbers.require(rows.size() <= BYTES_MAX);
        }
        Numbers.require(headers.at == headersEnd && keys.at == keysEnd && value == valuesEnd);
        return rows.toByteArray();
    }
}
