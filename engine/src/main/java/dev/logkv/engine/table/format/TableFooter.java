package dev.logkv.engine.table.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.FlippedBit;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.Loss;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The footer of a table: its properties and the locations of its sections, in the last {@value
 * #BYTES} bytes of the file. The sections are contiguous, so their offsets derive from their
 * lengths. Format: docs/format/table.md.
 *
 * @param hashSeed the locator's seed for {@link dev.logkv.engine.base.encoding.KeyHash}
 * @param keys the number of distinct keys
 * @param pieces the number of data pieces, or before version 5 of blocks
 * @param compression id of the compressor, or 0; in version 1 also 0 if no block is compressed
 * @param isUncompressed whether a table of version 3 has no compressed block, and therefore the
 *     locator of version 1
 * @param rootOffset file offset of the index's root piece; 0 before version 5
 * @param sections the number of checksummed sections that the index lists; 0 before version 5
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
        Section index,
        Section deletions,
        Section bounds,
        long rootOffset,
        int sections) {

    /** Size of the footer. It is part of the file format, and must never change. */
    public static final int BYTES = 256;

    /** The number of pieces in a substitute. */
    private static final int LOST = -1;

    // The offsets of the fields that are not read in their order.
    public static final int COMPRESSION = 192;
    private static final int BOUNDS_BYTES = 168;
    private static final int INDEX_CHECKSUM = 176;
    private static final int BOUNDS_CHECKSUM = 184;
    private static final int PIECES = 188;
    private static final int EXPIRY_MIN = 200;

    /**
     * Returns a substitute for a lost footer, by which the whole file may be data.
     *
     * @param file the file, whose header is intact
     * @param known the table's properties from the manifest, or null
     */
    public static TableFooter substitute(
            MemorySegment file, @Nullable TableProperties known, byte compression) {
        long bytes = file.byteSize();
        Section none = new Section("rest", bytes, 0, 0);
        int version = Envelope.version(file);
        TableProperties all = known != null ? known : TableProperties.unknown(bytes);
        return new TableFooter(
                version, all, 0, 0, LOST, compression, false, bytes, none, none, none, 0, 0);
    }

    public boolean isSubstitute() {
        return pieces == LOST;
    }

    /** Returns whether the table has one of the format versions 1 to 4. */
    public boolean isLegacy() {
        return version < TableHeader.VERSION;
    }

    public long locatorLines() {
        return (index.offset() - locatorOffset) / LocatorLines.LINE_BYTES;
    }

    public byte[] encode(UUID storeId, long number) {
        byte[] footer = new byte[BYTES];
        ByteBuffer bytes = Bounds.wrap(footer);
        MemorySegment whole = MemorySegment.ofArray(footer);
        Envelope.write(whole, Envelope.KIND_TABLE_FOOTER, (short) version, BYTES, storeId, number);
        TableProperties it = properties;
        bytes.position(Envelope.BYTES);
        bytes.putLong(it.entries()).putLong(it.tombstones()).putLong(it.expiring());
        bytes.putLong(it.expiryMaxMillis()).putLong(it.rangeDeletions());
        bytes.putLong(it.sequenceMin()).putLong(it.sequenceMax());
        bytes.putLong(it.fileBytes()).putLong(it.dataBytes()).putLong(it.deadBytes());
        bytes.putLong(hashSeed).putLong(keys).putLong(locatorOffset).putLong(locatorLines());
        bytes.putLong(index.bytes()).putLong(deletions.bytes()).putLong(bounds.bytes());
        bytes.putInt(index.checksum()).putInt(deletions.checksum()).putInt(bounds.checksum());
        bytes.putInt(pieces).put(compression).position(EXPIRY_MIN);
        bytes.putLong(it.expiryMinMillis()).putLong(rootOffset).putInt(sections);
        Envelope.seal(whole, BYTES);
        return footer;
    }

    /**
     * Reads the footer at the end of a file, and the bounds before it.
     *
     * @param file the entire file; everything after its header may be corrupt
     * @throws LogKVException.Corruption if there is no valid footer of that table, or its sections
     *     do not fit the file
     */
    public static TableFooter read(MemorySegment file, String name, UUID storeId, long number) {
        Consumer<Loss> fail =
                loss -> {
                    throw new LogKVException.Corruption(name, loss.offset(), loss.problem());
                };
        return salvage(file, name, storeId, number, null, fail);
    }

    /**
     * Like {@link #read}, but corrects a single flipped bit. Corrupt bounds are replaced by those
     * in the manifest, or by the widest possible ones.
     *
     * @param known the table's properties from the manifest, or null
     * @param losses receives the corruption found
     */
    public static TableFooter salvage(
            MemorySegment file,
            String name,
            UUID storeId,
            long number,
            @Nullable TableProperties known,
            Consumer<Loss> losses) {
        long offset = file.byteSize() - BYTES;
        if (offset < TableHeader.BYTES) {
            throw new LogKVException.Corruption(
                    name, file.byteSize(), "the file ends before its footer");
        }
        byte[] copy = MappedReads.settled(() -> Bytes.copy(file, offset, BYTES));
        MemorySegment whole = MemorySegment.ofArray(copy);
        int flipped = Envelope.isIntact(whole) ? -1 : FlippedBit.correctSealed(copy);
        byte kind = Envelope.KIND_TABLE_FOOTER;
        Envelope.check(whole, offset, name, kind, TableHeader.VERSION, BYTES, number);
        UUID found = Envelope.storeId(whole);
        if (!found.equals(storeId)) {
            String problem =
                    "the footer belongs to store %s, expected %s".formatted(found, storeId);
            throw new LogKVException.Corruption(name, offset, problem);
        }
        if (flipped >= 0) {
            losses.accept(
                    Loss.anywhere(name, offset + flipped, "a bit of the footer is flipped", 0));
        }
        ByteBuffer bytes = Bounds.wrap(copy);
        TableProperties all = known != null ? known : TableProperties.unknown(0);
        var bounds = new Bounds(all.first(), all.last(), all.references());
        try {
            bounds = boundsOf(bytes, file).decode(file, name, false, Bounds::decode);
        } catch (LogKVException.Corruption problem) {
            losses.accept(Loss.harmless(problem));
        }
        return decode(bytes, bounds, file, name);
    }

    private static Section boundsOf(ByteBuffer bytes, MemorySegment file) {
        long length = bytes.getLong(BOUNDS_BYTES);
        return new Section(
                "bounds", file.byteSize() - BYTES - length, length, bytes.getInt(BOUNDS_CHECKSUM));
    }

    private static TableFooter decode(
            ByteBuffer bytes, Bounds bounds, MemorySegment file, String name) {
        int version = Envelope.version(MemorySegment.ofBuffer(bytes));
        bytes.position(Envelope.BYTES);
        var properties =
                new TableProperties(
                        bytes.getLong(),
                        bytes.getLong(),
                        bytes.getLong(),
                        bytes.getLong(EXPIRY_MIN),
                        bytes.getLong(),
                        bytes.getLong(),
                        bounds.first(),
                        bounds.last(),
                        bytes.getLong(),
                        bytes.getLong(),
                        bytes.getLong(),
                        bytes.getLong(),
                        bytes.getLong(),
                        bounds.references());
        long hashSeed = bytes.getLong();
        long keys = bytes.getLong();
        long locator = bytes.getLong();
        long lines = bytes.getLong();
        long indexOffset = locator + lines * LocatorLines.LINE_BYTES;
        var index =
                new Section("index", indexOffset, bytes.getLong(), bytes.getInt(INDEX_CHECKSUM));
        int checksum = bytes.getInt(INDEX_CHECKSUM + Integer.BYTES);
        var deletions = new Section("range deletions", index.end(), bytes.getLong(), checksum);
        var footer =
                new TableFooter(
                        version,
                        properties,
                        hashSeed,
                        keys,
                        bytes.getInt(PIECES),
                        bytes.get(COMPRESSION),
                        bytes.get(COMPRESSION + 1) != 0,
                        locator,
                        index,
                        deletions,
                        boundsOf(bytes, file),
                        bytes.position(EXPIRY_MIN + Long.BYTES).getLong(),
                        bytes.getInt());
        long size = file.byteSize();
        LongStream lengths =
                LongStream.of(lines, index.bytes(), deletions.bytes(), footer.bounds.bytes());
        LongStream others =
                LongStream.of(locator - TableHeader.BYTES, footer.pieces, footer.rootOffset);
        boolean fits =
                LongStream.concat(lengths, others).allMatch(number -> number >= 0 && number <= size)
                        && (footer.compression | footer.sections) >= 0
                        && footer.sections <= index.bytes() / Section.STORED_BYTES
                        && deletions.end() == footer.bounds.offset()
                        && properties.fileBytes() == size;
        if (!fits) {
            throw new LogKVException.Corruption(
                    name, size - BYTES, "the sections do not fit a file of " + size + " bytes");
        }
        return footer;
    }
}
