package dev.logkv.engine.table.piece;

import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.table.lz4.Lz4;
import dev.logkv.engine.table.lz4.Lz4Decoder;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A piece of the current format, whose values are verified and decoded when one is first asked for.
 *
 * <p>LZ4 compresses each value by itself. Its history is the <i>anchor</i>: the piece's first
 * value, if that is short. So reading a value decodes at most two. Other compressors take all
 * values at once.
 */
public final class StoredPiece extends PieceKeys {

    /** The length of the longest anchor. On disk: never change. */
    public static final int ANCHOR_BYTES_MAX = 512;

    /**
     * With LZ4, a longer value has a piece to itself. Decoding it takes longer than looking for it
     * in the block cache.
     */
    public static final int LARGE_BYTES = 2 << 10;

    /** Longer values that are not compressed are verified and read in the mapping. */
    private static final int COPIED_BYTES_MAX =
            CachedFile.READ_BYTES_MAX - PieceHeader.CHECKSUM_BYTES;

    private static final byte[] NONE = {};

    private final PieceLoader loader;
    private final PieceHeader header;
    private final Access access;

    /** The stored values from {@link #valuesAt} on, once verified. Null if they are mapped. */
    private byte @Nullable [] values;

    private int valuesAt;
    private boolean isCopied;
    private boolean isVerified;

    // An entry, and the offset of its value among the stored ones.
    private int storedEntry;
    private long storedOffset;

    /** The anchor from {@link #anchorAt} on, and then the value that was decoded last. */
    private byte[] history = NONE;

    private int anchorAt;
    private int anchorBytes = -1;
    private @Nullable Lz4 dictionary;

    /** Is told of each value that is read. */
    private @Nullable PieceGroup group;

    /** Whether a miss of the block cache was counted for this piece. */
    private boolean isOffered;

    /** All values, if they are compressed as one and have been decompressed. */
    private byte @Nullable [] decoded;

    /**
     * @param bytes starts with a copy of the piece's first bytes, whose keys are verified
     * @param isScratch whether that array has room for decoded values
     * @param keys the decompressed keys, or null if they are not compressed
     */
    StoredPiece(
            PieceLoader loader,
            PieceHeader header,
            long offset,
            Access access,
            byte[] bytes,
            int copiedBytes,
            boolean isScratch,
            byte @Nullable [] keys) {
        super(
                keys != null ? keys : bytes,
                keys != null ? 0 : header.keysStart(),
                keys != null ? header.plainKeysBytes() : header.keysEnd(),
                loader.name(),
                offset);
        this.loader = loader;
        this.header = header;
        this.access = access;
        values = bytes;
        valuesAt = header.valuesStart();
        isCopied = copiedBytes >= header.bytes();
        if (isScratch) {
            history = bytes;
            anchorAt = PieceLoader.SCRATCH_PIECE_BYTES;
        }
    }

    /** Returns this piece, which a cursor reads in a group, or by itself if that is null. */
    StoredPiece readFor(@Nullable PieceGroup visit) {
        group = visit;
        if (header.valuesBytes() == 0) {
            countMiss();
        }
        return this;
    }

    /** Returns whether this piece is one large value. */
    boolean isLarge() {
        return entries() == 1 && decodedBytes(0) > LARGE_BYTES;
    }

    int likelyImageBytes() {
        long entryBytes = (long) keyBytes(0) + decodedBytes(0) + Long.BYTES;
        return (int) Math.min(entries() * entryBytes, Integer.MAX_VALUE / 2);
    }

    private void offerToCache(long key) {
        isOffered = true;
        loader.missed(key, likelyImageBytes(), 1, true, access, () -> Rows.image(this));
    }

    private long valuesOffset() {
        return offset() + header.valuesStart();
    }

    private boolean isCompressed() {
        return header.has(PieceHeader.VALUES_COMPRESSED);
    }

    /** Returns the length of an entry's value or pointer. */
    int decodedBytes(int entry) {
        return checked(Operation.storedBytes((byte) get(Column.KIND, entry), valueBytes(entry)));
    }

    /** Returns the length of a value, if this piece can hold it. */
    private int checked(int length) {
        int max = isCompressed() ? PieceHeader.COMPRESSED_BYTES_MAX : header.valuesBytes();
        require(length <= max);
        return length;
    }

    @Override
    public byte[] copyOfValue(int entry, int length) {
        byte[] value = new byte[checked(length)];
        copyValue(entry, length, value, 0);
        return value;
    }

    @Override
    public void load() {
        if (header.valuesBytes() > 0) {
            verify();
        }
    }

    @Override
    public MemorySegment value(int entry, int length) {
        if (isCompressed() || header.valuesBytes() <= COPIED_BYTES_MAX) {
            return MemorySegment.ofArray(copyOfValue(entry, length)).asReadOnly();
        }
        verify();
        int start = storedOffset(entry, length, header.valuesBytes());
        return loader.mapping().asSlice(valuesOffset() + start, length).asReadOnly();
    }

    @Override
    public void copyValue(int entry, int length, byte[] target, int at) {
        if (length == 0 || copiesFromCache(length, target, at)) {
            return;
        }
        if (!isCompressed()) {
            byte[] stored = verify();
            int start = storedOffset(entry, length, header.valuesBytes());
            if (stored != null) {
                System.arraycopy(stored, valuesAt + start, target, at, length);
            } else {
                Bytes.copy(loader.mapping(), valuesOffset() + start, target, at, length);
            }
        } else if (loader.hasLz4()) {
            decode(entry, length, target, at);
        } else {
            byte[] all = decompressed();
            System.arraycopy(
                    all, storedOffset(entry, length, all.length - SLACK_BYTES), target, at, length);
        }
    }

    /** Counts a value that is asked for, and returns whether the block cache has provided it. */
    private boolean copiesFromCache(int length, byte[] target, int at) {
        if (entries() > 1 || length <= LARGE_BYTES) {
            countMiss();
        } else if (!isOffered && isCompressed()) {
            // It has another key in the cache, so that a reader of only its key does not find it.
            Rows cached = loader.cached(valuesOffset(), access);
            if (cached != null) {
                cached.read(0, new Operation()).copyValue(target, at);
                return true;
            }
            offerToCache(valuesOffset());
        }
        return false;
    }

    private void countMiss() {
        if (!isOffered && group != null && group.countValue()) {
            isOffered = true;
            group.missed(this);
        } else if (!isOffered
                && loader.cachesSingly()
                && (isCompressed() || header.valuesBytes() == 0)) {
            offerToCache(offset());
        }
    }

    /** Returns the offset of an entry's value among stored values of some total length. */
    private int storedOffset(int entry, int storedBytes, int total) {
        long start =
                storedOffset + storedBytes(storedEntry, entry) - storedBytes(entry, storedEntry);
        require(start >= 0 && start <= total - storedBytes && storedBytes == storedBytes(entry));
        storedEntry = entry + 1;
        storedOffset = start + storedBytes;
        return (int) start;
    }

    /** Verifies the stored values once, and returns {@link #values}. */
    private byte @Nullable [] verify() {
        if (!isVerified) {
            if (!matches(access) && !(loader.isCached(access) && matches(Access.BULK))) {
                throw loader.corruption(offset(), "values");
            }
            isVerified = true;
        }
        return values;
    }

    private boolean matches(Access way) {
        int bytes = header.valuesBytes();
        require(bytes > 0);
        if (!isCompressed() && bytes > COPIED_BYTES_MAX) {
            values = null;
            return loader.matchesInPlace(valuesOffset(), bytes, way);
        }
        if (!isCopied || values == null) {
            values = new byte[bytes + PieceHeader.CHECKSUM_BYTES];
            valuesAt = 0;
            loader.copy(valuesOffset(), values, 0, values.length, way);
        }
        isCopied = false; // after a mismatch, another attempt needs another copy
        return loader.matches(values, valuesAt, valuesAt + bytes, valuesOffset());
    }

    private byte[] decompressed() {
        if (decoded == null) {
            byte[] stored = Objects.requireNonNull(verify());
            byte[] frame = Arrays.copyOfRange(stored, valuesAt, valuesAt + header.valuesBytes());
            int total = Math.clamp(storedBytes(0, entries()), 0, Integer.MAX_VALUE);
            decoded = loader.decompress(offset(), header.dictionary(), frame, total);
        }
        return decoded;
    }

    /** Decodes one value with LZ4. */
    private void decode(int entry, int length, byte[] target, int at) {
        if (anchorBytes < 0) {
            int first = decodedBytes(0);
            int anchor = first <= ANCHOR_BYTES_MAX && entries() > 1 ? first : 0;
            if (anchor > 0) {
                reserve(0, anchor + Math.max(anchor, length));
                decode(0, anchor, history, anchorAt, anchorAt);
            }
            anchorBytes = anchor;
        }
        if (anchorBytes == 0) {
            decode(entry, length, target, at, at);
        } else if (entry == 0) {
            System.arraycopy(history, anchorAt, target, at, length);
        } else {
            reserve(anchorBytes, length);
            decode(entry, length, history, anchorAt, anchorAt + anchorBytes);
            System.arraycopy(history, anchorAt + anchorBytes, target, at, length);
        }
    }

    private void reserve(int keptBytes, int moreBytes) {
        if (keptBytes + moreBytes > history.length - anchorAt) {
            int length = keptBytes + moreBytes + moreBytes / 4 + Lz4.SLACK_BYTES;
            history = Arrays.copyOfRange(history, anchorAt, anchorAt + length);
            anchorAt = 0;
        }
    }

    private void decode(int entry, int length, byte[] target, int historyAt, int at) {
        byte[] stored = Objects.requireNonNull(verify());
        int storedBytes = storedBytes(entry);
        require(storedBytes >= 0 && storedBytes <= length);
        int from = valuesAt + storedOffset(entry, storedBytes, header.valuesBytes());
        if (storedBytes == length) {
            System.arraycopy(stored, from, target, at, length);
            return;
        }
        if (dictionary == null) {
            dictionary = loader.lz4(offset(), header.dictionary());
        }
        try {
            int to = from + storedBytes;
            Lz4Decoder.decode(dictionary, stored, from, to, target, historyAt, at, at + length);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw malformed(loader.name(), offset());
        }
    }

    @Override
    public void check() {
        checkKeys();
        for (int entry = 0; entry < entries(); entry++) {
            var _ = value(entry, decodedBytes(entry));
        }
    }
}
