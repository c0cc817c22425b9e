package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Varlong;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.Keys;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.fs.ColdPages;
import dev.logkv.engine.fs.Residency;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * The index, locator and data blocks of an open {@link Table}, and the point lookup over them.
 * Created on the table's first use, after its index has been verified. Thread-safe.
 */
final class TableContents {

    /** Returned by {@link #newest} if the entry has a different key. */
    private static final long OTHER_KEY = -2;

    /** Returned instead of a block number if the block is not known. */
    private static final int UNKNOWN = -1;

    /** The index is loaded in chunks of this size; chunks already in the page cache are skipped. */
    private static final long PIECE_BYTES = 32 << 10;

    /**
     * The fences are checked for page cache residency once per this many searches. The check is a
     * large part of the cost of a get, and every get uses the fences, so they are rarely evicted.
     */
    private static final int FENCE_SEARCHES = 64;

    /** The limit of {@link #absences}, in both directions. */
    private static final int ABSENCES_MAX = 64;

    private final MemorySegment file;
    private final TableFooter footer;
    private final String name;
    private final @Nullable Residency residency;
    private final boolean fresh;
    private final long blocksEnd;
    private final BlockIndex index;
    private final Locator locator;
    private final Blocks blocks;
    private final ColdPages coldBlocks;

    /** Misses minus hits among the recent calls of {@link #findLast}. Races may lose updates. */
    private int absences;

    /** The number of searches in the fences. Races may lose updates. */
    private int fenceSearches;

    /** Whether the index is verified. Racing threads may each verify it. */
    private boolean indexVerified;

    private boolean mayBypassLocator;

    TableContents(
            MemorySegment file,
            TableFooter footer,
            String name,
            @Nullable BlockCompressor compressor,
            @Nullable Residency residency,
            boolean fresh) {
        this(file, footer, new BlockIndex(file, footer, name), name, compressor, residency, fresh);
    }

    /**
     * Creates the contents with an index that has already been read.
     *
     * @param fresh whether this process has just written the table
     */
    TableContents(
            MemorySegment file,
            TableFooter footer,
            BlockIndex index,
            String name,
            @Nullable BlockCompressor compressor,
            @Nullable Residency residency,
            boolean fresh) {
        this.file = file;
        this.footer = footer;
        this.name = name;
        this.residency = residency;
        this.fresh = fresh;
        this.indexVerified = !fresh || isMemoryScarce();
        this.blocksEnd = footer.locatorOffset();
        this.index = index;
        this.coldBlocks = new ColdPages(residency, name, file);
        this.locator =
                new Locator(
                        file,
                        footer,
                        index,
                        name,
                        this::isTrusted,
                        new ColdPages(residency, name, file));
        this.blocks = new Blocks(file, index, name, compressor, this::isTrusted, coldBlocks);
    }

    /**
     * Returns whether blocks and locator pages may be used without verification. That ends once
     * memory is scarce, because a page may then have been evicted and read back from disk.
     */
    private boolean isTrusted() {
        return fresh && !isMemoryScarce();
    }

    BlockIndex index() {
        return index;
    }

    Locator locator() {
        return locator;
    }

    Blocks blocks() {
        return blocks;
    }

    /**
     * See {@link Table#find}.
     *
     * @throws LogKVException.Corruption also if the locator has a valid checksum but points outside
     *     the blocks
     */
    long find(long hash, int bucket, byte[] key, long sequenceMax) {
        try {
            return search(hash, bucket, key, sequenceMax);
        } catch (IndexOutOfBoundsException outside) {
            throw misled("points outside the data blocks");
        } catch (LogKVException.Corruption cause) {
            return findByIndex(cause, new BucketKey(bucket, key), sequenceMax);
        }
    }

    /**
     * Makes lookups fall back to the index where the locator is corrupt. Must be called before this
     * object is shared.
     */
    TableContents bypassingLocator() {
        mayBypassLocator = true;
        return this;
    }

    private long findByIndex(LogKVException.Corruption cause, BucketKey key, long sequenceMax) {
        if (!mayBypassLocator) {
            throw cause;
        }
        int next = index.blocksBefore(key);
        long place = next == 0 ? Table.ABSENT : findIn(next - 1, key, sequenceMax);
        return place == Table.ABSENT
                        && next < index.blocks()
                        && index.isSeparator(next, key.bucket(), key.key())
                ? findIn(next, key, sequenceMax)
                : place;
    }

    /** See {@link Table#findLast}. */
    long findLast(long hash, int bucket, byte[] key, long sequenceMax) {
        if (!isMemoryScarce()) {
            return find(hash, bucket, key, sequenceMax);
        }
        int block = absences > 0 ? UNKNOWN : blockOf(bucket, key);
        long place =
                block == UNKNOWN
                        ? find(hash, bucket, key, sequenceMax)
                        : findIn(block, new BucketKey(bucket, key), sequenceMax);
        absences =
                Math.clamp(
                        absences + (place == Table.ABSENT ? 1L : -1L), -ABSENCES_MAX, ABSENCES_MAX);
        return place;
    }

    /**
     * Returns the only block that can contain a key, or {@link #UNKNOWN} if the fences are
     * inconclusive.
     */
    private int blockOf(int bucket, byte[] key) {
        verifyIndex();
        if (fenceSearches++ % FENCE_SEARCHES == 0) {
            loadPieces(index.fencesOffset(), index.fencesBytes());
        }
        int before = index.blocksBeforeByFences(bucket, Keys.prefix(key));
        return before > 0 ? before - 1 : UNKNOWN;
    }

    private long findIn(int block, BucketKey key, long sequenceMax) {
        loadBlock(block);
        try {
            BlockCursor cursor = new BlockCursor(this);
            cursor.enter(block);
            int number = cursor.firstAtOrAfter(key);
            if (number == index.entries(block)) {
                return Table.ABSENT;
            }
            long first = LocatorLayout.place(block, cursor.offset(number));
            long place = newest(first, key.bucket(), key.key(), sequenceMax);
            return place == OTHER_KEY ? Table.ABSENT : place;
        } catch (IndexOutOfBoundsException outside) {
            throw new LogKVException.Corruption(
                    name,
                    index.offset(block),
                    "block %s has an offset or length that is out of bounds".formatted(block));
        }
    }

    private long search(long hash, int bucket, byte[] key, long sequenceMax) {
        long lines = locator.lines();
        if (lines == 0) {
            return Table.ABSENT;
        }
        long tag = LocatorLayout.tag(hash);
        long home = LocatorLayout.home(hash, lines);
        long line = home;
        boolean scarce = isMemoryScarce();
        if (scarce) {
            verifyIndex();
        }
        while (true) {
            if (scarce) {
                load(locator.pageOffset(line), locator.pageBytes(line));
                locator.verifyTrusted(line);
            }
            long at = locator.lineOffset(line);
            long slot = 0;
            for (int i = 0; i < LocatorLayout.SLOTS; i++) {
                slot = locator.slot(at, i);
                if (slot == 0) {
                    return Table.ABSENT;
                }
                if (LocatorLayout.tagOf(slot) == tag) {
                    long candidate = LocatorLayout.placeOf(slot);
                    if (scarce) {
                        loadBlock(LocatorLayout.block(candidate));
                    }
                    long place = newest(candidate, bucket, key, sequenceMax);
                    if (place != OTHER_KEY) {
                        return place;
                    }
                }
            }
            if (slot >= 0) { // the overflow bit is the sign bit of the last slot
                return Table.ABSENT;
            }
            line = locator.next(line);
            if (line == home) {
                throw misled("has an overflow chain that never ends");
            }
        }
    }

    /** See {@link Table#locatorAt}. */
    long locatorAt(long hash) {
        return isMemoryScarce() ? Table.ABSENT : locator.knownLine(hash);
    }

    /** See {@link Table#guess}. */
    long guess(long hash) {
        long at = locatorAt(hash);
        if (at == Table.ABSENT) {
            return Table.UNKNOWN;
        }
        long tag = LocatorLayout.tag(hash);
        long slot = 0;
        for (int i = 0; i < LocatorLayout.SLOTS; i++) {
            slot = locator.slot(at, i);
            if (slot == 0) {
                return Table.ABSENT;
            }
            if (LocatorLayout.tagOf(slot) == tag) {
                return Math.max(LocatorLayout.placeOf(slot), Table.UNKNOWN);
            }
        }
        return slot < 0 ? Table.UNKNOWN : Table.ABSENT;
    }

    /** See {@link Table#offsetOf}. */
    long offsetOf(long place) {
        long base = blocks.knownBase(LocatorLayout.block(place));
        long offset = base + LocatorLayout.offset(place);
        return base > 0 && offset < blocksEnd ? offset : Table.ABSENT;
    }

    /** See {@link Table#findAt}. */
    long findAt(long guess, int bucket, byte[] key, long sequenceMax) {
        try {
            long place = newest(guess, bucket, key, sequenceMax);
            return place == OTHER_KEY ? Table.ABSENT : place;
        } catch (IndexOutOfBoundsException outside) {
            throw misled("points outside the data blocks");
        }
    }

    private LogKVException.Corruption misled(String problem) {
        return new LogKVException.Corruption(name, locator.pageOffset(0), "the locator " + problem);
    }

    boolean isMemoryScarce() {
        return residency != null && residency.isScarce();
    }

    /** Loads a block for a scan, with read-ahead, if memory is scarce. */
    void loadForScan(int block) {
        if (isMemoryScarce()) {
            coldBlocks.load(index.offset(block), index.storedBytes(block));
        }
    }

    /**
     * Loads the index for the next compaction step, and verifies it if it was not in the page
     * cache. Only one compaction may read the table at a time.
     *
     * @return the block loader for that step, see {@link #loadForMerge}
     * @throws LogKVException.Corruption if the index is corrupt
     */
    ColdPages beginMerge() {
        if (load(footer.indexOffset(), footer.indexBytes())) {
            BlockIndex.verify(file, footer, name);
            indexVerified = true;
        }
        return new ColdPages(residency, name, file);
    }

    /**
     * Loads a block for a compaction, with read-ahead, and verifies its checksum. Otherwise the
     * compaction would copy corrupt data under a new, valid checksum.
     *
     * @param cold the result of {@link #beginMerge}
     * @throws LogKVException.Corruption if the block is corrupt
     */
    void loadForMerge(int block, ColdPages cold) {
        cold.load(index.offset(block), index.storedBytes(block));
        blocks.checkAgain(block);
    }

    /** Loads and verifies a block, even if it was trusted while memory was not scarce. */
    private void loadBlock(int block) {
        load(index.descriptorOffset(block), IndexLayout.DESCRIPTOR_BYTES);
        load(index.offset(block), index.storedBytes(block));
        blocks.verifyTrusted(block);
    }

    /**
     * Verifies the index of a table that this process has just written, once memory is scarce. Must
     * be called before the index is used, because a corrupt fence would make a key appear absent.
     * It loads the index in chunks, for scans too, because a page fault would read ahead megabytes.
     *
     * @throws LogKVException.Corruption if the index is corrupt
     */
    void verifyIndex() {
        if (!indexVerified && isMemoryScarce()) {
            loadPieces(footer.indexOffset(), footer.indexBytes());
            BlockIndex.verify(file, footer, name);
            indexVerified = true;
        }
    }

    private void loadPieces(long offset, long bytes) {
        for (long done = 0; done < bytes; done += PIECE_BYTES) {
            load(offset + done, Math.min(PIECE_BYTES, bytes - done));
        }
    }

    private boolean load(long offset, long bytes) {
        return residency != null && bytes > 0 && residency.load(name, file, offset, bytes);
    }

    /**
     * Returns the address of the newest version of a key that is visible to a reader, {@link
     * Table#ABSENT} if all versions are too new, or {@link #OTHER_KEY} if the entry has a different
     * key.
     *
     * @param place the address of the key's newest version, or of an entry with a different key
     */
    private long newest(long place, int bucket, byte[] key, long sequenceMax) {
        int block = LocatorLayout.block(place);
        int offset = LocatorLayout.offset(place);
        long base = blocks.base(block);
        MemorySegment bytes = bytes(block, base);
        long entry = start(base) + offset;
        long sequence = Varlong.read(bytes, entry);
        long operation = entry + Varlong.bytes(sequence);
        if (!Operation.isOn(bytes, operation, bucket, key)) {
            return OTHER_KEY;
        }
        long next = Operation.endOf(bytes, operation);
        // The end of this block's entries would be a stricter limit, but reading it from the index
        // would cost every read another cache miss.
        if (next > (base == Blocks.COMPRESSED ? bytes.byteSize() : blocksEnd)) {
            throw misled("points to an invalid entry in block " + block);
        }
        return sequence <= sequenceMax ? place : older(block, next, bucket, key, sequenceMax);
    }

    /**
     * Searches the older versions of a key, starting at an entry and continuing into later blocks.
     */
    private long older(int from, long fromEntry, int bucket, byte[] key, long sequenceMax) {
        long entry = fromEntry;
        int first = from;
        int step = 1;
        while (step > 0) { // many snapshots keep many versions: use exponential search over their
            // blocks
            boolean isTooNew = startsTooNew(first + step, bucket, key, sequenceMax);
            first += isTooNew ? step : 0;
            step = isTooNew ? 2 * step : step / 2;
        }
        for (int block = first; block < index.blocks(); block++) {
            if (block > from && !index.isSeparator(block, bucket, key)) {
                return Table.ABSENT; // without touching the block, which may be corrupt
            }
            if (block > from && isMemoryScarce()) {
                loadBlock(block);
            }
            long base = blocks.base(block);
            MemorySegment bytes = bytes(block, base);
            long start = start(base);
            long end = start + index.entriesEnd(block);
            entry = block == from ? entry : start;
            while (entry < end) {
                long sequence = Varlong.read(bytes, entry);
                long operation = entry + Varlong.bytes(sequence);
                if (!Operation.isOn(bytes, operation, bucket, key)) {
                    return Table.ABSENT;
                }
                if (sequence <= sequenceMax) {
                    return LocatorLayout.place(block, (int) (entry - start));
                }
                entry = Operation.endOf(bytes, operation);
            }
        }
        return Table.ABSENT;
    }

    /** Returns whether a block starts with a version of a key that is too new for a reader. */
    private boolean startsTooNew(int block, int bucket, byte[] key, long sequenceMax) {
        if (block >= index.blocks() || !index.isSeparator(block, bucket, key)) {
            return false;
        }
        try {
            if (isMemoryScarce()) {
                loadBlock(block);
            }
            long base = blocks.base(block);
            return Varlong.read(bytes(block, base), start(base)) > sequenceMax;
        } catch (LogKVException.Corruption _) {
            return false; // the search throws if it needs this block
        }
    }

    /** See {@link Table#read}. */
    Operation read(long place, Operation view) {
        int block = LocatorLayout.block(place);
        long base = blocks.base(block);
        MemorySegment bytes = bytes(block, base);
        return view.at(
                bytes, EntryLayout.operation(bytes, start(base) + LocatorLayout.offset(place)));
    }

    /** See {@link Table#sequenceAt}. */
    long sequenceAt(long place) {
        int block = LocatorLayout.block(place);
        long base = blocks.base(block);
        return Varlong.read(bytes(block, base), start(base) + LocatorLayout.offset(place));
    }

    /** Returns the memory that contains the entries of a block. */
    MemorySegment bytes(int block, long base) {
        return base == Blocks.COMPRESSED ? blocks.inflated(block) : file;
    }

    /** Returns the offset of a block in {@link #bytes}. */
    static long start(long base) {
        return base == Blocks.COMPRESSED ? 0 : base;
    }
}
