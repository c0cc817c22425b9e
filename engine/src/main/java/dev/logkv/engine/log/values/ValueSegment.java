package dev.logkv.engine.log.values;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.ColdPages;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSweep;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentImage;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A memory-mapped file of the value log: a flushed log segment or a {@code .values} file. Every
 * read verifies the value's checksum. Thread-safe. Access after the arena is closed throws {@link
 * IllegalStateException}.
 */
public final class ValueSegment {

    /**
     * The size of a <em>granule</em>, the part of the file that one bit of {@link #loaded} covers.
     * It is the minimum length of a value, so no two values start in the same granule.
     */
    private static final int GRANULE_BYTES = ValuePointer.VALUE_BYTES_MIN;

    private static final VarHandle WORD = MethodHandles.arrayElementVarHandle(long[].class);

    private final long id;
    private final String name;
    private final MemorySegment bytes;
    private final Arena arena;
    private final CachedFile file;
    private final ColdPages cold;

    /** Whether this process has just written or scanned the file, so that it is in memory. */
    private final boolean fresh;

    /** One bit per granule: whether the value that starts in it has been read from the disk. */
    private final long[] loaded;

    private ValueSegment(
            long id,
            MemorySegment bytes,
            Arena arena,
            @Nullable Residency residency,
            boolean fresh) {
        this.id = id;
        this.name = SegmentFiles.name(id);
        this.bytes = bytes;
        this.arena = arena;
        this.file = new CachedFile(residency, name, bytes);
        this.cold = new ColdPages(file);
        this.fresh = fresh;
        this.loaded =
                new long[Math.ceilDiv((int) (bytes.byteSize() / GRANULE_BYTES) + 1, Long.SIZE)];
    }

    /**
     * Takes ownership of the mapping of a segment that this process has written or fully scanned.
     *
     * @param bytes the whole file, mapped into {@code arena}
     */
    public static ValueSegment of(
            long id, MemorySegment bytes, Arena arena, @Nullable Residency residency) {
        return new ValueSegment(id, bytes.asReadOnly(), arena, residency, true);
    }

    /**
     * Maps a segment without validating its content. The file is closed again; the mapping stays.
     * Engine threads only.
     *
     * @param fresh whether this process has just written and fsynced it
     * @throws LogKVException.Corruption if the file is longer than any valid segment
     */
    public static ValueSegment open(
            Directory directory, long id, @Nullable Residency residency, boolean fresh)
            throws IOException {
        Arena arena = directory.newArena();
        try (StoreFile file = directory.open(SegmentFiles.name(id))) {
            long size = file.size();
            if (size > SegmentImage.BYTES_MAX) {
                throw new LogKVException.Corruption(
                        file.name(),
                        SegmentImage.BYTES_MAX,
                        String.format(
                                Locale.ROOT,
                                "the file has %,d bytes, which exceeds the maximum segment size",
                                size));
            }
            return new ValueSegment(id, file.map(size, false, arena), arena, residency, fresh);
        } catch (Throwable failure) {
            arena.close();
            throw failure;
        }
    }

    /**
     * Validates the file's length and header.
     *
     * @throws LogKVException.Corruption if it is not this segment of the given store
     */
    public void check(UUID storeId, long fileBytes) throws IOException {
        if (bytes.byteSize() != fileBytes) {
            throw new LogKVException.Corruption(
                    name,
                    Math.min(bytes.byteSize(), fileBytes),
                    String.format(
                            Locale.ROOT,
                            "the file has %,d bytes, expected %,d",
                            bytes.byteSize(),
                            fileBytes));
        }
        try {
            SegmentHeader header = SegmentHeader.read(bytes, name, id);
            if (!header.storeId().equals(storeId)) {
                throw new LogKVException.Corruption(
                        name,
                        0,
                        "it belongs to store %s, not %s".formatted(header.storeId(), storeId));
            }
        } catch (InternalError e) {
            throw new IOException("cannot read the header of " + name, e);
        }
    }

    /**
     * Validates all records, whether or not a table points to them.
     *
     * @return the first corruption, or null if there is none
     * @throws IOException if the bytes cannot be read
     */
    public LogKVException.@Nullable Corruption inspect() throws IOException {
        RecordScanner scanner = new RecordScanner(bytes, header(), bytes.byteSize());
        while (scanner.next()) {
            // next() validates each record
        }
        // A recycled log file may have stale records after the last one.
        boolean isWhole =
                SegmentId.isOfLog(id)
                        ? scanner.isAtEndOfSealed() && !scanner.isFollowed()
                        : scanner.end() == bytes.byteSize();
        return isWhole ? null : new LogKVException.Corruption(name, scanner.end(), scanner.stop());
    }

    /** Like {@link #inspect}, but throws the corruption. */
    public void checkRecords() throws IOException {
        LogKVException.Corruption cause = inspect();
        if (cause != null) {
            throw cause;
        }
    }

    /** Returns an incremental verifier of the records' checksums, for the background scrub. */
    public FileSweep sweep() {
        return new SegmentSweep(this);
    }

    /** Returns the offset of the first intact record after an offset, or the file's length. */
    long recordAfter(long offset) throws IOException {
        RecordScanner scanner =
                new RecordScanner(bytes, (from, to) -> cold.load(from, to - from), header());
        scanner.moveTo(offset, 0);
        return scanner.resume() ? scanner.end() : bytes.byteSize();
    }

    SegmentHeader header() {
        return SegmentHeader.read(bytes, name, id);
    }

    public long id() {
        return id;
    }

    /** Returns the file's name. */
    public String name() {
        return name;
    }

    /** Returns the length of the file. */
    public long fileBytes() {
        return bytes.byteSize();
    }

    /** Returns the mapping of the whole file. */
    public MemorySegment bytes() {
        return bytes;
    }

    /**
     * Returns the offset of a value in {@link #bytes}, after verifying the value.
     *
     * @param operation an operation whose value pointer refers to this segment
     * @param alone true if neighboring values will not be read next, so readahead is useless
     * @throws LogKVException.Corruption if the value does not match its checksum
     */
    public long offsetOf(Operation operation, boolean alone) {
        return offsetOf(operation, alone, false);
    }

    /**
     * Like {@link #offsetOf(Operation, boolean)}, for a value that will be copied to another file.
     * It loads the value into the page cache even if it was read before.
     */
    public long offsetForCopy(Operation operation) {
        return offsetOf(operation, false, true);
    }

    /** Brings a value into the page cache for a later read, which verifies it. */
    void load(Operation operation) {
        long offset = offsetWithinFile(operation);
        if (isFirstRead(offset)) {
            offsetOf(operation, true); // the checksum reads every page
        } else {
            load(offset, operation.valueBytes(), true, false);
        }
    }

    /** Returns a copy of a value. It verifies the copy, which saves reading the value twice. */
    byte[] verifiedCopy(Operation operation, boolean alone) {
        long offset = offsetWithinFile(operation);
        boolean isFirstRead = isFirstRead(offset);
        load(offset, operation.valueBytes(), alone, isFirstRead);
        byte[] copy = Bytes.copy(bytes, offset, operation.valueBytes());
        int expected = ValuePointer.checksum(operation.valueMemory(), operation.valueOffset());
        int actual = StoredChecksum.of(copy);
        if (actual != expected) {
            MappedReads.settle(); // otherwise a read error would look like corruption
            throw StoredChecksum.mismatch(name, offset, "value", expected, actual);
        }
        if (isFirstRead) {
            markLoaded(offset);
        }
        return copy;
    }

    /**
     * Returns a verified copy of a value through the block cache, or null if the caller must read
     * the value from the mapping instead.
     */
    byte @Nullable [] cachedCopy(Operation operation) {
        if (!file.isScarce() || operation.valueBytes() > CachedFile.READ_BYTES_MAX) {
            return null;
        }
        long offset = offsetWithinFile(operation);
        int checksum = ValuePointer.checksum(operation.valueMemory(), operation.valueOffset());
        MappedReads.settle();
        byte[] value = file.read(offset, operation.valueBytes(), checksum);
        if (value == null) {
            // Either the read call has failed or the value is corrupt. Verify it in the mapping,
            // which throws if it is corrupt.
            offsetOf(operation, true);
        }
        return value;
    }

    private long offsetWithinFile(Operation operation) {
        long offset = ValuePointer.offset(operation.valueMemory(), operation.valueOffset());
        int length = operation.valueBytes();
        if (offset < SegmentHeader.BYTES || length > bytes.byteSize() - offset) {
            throw new LogKVException.Corruption(
                    name,
                    offset,
                    String.format(
                            Locale.ROOT,
                            "a table points to a value of %,d bytes at this offset, which is out of bounds in a file of %,d bytes",
                            length,
                            bytes.byteSize()));
        }
        return offset;
    }

    private long offsetOf(Operation operation, boolean alone, boolean alwaysLoads) {
        long pointer = operation.valueOffset();
        long offset = offsetWithinFile(operation);
        int length = operation.valueBytes();
        boolean loads = alwaysLoads || isFirstRead(offset);
        load(offset, length, alone, loads);
        StoredChecksum.check(
                bytes,
                offset,
                length,
                ValuePointer.checksum(operation.valueMemory(), pointer),
                name,
                "value");
        MappedReads.settle(); // the pointer was read from a mapping, too
        if (loads) {
            markLoaded(offset);
        }
        return offset;
    }

    /** Returns whether a value may come from the disk, because it has not been read yet. */
    private boolean isFirstRead(long offset) {
        int granule = (int) (offset / GRANULE_BYTES);
        return (!fresh || file.isScarce()) && (loaded[granule / Long.SIZE] & (1L << granule)) == 0;
    }

    private void markLoaded(long offset) {
        int granule = (int) (offset / GRANULE_BYTES);
        WORD.getAndBitwiseOr(loaded, granule / Long.SIZE, 1L << granule);
    }

    /** Brings a value into the page cache, unless it is probably there. */
    private void load(long offset, int length, boolean alone, boolean isFirstRead) {
        boolean scarce = file.isScarce();
        if (scarce && alone) {
            file.load(offset, length);
        } else if (scarce || isFirstRead) {
            cold.load(offset, length);
        }
    }

    /** Closes the mapping. Idempotent. */
    public void close() {
        file.close();
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }
}
