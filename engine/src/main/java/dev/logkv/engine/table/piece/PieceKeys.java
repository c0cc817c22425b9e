package dev.logkv.engine.table.piece;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.ValueSource;
import java.util.Arrays;

/**
 * The verified keys of a stored piece, which are searched in place. Any thread may do that.
 *
 * <pre>
 * keys   := entries varint, widths u8 for each {@link Column}, column*, suffix for each entry
 * widths := the bytes of the column's base in the high four bits, of a difference in the low four
 * column := base, difference for each entry
 * suffix := the key without the prefix that it shares
 * </pre>
 *
 * <p>A <i>position</i> is an entry's number together with the offset of its suffix. Every length is
 * checked before its use, so a crafted piece causes {@link LogKVException.Corruption} at worst.
 */
abstract sealed class PieceKeys extends Piece implements ValueSource permits StoredPiece {
    private static final int ENTRIES_MAX = 1 << 16;
    private static final int WIDTH_BITS = 4;
    private static final int WIDTH_MASK = (1 << WIDTH_BITS) - 1;
    private static final long EVEN_BYTES = 0x00ff00ff00ff00ffL;
    private static final long EACH_PAIR = 0x0001000100010001L;
    private static final long LOW_HALVES = 0x0f0f0f0f0f0f0f0fL;

    /** Multiplying by this replaces each byte of a word by the sum of the lower ones. */
    private static final long SUMS = 0x0101010101010100L;

    private final byte[] bytes;
    private final int entries;
    private final long widths;

    // For each column, the total width of the earlier ones' bases, and of their differences.
    private final long basesBefore;
    private final long differencesBefore;

    // The columns of lengths, which each step reads, in the form of lengths(int).
    private final long sharedLengths;
    private final long keyLengths;
    private final long valueLengths;
    private final long savedLengths;

    private final boolean isUniform;
    private final int columns;
    private final int suffixes;
    private final int end;

    private final String file;
    private final long offset;

    /**
     * Reads the keys in a range of an array.
     *
     * @param file the name of the file, for errors
     * @param offset the piece's offset in that file
     */
    PieceKeys(byte[] bytes, int from, int to, String file, long offset) {
        this.bytes = bytes;
        this.end = to;
        this.file = file;
        this.offset = offset;
        long count = to - from > Long.BYTES ? Varint.readLong(bytes, from) : 0;
        if (count == 0 || count > ENTRIES_MAX) {
            throw malformed(file, offset);
        }
        entries = (int) count;
        columns = from + Varint.bytes(count) + Long.BYTES;
        widths = word(bytes, columns - Long.BYTES);
        long bases = widths >>> WIDTH_BITS & LOW_HALVES;
        long differences = widths & LOW_HALVES;
        basesBefore = bases * SUMS;
        differencesBefore = differences * SUMS;
        int last = Column.COUNT - 1;
        int entryBytes = byteOf(differencesBefore + differences, last);
        suffixes = columns + byteOf(basesBefore + bases, last) + entries * entryBytes;
        if (suffixes > to) {
            throw malformed(file, offset);
        }
        isUniform = (width(Column.BUCKET) | width(Column.KIND) | width(Column.EXPIRY)) == 0;
        sharedLengths = lengths(Column.SHARED_BYTES);
        keyLengths = lengths(Column.KEY_BYTES);
        valueLengths = lengths(Column.VALUE_BYTES);
        savedLengths = lengths(Column.SAVED_BYTES);
    }

    /** Packs a column's base, the offset of its differences and its width into one number. */
    private long lengths(int column) {
        long differences = (long) differencesAt(column) << WIDTH_BITS | width(column);
        return base(column) << Integer.SIZE | differences;
    }

    /** Like {@link #get}, but faster for the usual widths. The result is unchecked. */
    private int length(long column, int entry) {
        int base = (int) (column >>> Integer.SIZE);
        int at = (int) column >>> WIDTH_BITS;
        int width = (int) column & WIDTH_MASK;
        if (width <= 1) {
            return width == 0 ? base : base + (bytes[at + entry] & 0xff);
        }
        return base + (int) (word(bytes, at + entry * width) & mask(width));
    }

    private int length(long column, int entry, int max) {
        int length = length(column, entry);
        require(length >= 0 && length <= max);
        return length;
    }

    private static long word(byte[] bytes, int at) {
        return (long) Layouts.U64_IN_ARRAY.get(bytes, at);
    }

    private static int byteOf(long word, int column) {
        return (int) (word >>> (column * Byte.SIZE)) & 0xff;
    }

    /** Returns the mask of a word's lowest bytes, which are at least one. */
    private static long mask(int width) {
        return -1L >>> (Long.SIZE - Byte.SIZE * width);
    }

    private int width(int column) {
        return byteOf(widths, column) & WIDTH_MASK;
    }

    private int baseAt(int column) {
        return columns + byteOf(basesBefore, column) + entries * byteOf(differencesBefore, column);
    }

    private int differencesAt(int column) {
        return baseAt(column) + (byteOf(widths, column) >>> WIDTH_BITS);
    }

    private long base(int column) {
        int width = byteOf(widths, column) >>> WIDTH_BITS;
        return width == 0 ? 0 : word(bytes, baseAt(column)) & mask(width);
    }

    @Override
    public final int entries() {
        return entries;
    }

    /** Returns an entry's number in a {@link Column}. */
    final long get(int column, int entry) {
        int width = width(column);
        long difference = width == 0 ? 0 : word(bytes, differencesAt(column) + entry * width);
        return base(column) + (difference & mask(width));
    }

    /** Returns the stored length of the values of a range of entries. */
    final long storedBytes(int from, int to) {
        return from >= to ? 0 : sum(valueLengths, from, to) - sum(savedLengths, from, to);
    }

    private long sum(long column, int from, int to) {
        long sum = (column >> Integer.SIZE) * (to - from);
        int at = (int) column >>> WIDTH_BITS;
        int width = (int) column & WIDTH_MASK;
        for (int entry = from; width == 1 && entry < to; entry += Long.BYTES) {
            long eight = Bytes.word(bytes, at + entry, to - entry);
            long pairs = (eight & EVEN_BYTES) + (eight >>> Byte.SIZE & EVEN_BYTES);
            sum += (pairs * EACH_PAIR) >>> (3 * Short.SIZE);
        }
        for (int entry = from; width > 1 && entry < to; entry++) {
            sum += word(bytes, at + entry * width) & mask(width);
        }
        return sum;
    }

    /** Returns the stored length of an entry's value, unchecked. */
    final int storedBytes(int entry) {
        return length(valueLengths, entry) - length(savedLengths, entry);
    }

    /** Returns the length of the suffixes of the entries before one. */
    private int suffixBytesBefore(int limit) {
        return (int) (sum(keyLengths, 0, limit) - sum(sharedLengths, 0, limit));
    }

    final int keyBytes(int entry) {
        return length(keyLengths, entry, LogKV.KEY_BYTES_MAX);
    }

    final int sharedBytes(int entry, int max) {
        return length(sharedLengths, entry, max);
    }

    final int valueBytes(int entry) {
        return length(valueLengths, entry, LogKV.VALUE_BYTES_MAX);
    }

    /** Returns the {@link Column#PIECE_BYTES} of an entry of the index. */
    final int pieceBytes(int entry) {
        return length(valueLengths, entry, Integer.MAX_VALUE);
    }

    private int bucket(int entry) {
        long bucket = get(Column.BUCKET, entry);
        require(bucket >= 0 && bucket < Integer.MAX_VALUE);
        return (int) bucket;
    }

    final long sequence(int entry) {
        long sequence = get(Column.SEQUENCE, entry);
        require(sequence >= 0);
        return sequence;
    }

    /** Returns whether {@link #describe} does the same for all entries. */
    final boolean isUniform() {
        return isUniform;
    }

    /** Calls {@link Operation#describe} for an entry. */
    final void describe(int entry, Operation view) {
        byte kind = (byte) get(Column.KIND, entry);
        require(OperationKind.isTabled(kind));
        long expiry = OperationKind.expires(kind) ? get(Column.EXPIRY, entry) : Operation.NEVER;
        view.describe(this, kind, bucket(entry), expiry);
    }

    static long position(int entry, int suffix, boolean isExact) {
        return (long) entry << Integer.SIZE | (long) suffix << 1 | (isExact ? 1 : 0);
    }

    static int entryOf(long position) {
        return (int) (position >>> Integer.SIZE);
    }

    static int suffixOf(long position) {
        return (int) position >>> 1;
    }

    final long start() {
        return position(0, suffixes, false);
    }

    final long end() {
        return position(entries, end, false);
    }

    /** Returns the number of entries before a key. */
    final int countBefore(BucketKey place) {
        return entryOf(search(place.bucket(), place.key()));
    }

    /**
     * Returns the position of the first entry at or after a key. It builds no key: an entry that
     * shares more with its predecessor than the wanted key does is before that key too, and one
     * that shares less is after it.
     */
    final long search(int bucket, byte[] key) {
        int entry = 0;
        int stop = entries;
        int suffix = suffixes;
        if (width(Column.BUCKET) > 0) {
            entry = countBefore(bucket, 0);
            stop = countBefore(bucket + 1L, entry);
            suffix += suffixBytesBefore(entry);
        } else if (base(Column.BUCKET) != bucket) {
            return base(Column.BUCKET) > bucket ? start() : end();
        }
        int matched = 0; // the common prefix of the wanted key and the previous entry's
        boolean isExact = false;
        for (; entry < stop; entry++) {
            int nextByte = matched < key.length ? key[matched] & 0xff : 0;
            long skipped = skip(entry, stop, suffix, matched, nextByte);
            entry = entryOf(skipped);
            suffix = suffixOf(skipped);
            if (entry == stop) {
                break;
            }
            int shared = length(sharedLengths, entry);
            int length = length(keyLengths, entry);
            if (shared < matched) {
                break;
            }
            if (shared == matched) {
                require(length >= shared && suffix >= suffixes && length - shared <= end - suffix);
                int common = Math.min(length, key.length);
                matched = mismatch(suffix - shared, key, shared, common);
                if (matched < common
                        ? Byte.compareUnsigned(bytes[suffix - shared + matched], key[matched]) > 0
                        : length >= key.length) {
                    isExact = matched == length;
                    break;
                }
            }
            suffix += length - shared;
        }
        require(suffix >= suffixes && suffix <= end);
        return position(entry, suffix, isExact);
    }

    /**
     * The inner loop of a search, if the lengths take at most a byte. It passes the entries that
     * share more than some bytes, or as many and go on with a lower byte. That is one comparison,
     * and so one branch that the processor can predict.
     */
    private long skip(int from, int stop, int firstSuffix, int matched, int nextByte) {
        int sharedWidth = (int) sharedLengths & WIDTH_MASK;
        int lengthWidth = (int) keyLengths & WIDTH_MASK;
        int entry = from;
        int suffix = firstSuffix;
        if (sharedWidth == 1 && lengthWidth <= 1 && sharedLengths >>> Integer.SIZE == 0) {
            int sharedAt = (int) sharedLengths >>> WIDTH_BITS;
            int lengthAt = (int) keyLengths >>> WIDTH_BITS;
            int lengthBase = (int) (keyLengths >>> Integer.SIZE);
            int lengthMask = -lengthWidth & 0xff;
            int lengthStart = lengthWidth == 0 ? sharedAt : lengthAt; // in bounds, and masked
            int wanted = nextByte - (matched << Byte.SIZE);
            for (; entry < stop && Integer.compareUnsigned(suffix, end) < 0; entry++) {
                int shared = bytes[sharedAt + entry] & 0xff;
                if ((bytes[suffix] & 0xff) - (shared << Byte.SIZE) >= wanted) {
                    break;
                }
                suffix += lengthBase + (bytes[lengthStart + entry] & lengthMask) - shared;
            }
        }
        require(suffix >= 0);
        return position(entry, suffix, false);
    }

    private int countBefore(long bucket, int known) {
        int entry = known;
        while (entry < entries && get(Column.BUCKET, entry) < bucket) {
            entry++;
        }
        return entry;
    }

    /** Returns the first index in a range at which a key differs from the bytes at an offset. */
    private int mismatch(int origin, byte[] key, int from, int to) {
        for (int at = from; at < to; at += Long.BYTES) {
            long difference = word(bytes, origin + at) ^ Bytes.word(key, at);
            if (difference != 0) {
                return Math.min(to, at + Long.numberOfTrailingZeros(difference) / Byte.SIZE);
            }
        }
        return to;
    }

    @Override
    public final long find(int bucket, byte[] key, long sequenceMax, Operation view) {
        long position = search(bucket, key);
        if ((position & 1) == 0) {
            return OTHER_KEYS;
        }
        int entry = entryOf(position);
        long sequence = sequence(entry);
        while (sequence > sequenceMax) {
            if (++entry == entries) {
                return CONTINUED;
            }
            if (length(sharedLengths, entry) != key.length
                    || keyBytes(entry) != key.length
                    || bucket(entry) != bucket) {
                return TOO_NEW;
            }
            sequence = sequence(entry);
        }
        describe(entry, view);
        view.atEntry(entry, key, 0, key.length, valueBytes(entry));
        return sequence;
    }

    /**
     * Builds an entry's key, from its suffix and those of as many earlier entries as it takes. The
     * target needs a word of room after it.
     *
     * @param length the key's length
     * @param shared the length of its shared prefix
     * @param suffixEnd the offset after its suffix
     * @param known how many of the key's first bytes the target has already
     */
    final void buildKey(
            int entry, int length, int shared, int suffixEnd, int known, byte[] target, int at) {
        int missingEnd = length;
        int prefix = shared;
        int suffix = suffixEnd - (length - shared);
        if (known == shared) {
            require(suffix >= suffixes && suffixEnd <= end);
            Bytes.copyWords(bytes, suffix, target, at + shared, length - shared);
            return;
        }
        for (int earlier = entry; ; ) {
            int from = Math.max(prefix, known);
            if (from < missingEnd) {
                require(suffix >= suffixes && missingEnd - prefix <= end - suffix);
                int source = suffix + from - prefix;
                System.arraycopy(bytes, source, target, at + from, missingEnd - from);
                missingEnd = from;
            }
            if (missingEnd <= known) {
                return;
            }
            require(--earlier >= 0);
            int earlierBytes = keyBytes(earlier);
            prefix = sharedBytes(earlier, earlierBytes);
            suffix -= earlierBytes - prefix;
        }
    }

    @Override
    public final BucketKey key(int entry) {
        int length = keyBytes(entry);
        byte[] key = new byte[length + SLACK_BYTES];
        int suffixEnd = suffixes + suffixBytesBefore(entry + 1);
        buildKey(entry, length, sharedBytes(entry, length), suffixEnd, 0, key, 0);
        return new BucketKey(bucket(entry), Arrays.copyOf(key, length));
    }

    /**
     * Verifies what no read checks: that the suffixes fill their part, and that each key shares as
     * much as it can, which a search relies on.
     */
    final void checkKeys() {
        require(suffixBytesBefore(entries) == end - suffixes);
        byte[] key = {};
        int suffix = suffixes;
        for (int entry = 0; entry < entries; entry++) {
            int length = keyBytes(entry);
            boolean isFirst = entry == 0 || bucket(entry) != bucket(entry - 1);
            int common = isFirst ? 0 : Math.min(length, key.length);
            int shared = sharedBytes(entry, common);
            require(
                    length - shared <= end - suffix
                            && (shared == common || bytes[suffix] != key[shared]));
            key = Arrays.copyOf(key, length);
            System.arraycopy(bytes, suffix, key, shared, length - shared);
            suffix += length - shared;
        }
    }

    /** Returns the piece's offset in its file. */
    final long offset() {
        return offset;
    }

    final void require(boolean condition) {
        if (!condition) {
            throw malformed(file, offset);
        }
    }
}
