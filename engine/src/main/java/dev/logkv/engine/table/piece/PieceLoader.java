package dev.logkv.engine.table.piece;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CacheEntry;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.ColdPages;
import dev.logkv.engine.base.cache.Preloader;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.cache.SharedDictionary;
import dev.logkv.engine.base.cache.SideArray;
import dev.logkv.engine.base.cache.WarmPages;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.encoding.Touches;
import dev.logkv.engine.table.format.Compressors;
import dev.logkv.engine.table.format.DictionarySection;
import dev.logkv.engine.table.format.Salt;
import dev.logkv.engine.table.format.Section;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.lz4.Lz4;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads, verifies, decompresses and caches the pieces of one table, for gets, cursors and
 * compactions. It alone knows whether memory is {@linkplain Residency scarce}. Thread-safe.
 */
public final class PieceLoader {

    /** A scratch array has a piece before this offset, and decoded values from there on. */
    static final int SCRATCH_PIECE_BYTES = 4 << 10;

    /** Of a longer piece, a cursor copies only the keys until a value is asked for. */
    private static final int WHOLE_BYTES_MAX = 1280;

    /** The same where the rest would cost another disk read. */
    private static final int WHOLE_READ_BYTES_MAX = 8 << 10;

    /** What is copied first of such a piece. */
    private static final int HEAD_BYTES = 128;

    /** A longer piece of the index is not kept on the heap. */
    static final int KEPT_BYTES_MAX = 2 << 10;

    private final CachedFile file;
    private final MemorySegment mapping;
    private final long table;
    private final @Nullable BlockCompressor compressor;

    /** A length that most pieces of this table do not exceed. */
    private final int usualBytes;

    private final Section index;
    private final Preloader preloader;
    private final WarmPages indexPages;
    private final ColdPages scanned;
    private volatile ColdPages merged;

    /**
     * @param table the table's number
     * @throws Compressors.Missing if the table needs a compressor that is not installed
     */
    public PieceLoader(CachedFile file, long table, TableFooter footer) {
        this.file = file;
        this.mapping = file.mapping();
        this.table = table;
        this.compressor = Compressors.forReading(footer.compression(), file.name());
        long meanBytes = footer.locatorOffset() / Math.max(1, footer.pieces());
        this.usualBytes =
                Math.clamp(meanBytes + meanBytes / 8, HEAD_BYTES, CachedFile.READ_BYTES_MAX);
        this.index = footer.index();
        this.preloader = new Preloader(file);
        this.indexPages = new WarmPages(file, footer.locatorOffset());
        this.scanned = new ColdPages(file);
        this.merged = new ColdPages(file);
    }

    public String name() {
        return file.name();
    }

    public long table() {
        return table;
    }

    public MemorySegment mapping() {
        return mapping;
    }

    /**
     * Returns whether a line of the locator is likely to cost a disk read. The index is smaller,
     * and stays in memory.
     */
    public boolean isLocatorOnDisk() {
        return file.isScarce();
    }

    /** Returns room on the heap for some pieces of the index. */
    SideArray<@Nullable PieceKeys[]> roomForIndex(int pieces) {
        return new SideArray<>(
                file, (long) pieces * KEPT_BYTES_MAX, true, () -> new PieceKeys[pieces]);
    }

    /**
     * Returns that room, or null. While memory is scarce, none is allocated: the tables are then
     * many, and loading a piece of the index costs little beside a disk read.
     */
    @Nullable PieceKeys @Nullable [] keptOf(SideArray<@Nullable PieceKeys[]> room) {
        return file.isScarce() ? room.known() : room.get();
    }

    public void assumeLoaded() {
        preloader.assumeLoaded();
    }

    /** Prepares for {@link Access#BULK}, which assumes nothing of earlier reads. */
    public void beginBulk() {
        file.load(index.offset(), index.bytes());
        merged = new ColdPages(file);
    }

    /** Brings a range into memory, before it is read through the mapping. */
    public void prepare(long offset, long bytes, Access access) {
        if (access == Access.BULK) {
            merged.load(offset, bytes);
        } else if (!file.isScarce()) {
            preloader.require(offset, bytes);
        } else if (access == Access.INDEX) {
            indexPages.require(offset, bytes);
        } else {
            scanned.load(offset, bytes);
        }
    }

    /** Adds a range to a prefetch batch, unless that could wait for the disk. */
    void prefetch(long offset, int bytes, Touches batch) {
        if (preloader.isLoaded(offset)) {
            batch.add(mapping, offset, offset + bytes);
        }
    }

    /** Copies a range of the file, without verifying it. */
    public void copy(long offset, byte[] target, int at, int count, Access access) {
        if (!(isCached(access) && file.copy(offset, target, at, count))) {
            prepare(offset, count, access);
            MemorySegment.copy(mapping, Layouts.U8, offset, target, at, count);
        }
    }

    /**
     * Returns whether {@link #copy} uses the block cache. If such a copy is corrupt, only the
     * mapping can tell whether the file is.
     */
    public boolean isCached(Access access) {
        return (access == Access.RANDOM || access == Access.NEARBY) && file.isScarce();
    }

    /**
     * Returns how much a get copies before it knows a piece's length, so that its waits for the
     * memory or the disk overlap.
     */
    int likelyBytes() {
        return file.isScarce() ? usualBytes : Math.min(usualBytes, SCRATCH_PIECE_BYTES / 2);
    }

    /** Returns the piece at an offset from the locator, in a scratch array if there is one. */
    Piece forGet(long offset, byte @Nullable [] scratch) {
        Rows cached = cachesSingly() ? cached(offset, Access.RANDOM) : null;
        return cached != null ? cached : load(offset, likelyBytes(), Access.RANDOM, scratch);
    }

    /**
     * Returns whether the block cache keeps single pieces, because all values of a piece are
     * compressed as one. Otherwise it keeps {@linkplain PieceGroup groups}, and a get is faster
     * with the stored piece.
     */
    boolean cachesSingly() {
        return compressor != null && !hasLz4();
    }

    /** Loads a piece of a known length, for a reader that may not need its values. */
    StoredPiece loadKeys(long offset, int bytes, Access access) {
        int readMax = access == Access.RANDOM ? CachedFile.READ_BYTES_MAX : WHOLE_READ_BYTES_MAX;
        int wholeMax = isCached(access) ? readMax : WHOLE_BYTES_MAX;
        return load(offset, bytes <= wholeMax ? bytes : HEAD_BYTES, access, null);
    }

    /**
     * Loads the piece at an offset, and verifies its keys.
     *
     * @param firstBytes how much to copy at least
     * @param scratch an array that the piece may use, or null
     */
    StoredPiece load(long offset, int firstBytes, Access access, byte @Nullable [] scratch) {
        long room = mapping.byteSize() - offset;
        if (offset < TableHeader.BYTES || room <= 0) {
            throw Piece.malformed(name(), 0);
        }
        int copied = (int) Math.min(Math.max(firstBytes, PieceHeader.BYTES_MAX), room);
        int length = Math.max(copied, PieceHeader.BYTES_MAX) + Piece.SLACK_BYTES;
        boolean usesScratch = scratch != null && length <= SCRATCH_PIECE_BYTES;
        byte[] bytes = scratch != null && usesScratch ? scratch : new byte[length];
        copy(offset, bytes, 0, copied, access);
        PieceHeader header = PieceHeader.parse(bytes, 0, room);
        if (header != null && header.valuesStart() > copied) {
            usesScratch = false;
            bytes = Arrays.copyOf(bytes, header.valuesStart() + Piece.SLACK_BYTES);
            copy(offset + copied, bytes, copied, header.valuesStart() - copied, access);
            copied = header.valuesStart();
        }
        if (header == null || !matches(bytes, 0, header.keysEnd(), offset)) {
            if (isCached(access)) {
                return load(offset, firstBytes, Access.BULK, scratch);
            }
            throw corruption(offset, "keys");
        }
        byte[] keys = null;
        if (header.has(PieceHeader.KEYS_COMPRESSED)) {
            byte[] stored = Arrays.copyOfRange(bytes, header.keysStart(), header.keysEnd());
            keys = decompress(offset, header.dictionary(), stored, header.plainKeysBytes());
        }
        return new StoredPiece(this, header, offset, access, bytes, copied, usesScratch, keys);
    }

    /** Returns whether a range of an array matches the checksum after it. */
    public boolean matches(byte[] bytes, int from, int to, long offset) {
        return (StoredChecksum.of(bytes, from, to - from) ^ Salt.of(table, offset))
                == (int) Layouts.U32_IN_ARRAY.get(bytes, to);
    }

    /** Like {@link #matches}, for a range of the file that is too large to be copied. */
    public boolean matchesInPlace(long offset, int bytes, Access access) {
        prepare(offset, (long) bytes + PieceHeader.CHECKSUM_BYTES, access);
        return (StoredChecksum.of(mapping, offset, bytes) ^ Salt.of(table, offset))
                == mapping.get(Layouts.U32, offset + bytes);
    }

    LogKVException.Corruption corruption(long offset, String part) {
        MappedReads.settle(); // otherwise a read error would look like corruption
        return new LogKVException.Corruption(
                name(), offset, "checksum mismatch in the " + part + " of a piece");
    }

    /** Returns whether each value is compressed by itself, and not with those of its piece. */
    boolean hasLz4() {
        return compressor instanceof Lz4;
    }

    @Nullable CacheEntry find(long key, Access access) {
        return access == Access.BULK ? null : file.decoded(key);
    }

    /** Returns the piece at an offset if the block cache has it, or null. */
    public @Nullable Rows cached(long offset, Access access) {
        CacheEntry entry = find(offset, access);
        return entry == null ? null : new Rows(entry.array(), entry.start());
    }

    /**
     * Notes that a reader has decoded much of a piece that is not {@link #cached}, and caches its
     * image if that keeps happening.
     *
     * @param bytes about the size of the piece's image
     * @param pieces the number of pieces that are cached together
     * @param isCostly whether decoding the piece takes about as long as reading it from the disk
     */
    public void missed(
            long key,
            int bytes,
            int pieces,
            boolean isCostly,
            Access access,
            Supplier<byte[]> image) {
        // If memory is scarce, the stored pages make better use of the cache.
        if (access != Access.BULK && (isCostly || !file.isScarce())) {
            file.missed(key, bytes, pieces, isCostly, image);
        }
    }

    /**
     * Decompresses verified bytes. The result has {@link Piece#SLACK_BYTES} more than its content.
     *
     * @param offset the file offset of their piece
     * @param dictionary the file offset of their dictionary, or 0 for none
     */
    public byte[] decompress(long offset, long dictionary, byte[] source, int plainBytes) {
        if (compressor == null
                || plainBytes <= 0
                || plainBytes > PieceHeader.COMPRESSED_BYTES_MAX) {
            throw Piece.malformed(name(), offset);
        }
        byte[] plain = new byte[plainBytes + Piece.SLACK_BYTES];
        SharedDictionary shared =
                dictionary == 0 || hasLz4() ? null : dictionary(offset, dictionary);
        BlockCompressor algorithm = hasLz4() ? lz4(offset, dictionary) : compressor;
        try {
            (shared != null ? shared.compressor() : algorithm)
                    .decompress(source, source.length, plain, plainBytes);
            return plain;
        } catch (RuntimeException e) {
            throw Piece.malformed(name(), offset);
        } finally {
            if (shared != null) {
                file.release(shared);
            }
        }
    }

    /** Returns the LZ4 dictionary that the piece at an offset names. */
    Lz4 lz4(long offset, long dictionary) {
        if (dictionary == 0) {
            return Lz4.PLAIN;
        }
        if (file.heapDictionary(dictionary) instanceof Lz4 known) {
            return known;
        }
        try (SharedDictionary loaded = dictionary(offset, dictionary)) {
            return (Lz4) loaded.compressor();
        }
    }

    /** Returns a new reference to the dictionary that the piece at an offset names. */
    private SharedDictionary dictionary(long offset, long dictionary) {
        SharedDictionary known = hasLz4() ? null : file.dictionary(dictionary);
        if (known != null) {
            return known;
        }
        if (!(compressor instanceof DictionaryCompressor algorithm)
                || dictionary > mapping.byteSize() - TableHeader.BYTES) {
            throw Piece.malformed(name(), offset);
        }
        file.load(dictionary, TableHeader.BYTES);
        file.load(dictionary, DictionarySection.firstCopyBytes(mapping, dictionary));
        return file.loadDictionary(
                dictionary,
                hasLz4(),
                () -> DictionarySection.load(mapping, dictionary, name(), algorithm));
    }
}
