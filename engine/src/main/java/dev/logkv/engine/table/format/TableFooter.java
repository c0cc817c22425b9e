package dev.logkv.engine.table.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.FlippedBit;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The footer of a table: its properties and the locations of its sections, in the last {@value
 * #BYTES} bytes of the file. The sections are contiguous, so their offsets derive from their
 * lengths. Format: docs/format/table.md.
 *
 * @param version the table's format version
 * @param properties the table's properties
 * @param hashSeed the locator's seed for {@link dev.logkv.engine.base.encoding.KeyHash}
 * @param keys the number of distinct keys
 * @param pieces the number of data pieces, or before version 5 of blocks
 * @param compression id of the compressor, or 0; in version 1 also 0 if no block is compressed
 * @param isUncompressed whether a table of version 3 has no compressed block, and therefore the
 *     locator of version 1
 * @param locatorOffset file offset of the locator
 * @param locatorLines the number of lines in the locator
 * @param indexBytes length of the index
 * @param indexChecksum CRC32C of the index
 * @param deletionsBytes length of the range deletions
 * @param deletionsChecksum CRC32C of the range deletions
 * @param boundsBytes length of the bounds and the value references after them
 * @param boundsChecksum CRC32C of the bounds and the value references
 * @param rootOffset file offset of the index's root piece; 0 before version 5
 * @param sections the number of checksummed sections that end the index; 0 before version 5
 */
public record TableFooter(
        int version,
        TableProperties properties,
        long hashSeed,
        long keys,
        int pieces,
        byte compression,
        boolean isUncompressed,
        long locatorOffset,
        long locatorLines,
        long indexBytes,
        int indexChecksum,
        long deletionsBytes,
        int deletionsChecksum,
        long boundsBytes,
        int boundsChecksum,
        long rootOffset,
        int sections) {

    /** Size of the footer. It is part of the file format, and must never change. */
    public static final int BYTES = 256;

    private static final int UNKNOWN_PIECES = -1;

    private static final int ENTRIES = 40;
    private static final int TOMBSTONES = 48;
    private static final int EXPIRING = 56;
    private static final int EXPIRY_MAX = 64;
    private static final int RANGE_DELETIONS = 72;
    private static final int SEQUENCE_MIN = 80;
    private static final int SEQUENCE_MAX = 88;
    public static final int FILE_BYTES = 96;
    private static final int DATA_BYTES = 104;
    private static final int DEAD_BYTES = 112;
    private static final int HASH_SEED = 120;
    private static final int KEYS = 128;
    public static final int LOCATOR_OFFSET = 136;
    public static final int LOCATOR_LINES = 144;
    public static final int INDEX_BYTES = 152;
    public static final int DELETIONS_BYTES = 160;
    public static final int BOUNDS_BYTES = 168;
    public static final int INDEX_CHECKSUM = 176;
    public static final int DELETIONS_CHECKSUM = 180;
    public static final int BOUNDS_CHECKSUM = 184;
    public static final int PIECES = 188;
    private static final int COMPRESSION = 192;
    private static final int UNCOMPRESSED = 193;
    private static final int EXPIRY_MIN = 200;
    private static final int ROOT_OFFSET = 208;
    public static final int SECTIONS = 216;

    /**
     * Returns a substitute for a lost footer, by which the whole file may be data.
     *
     * @param file the file, whose header is intact
     * @param known the table's properties from the manifest, or null
     */
    public static TableFooter substitute(
            MemorySegment file, @Nullable TableProperties known, byte compression) {
        BucketKey first = BucketKey.startOf(0);
        BucketKey last = BucketKey.startOf(Integer.MAX_VALUE);
        long bytes = file.byteSize();
        return new TableFooter(
                Envelope.version(file),
                known != null
                        ? known
                        : new TableProperties(
                                Loss.UNKNOWN,
                                0,
                                0,
                                0,
                                0,
                                Loss.UNKNOWN,
                                first,
                                last,
                                0,
                                0,
                                bytes,
                                0,
                                0,
                                List.of()),
                0,
                0,
                UNKNOWN_PIECES,
                compression,
                false,
                bytes,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0);
    }

    public boolean isSubstitute() {
        return pieces == UNKNOWN_PIECES;
    }

    /** Returns whether the table has one of the format versions 1 to 4. */
    public boolean isLegacy() {
        return version < TableHeader.VERSION;
    }

    /** Returns the index, with its checksum. */
    public Section index() {
        return new Section("index", indexOffset(), indexBytes, indexChecksum);
    }

    public long indexOffset() {
        return locatorOffset + locatorLines * LocatorLines.LINE_BYTES;
    }

    public long deletionsOffset() {
        return indexOffset() + indexBytes;
    }

    public long boundsOffset() {
        return deletionsOffset() + deletionsBytes;
    }

    /** Returns the file offset of the footer itself. */
    public long offset() {
        return boundsOffset() + boundsBytes;
    }

    /** Writes this footer at the start of a zeroed buffer. */
    public void write(MemorySegment bytes, UUID storeId, long number) {
        Envelope.write(bytes, Envelope.KIND_TABLE_FOOTER, (short) version, BYTES, storeId, number);
        bytes.set(Layouts.U64, ENTRIES, properties.entries());
        bytes.set(Layouts.U64, TOMBSTONES, properties.tombstones());
        bytes.set(Layouts.U64, EXPIRING, properties.expiring());
        bytes.set(Layouts.U64, EXPIRY_MIN, properties.expiryMinMillis());
        bytes.set(Layouts.U64, EXPIRY_MAX, properties.expiryMaxMillis());
        bytes.set(Layouts.U64, RANGE_DELETIONS, properties.rangeDeletions());
        bytes.set(Layouts.U64, SEQUENCE_MIN, properties.sequenceMin());
        bytes.set(Layouts.U64, SEQUENCE_MAX, properties.sequenceMax());
        bytes.set(Layouts.U64, FILE_BYTES, properties.fileBytes());
        bytes.set(Layouts.U64, DATA_BYTES, properties.dataBytes());
        bytes.set(Layouts.U64, DEAD_BYTES, properties.deadBytes());
        bytes.set(Layouts.U64, HASH_SEED, hashSeed);
        bytes.set(Layouts.U64, KEYS, keys);
        bytes.set(Layouts.U64, LOCATOR_OFFSET, locatorOffset);
        bytes.set(Layouts.U64, LOCATOR_LINES, locatorLines);
        bytes.set(Layouts.U64, INDEX_BYTES, indexBytes);
        bytes.set(Layouts.U64, DELETIONS_BYTES, deletionsBytes);
        bytes.set(Layouts.U64, BOUNDS_BYTES, boundsBytes);
        bytes.set(Layouts.U32, INDEX_CHECKSUM, indexChecksum);
        bytes.set(Layouts.U32, DELETIONS_CHECKSUM, deletionsChecksum);
        bytes.set(Layouts.U32, BOUNDS_CHECKSUM, boundsChecksum);
        bytes.set(Layouts.U32, PIECES, pieces);
        bytes.set(Layouts.U8, COMPRESSION, compression);
        bytes.set(Layouts.U64, ROOT_OFFSET, rootOffset);
        bytes.set(Layouts.U32, SECTIONS, sections);
        Envelope.seal(bytes, BYTES);
    }

    /**
     * Reads the footer at the end of a file, and the bounds before it.
     *
     * @param file the entire file; everything after its header may be corrupt
     * @throws LogKVException.Corruption if there is no valid footer of that table, or its sections
     *     do not fit the file
     */
    public static TableFooter read(MemorySegment file, String name, UUID storeId, long number) {
        return read(file, check(file, name, storeId, number), name);
    }

    /**
     * Returns the id of a table's compressor, 0 if it has none, or -1 if the footer is corrupt or
     * missing.
     */
    public static byte compressionOf(StoreFile file) throws IOException {
        MemorySegment bytes = MemorySegment.ofArray(new byte[BYTES]);
        boolean isWhole =
                file.read(Math.max(0, file.size() - BYTES), bytes) == BYTES
                        && Envelope.isIntact(bytes)
                        && Envelope.isOfKind(bytes, Envelope.KIND_TABLE_FOOTER);
        return isWhole ? bytes.get(Layouts.U8, COMPRESSION) : -1;
    }

    private static TableFooter read(MemorySegment file, MemorySegment bytes, String name) {
        long base = file.byteSize() - BYTES;
        long boundsBytes = boundsBytes(bytes, base, name);
        checkBounds(file, bytes, boundsBytes, name);
        long from = base - boundsBytes;
        BucketKey first = Bounds.read(file, from, base, name);
        long second = from + Bounds.bytes(first);
        BucketKey last = Bounds.read(file, second, base, name);
        List<ValueReference> references =
                ReferencesSection.read(file, second + Bounds.bytes(last), base, name);
        return fitting(read(bytes, properties(bytes, first, last, references)), base, name);
    }

    /**
     * Reads a footer that may be corrupt, and corrects a single flipped bit. Corrupt bounds are
     * replaced by those in the manifest, or by the widest possible ones.
     *
     * @param known the table's properties from the manifest, or null
     * @param losses receives the corruption found
     * @throws LogKVException.Corruption if the footer cannot be corrected, or belongs to another
     *     table
     */
    public static TableFooter salvage(
            MemorySegment file,
            String name,
            UUID storeId,
            long number,
            @Nullable TableProperties known,
            Consumer<Loss> losses) {
        MemorySegment bytes = corrected(file, name, storeId, number, losses);
        long base = file.byteSize() - BYTES;
        try {
            return read(file, bytes, name);
        } catch (LogKVException.Corruption problem) {
            losses.accept(Loss.anywhere(name, problem.offset(), problem.problem(), 0));
            BucketKey first = known == null ? BucketKey.startOf(0) : known.first();
            BucketKey last = known == null ? BucketKey.startOf(Integer.MAX_VALUE) : known.last();
            List<ValueReference> references = known == null ? List.of() : known.references();
            return fitting(read(bytes, properties(bytes, first, last, references)), base, name);
        }
    }

    /** Returns the bytes of the footer, after correcting a flipped bit if there is one. */
    private static MemorySegment corrected(
            MemorySegment file, String name, UUID storeId, long number, Consumer<Loss> losses) {
        try {
            return check(file, name, storeId, number);
        } catch (LogKVException.Corruption problem) {
            long base = file.byteSize() - BYTES;
            if (base < TableHeader.BYTES) {
                throw problem;
            }
            byte[] copy = file.asSlice(base).toArray(Layouts.U8);
            int corrected = FlippedBit.correctSealed(copy);
            if (corrected < 0) {
                throw problem;
            }
            MemorySegment bytes = check(MemorySegment.ofArray(copy), base, name, storeId, number);
            losses.accept(
                    Loss.anywhere(name, base + corrected, "a bit of the footer is flipped", 0));
            return bytes;
        }
    }

    /**
     * Returns the bytes of the footer, after checking that they are a valid footer of that table.
     */
    private static MemorySegment check(MemorySegment file, String name, UUID storeId, long number) {
        long base = file.byteSize() - BYTES;
        if (base < TableHeader.BYTES) {
            throw new LogKVException.Corruption(
                    name, file.byteSize(), "the file ends before its footer");
        }
        return check(file.asSlice(base), base, name, storeId, number);
    }

    private static MemorySegment check(
            MemorySegment bytes, long base, String name, UUID storeId, long number) {
        Envelope.check(
                bytes, base, name, Envelope.KIND_TABLE_FOOTER, TableHeader.VERSION, BYTES, number);
        if (!Envelope.storeId(bytes).equals(storeId)) {
            throw new LogKVException.Corruption(
                    name,
                    base,
                    "the footer belongs to store %s, expected %s"
                            .formatted(Envelope.storeId(bytes), storeId));
        }
        return bytes;
    }

    private static long boundsBytes(MemorySegment bytes, long base, String name) {
        long boundsBytes = bytes.get(Layouts.U64, BOUNDS_BYTES);
        if (!isWithin(boundsBytes, base)) {
            throw misfit(base, name);
        }
        return boundsBytes;
    }

    private static void checkBounds(
            MemorySegment file, MemorySegment bytes, long boundsBytes, String name) {
        StoredChecksum.check(
                file,
                file.byteSize() - BYTES - boundsBytes,
                boundsBytes,
                bytes.get(Layouts.U32, BOUNDS_CHECKSUM),
                name,
                "bounds");
    }

    private static TableFooter fitting(TableFooter footer, long base, String name) {
        if (!footer.fits(base)) {
            throw misfit(base, name);
        }
        return footer;
    }

    private static LogKVException.Corruption misfit(long base, String name) {
        return new LogKVException.Corruption(
                name, base, "the sections do not fit a file of " + (base + BYTES) + " bytes");
    }

    private static TableProperties properties(
            MemorySegment bytes, BucketKey first, BucketKey last, List<ValueReference> references) {
        return new TableProperties(
                bytes.get(Layouts.U64, ENTRIES),
                bytes.get(Layouts.U64, TOMBSTONES),
                bytes.get(Layouts.U64, EXPIRING),
                bytes.get(Layouts.U64, EXPIRY_MIN),
                bytes.get(Layouts.U64, EXPIRY_MAX),
                bytes.get(Layouts.U64, RANGE_DELETIONS),
                first,
                last,
                bytes.get(Layouts.U64, SEQUENCE_MIN),
                bytes.get(Layouts.U64, SEQUENCE_MAX),
                bytes.get(Layouts.U64, FILE_BYTES),
                bytes.get(Layouts.U64, DATA_BYTES),
                bytes.get(Layouts.U64, DEAD_BYTES),
                references);
    }

    private static TableFooter read(MemorySegment bytes, TableProperties properties) {
        return new TableFooter(
                Envelope.version(bytes),
                properties,
                bytes.get(Layouts.U64, HASH_SEED),
                bytes.get(Layouts.U64, KEYS),
                bytes.get(Layouts.U32, PIECES),
                bytes.get(Layouts.U8, COMPRESSION),
                bytes.get(Layouts.U8, UNCOMPRESSED) != 0,
                bytes.get(Layouts.U64, LOCATOR_OFFSET),
                bytes.get(Layouts.U64, LOCATOR_LINES),
                bytes.get(Layouts.U64, INDEX_BYTES),
                bytes.get(Layouts.U32, INDEX_CHECKSUM),
                bytes.get(Layouts.U64, DELETIONS_BYTES),
                bytes.get(Layouts.U32, DELETIONS_CHECKSUM),
                bytes.get(Layouts.U64, BOUNDS_BYTES),
                bytes.get(Layouts.U32, BOUNDS_CHECKSUM),
                bytes.get(Layouts.U64, ROOT_OFFSET),
                bytes.get(Layouts.U32, SECTIONS));
    }

    private boolean fits(long base) {
        return properties.fileBytes() == base + BYTES
                && isWithin(locatorOffset, base)
                && isWithin(locatorLines, base / LocatorLines.LINE_BYTES)
                && isWithin(indexBytes, base)
                && isWithin(deletionsBytes, base)
                && offset() == base
                && locatorOffset >= TableHeader.BYTES
                && pieces >= 0
                && compression >= 0
                && pieces <= locatorOffset
                && isWithin(rootOffset, base)
                && isWithin(sections, indexBytes / Section.STORED_BYTES);
    }

    private static boolean isWithin(long length, long limit) {
        return length >= 0 && length <= limit;
    }
}
