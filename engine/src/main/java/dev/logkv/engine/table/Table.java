package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSweep;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An SSTable that is open for reading. Its file is memory-mapped, and each read verifies the bytes
 * that it uses. Thread-safe.
 *
 * <p>A table is usable as long as the arena that owns its mapping is open. Later access throws
 * {@link IllegalStateException}.
 *
 * <p>Any read may detect corruption and throw {@link LogKVException.Corruption}. If the disk cannot
 * read a page, the access throws {@link InternalError}, as with any mapping.
 */
public final class Table {

    /**
     * Returned by {@link #find} if the table has no entry for the key that is visible to the
     * reader.
     */
    public static final long ABSENT = -1;

    /**
     * The number of bytes preloaded from the end of the file. Enough for the footer and the bounds,
     * unless their keys are unusually long.
     */
    private static final int END_BYTES = 4 << 10;

    private final MemorySegment bytes;
    private final long number;
    private final String name;
    private final UUID storeId;
    private final TableFooter footer;
    private final boolean hasRangeDeletions;
    private final @Nullable BlockCompressor compressor;
    private final CachedFile file;
    private final boolean fresh;

    // Created on first use. The race is benign: two threads may each create an instance.
    private volatile @Nullable PointLookup lookup;
    private volatile @Nullable RangeDeletions deletions;

    private Table(
            MemorySegment bytes,
            String name,
            long number,
            @Nullable UUID storeId,
            @Nullable Residency residency,
            boolean fresh) {
        this.bytes = bytes;
        this.file = new CachedFile(residency, name, bytes);
        this.fresh = fresh;
        this.number = number;
        this.name = name;
        UUID foundId = TableHeader.check(bytes, name, number);
        if (storeId != null && !foundId.equals(storeId)) {
            throw new LogKVException.Corruption(
                    name, 0, "it belongs to store %s, not %s".formatted(foundId, storeId));
        }
        this.footer = TableFooter.read(bytes, name, foundId, number);
        this.storeId = foundId;
        this.hasRangeDeletions = footer.properties().rangeDeletions() > 0;
        this.compressor = Compressors.forReading(footer.compression(), name);
    }

    private Table(Table other) {
        this.fresh = false;
        this.bytes = other.bytes;
        this.file = other.file;
        this.number = other.number;
        this.name = other.name;
        this.footer = other.footer;
        this.storeId = other.storeId;
        this.hasRangeDeletions = other.hasRangeDeletions;
        this.compressor = other.compressor;
    }

    /**
     * Opens a table, reading only its header, footer and bounds. The file descriptor is closed
     * again; the mapping remains. Engine threads only.
     *
     * @param storeId the store that the table must belong to, or null for any
     * @param arena a shared arena that owns the mapping, even if this method fails
     * @param residency reports whether memory is scarce, or null if it never is
     * @throws LogKVException.Corruption if the header or footer is corrupt or belongs to another
     *     table
     * @throws LogKVException.UnsupportedFormat if a newer release wrote the table
     * @throws IllegalStateException if the table needs a {@link BlockCompressor} that is missing
     */
    public static Table open(
            Directory directory,
            long number,
            @Nullable UUID storeId,
            Arena arena,
            @Nullable Residency residency)
            throws IOException {
        return open(directory, number, storeId, arena, residency, false);
    }

    /**
     * Opens a table that this process has just written and synced. Its pages are still in the page
     * cache, so they need no loading.
     */
    public static Table openFresh(
            Directory directory, long number, UUID storeId, Arena arena, Residency residency)
            throws IOException {
        return open(directory, number, storeId, arena, residency, true);
    }

    private static Table open(
            Directory directory,
            long number,
            @Nullable UUID storeId,
            Arena arena,
            @Nullable Residency residency,
            boolean fresh)
            throws IOException {
        try (StoreFile file = directory.open(TableFiles.name(number))) {
            readEnds(file);
            MemorySegment bytes = file.map(file.size(), false, arena);
            try {
                return MappedReads.settled(
                        () -> new Table(bytes, file.name(), number, storeId, residency, fresh));
            } catch (InternalError e) {
                throw new IOException("cannot read " + file.name(), e);
            }
        }
    }

    /**
     * Loads only the two ends of a file into the page cache. A page fault in the mapping would read
     * ahead up to megabytes, for every table of a store that is being opened.
     */
    private static void readEnds(StoreFile file) throws IOException {
        MemorySegment page = MemorySegment.ofArray(new byte[END_BYTES]);
        file.read(0, page.asSlice(0, TableHeader.BYTES));
        file.read(Math.max(0, file.size() - END_BYTES), page);
    }

    /** Opens a table whose file is already mapped. The file may have any name. */
    public static Table of(
            MemorySegment bytes,
            String name,
            long number,
            @Nullable UUID storeId,
            @Nullable Residency residency) {
        return new Table(bytes, name, number, storeId, residency, false);
    }

    public long number() {
        return number;
    }

    /** Returns the file's name. */
    public String name() {
        return name;
    }

    public UUID storeId() {
        return storeId;
    }

    /** Returns whether the table has any {@link #rangeDeletions}. Most tables have none. */
    public boolean hasRangeDeletions() {
        return hasRangeDeletions;
    }

    public TableProperties properties() {
        return footer.properties();
    }

    /**
     * Returns whether the table has a format that only earlier releases write by default, and would
     * not grow by a rewrite with some settings.
     */
    public boolean isOutdated(TableSettings settings) {
        return footer.version() < TableHeader.WITH_DICTIONARIES
                && (footer.compression() == 0 || settings.compressor() != null);
    }

    /** Returns what {@link StoredCompression} needs to know of this table. */
    public StoredCompression.Found compression() {
        return new StoredCompression.Found(number, footer.version(), footer.compression());
    }

    /** Returns whether the table has the format and the compression that some settings produce. */
    public boolean isWrittenWith(TableSettings settings) {
        return footer.version() == settings.version()
                && footer.compression() == settings.compression();
    }

    /**
     * Returns the seed of {@link dev.logkv.engine.base.encoding.KeyHash} for the hashes that {@link
     * #find} takes.
     */
    public long hashSeed() {
        return footer.hashSeed();
    }

    /**
     * Finds the newest operation on a key that is visible to a reader. Ignores range deletions.
     *
     * @param hash the hash of the bucket and the key
     * @param sequenceMax the newest sequence number visible to the reader
     * @param view is positioned at the operation, if there is one
     * @return the operation's sequence number, or {@link #ABSENT}
     */
    public long find(long hash, int bucket, byte[] key, long sequenceMax, Operation view) {
        return lookup().find(hash, PointLookup.UNPROBED, bucket, key, sequenceMax, view);
    }

    /** Returns the point lookup of this table. */
    public PointLookup lookup() {
        PointLookup known = lookup;
        return known != null ? known : firstLookup();
    }

    /** Returns the range deletions. */
    public RangeDeletions rangeDeletions() {
        RangeDeletions known = deletions;
        if (known == null) {
            file.load(footer.deletionsOffset(), footer.deletionsBytes());
            known = MappedReads.settled(this::readDeletions);
            deletions = known;
        }
        return known;
    }

    /** Returns the copy of the range deletions that was verified earlier, or null. */
    @Nullable RangeDeletions verifiedDeletions() {
        return deletions;
    }

    private RangeDeletions readDeletions() {
        if (footer.deletionsBytes() == 0) {
            return RangeDeletions.NONE;
        }
        return RangeDeletions.of(DeletionsSection.read(bytes, footer, name));
    }

    /**
     * Returns a cursor over the operations in a key range.
     *
     * @param from the lower bound, inclusive, or null for none
     * @param to the upper bound, exclusive, or null for none
     */
    public TableCursor cursor(@Nullable BucketKey from, @Nullable BucketKey to, boolean reversed) {
        return new TableCursor(contents(), from, to, reversed, false, null);
    }

    /** Like {@link #cursor}, but may return a {@link DeferredValue} instead of a large value. */
    public TableCursor scan(BucketKey from, BucketKey to, boolean reversed) {
        return new TableCursor(contents(), from, to, reversed, true, null);
    }

    /**
     * Returns a cursor for a compaction, which reads from a key to the end. It loads data into the
     * page cache before accessing it, whether or not memory is scarce. The pages may have been
     * evicted, and a thread in a page fault delays the garbage collector's safepoint, and with it
     * all other threads.
     *
     * @param from the lower bound, inclusive, or null for none
     */
    public TableCursor cursorForCompaction(@Nullable BucketKey from) {
        TableContents read = contents();
        return new TableCursor(read, from, null, false, false, read.beginMerge());
    }

    /**
     * Estimates the number of operations in a key range. The resolution is one block, typically
     * dozens of operations.
     */
    public double estimateCount(BucketKey from, BucketKey to) {
        if (from.compareTo(properties().last()) > 0 || to.compareTo(properties().first()) <= 0) {
            return 0;
        }
        BlockIndex index = contents().index();
        // The first separator may be lower than the first key.
        int before = from.compareTo(properties().first()) <= 0 ? 0 : index.blocksBefore(from);
        int blocks = Math.max(0, index.blocksBefore(to) - before);
        return (double) properties().entries() * blocks / Math.max(1, index.blocks());
    }

    /** Returns up to {@code count} evenly spaced keys, starting at the beginning of the table. */
    public Stream<BucketKey> places(int count) {
        BlockIndex index = contents().index();
        int blocks = index.blocks();
        return IntStream.range(0, Math.min(count, blocks))
                .mapToObj(
                        i -> index.separator((int) ((long) blocks * i / Math.min(count, blocks))));
    }

    /**
     * Reads the entire file and verifies every byte, the order of the entries, and that the locator
     * points to them. Takes as long as reading the file, and needs memory for only one block.
     *
     * @throws LogKVException.Corruption if anything differs from what a correct writer produces
     */
    public void verify() {
        inspect(
                null,
                separated -> {},
                problem -> {
                    throw new LogKVException.Corruption(
                            problem.file(), problem.offset(), problem.problem());
                },
                bytesDone -> {});
    }

    /**
     * Reads the entire file and verifies its checksums. Much faster than {@link #verify}, which
     * also checks each entry.
     *
     * @throws LogKVException.Corruption if anything has changed since the table was written
     */
    public void checkSums() {
        MappedReads.settled(() -> {
            TableSums.check(this);
            return this;
        });
    }

    /** Like {@link #checkSums}, but includes the parts that were verified earlier. */
    public void checkSumsAgain() {
        new Table(this).checkSums();
    }

    /** Returns an incremental checksum verifier of the file, for the background scrub. */
    public FileSweep sweep() {
        return new TableSweep(this);
    }

    /**
     * The numbers of readable entries in a table.
     *
     * @param before entries before the key at which the table's live part starts
     * @param after entries at or after that key
     */
    public record Entries(long before, long after) {}

    /**
     * Like {@link #verify}, but reports corruption and continues.
     *
     * @param place the key at which the table's live part starts, or null if all of it is live
     * @param separated receives the operations at or after that key whose values are in the value
     *     log
     * @param problems receives each corrupt part once, with the data that it makes unreadable
     * @param progress receives the number of bytes read so far
     */
    public Entries inspect(
            @Nullable BucketKey place,
            Consumer<? super Operation> separated,
            Consumer<Loss> problems,
            LongConsumer progress) {
        return new TableInspection(this, place, separated, problems).run(progress);
    }

    /** Returns the key range that the entries and range deletions may cover. */
    public KeySpan span() {
        return TableSpans.of(this);
    }

    /**
     * Returns the key range of the block that a cursor of this table is in, or has failed to enter.
     */
    public KeySpan spanAt(TableCursor cursor) {
        return TableSpans.ofBlocks(this, cursor.index(), cursor.block(), cursor.block());
    }

    /**
     * Makes readers of a corrupt table bypass the lost parts.
     *
     * @param index the intact or corrected index; null if it is lost
     * @param rangeDeletions the intact or corrected range deletions; null if they are lost
     */
    void readWith(@Nullable BlockIndex index, @Nullable RangeDeletions rangeDeletions) {
        lookup = index == null ? null : new PointLookup(contentsWith(index), true);
        deletions = rangeDeletions;
    }

    /** Returns contents that use the given index instead of the stored one. */
    TableContents contentsWith(BlockIndex index) {
        return new TableContents(file, number, footer, index, compressor, false);
    }

    /** Returns the mapping of the entire file. */
    public MemorySegment bytes() {
        return bytes;
    }

    /**
     * Closes the file descriptor used for reads that bypass the mapping. The mapping stays open
     * until its arena is closed. Called by the arena's owner.
     */
    public void close() {
        file.close();
    }

    TableFooter footer() {
        return footer;
    }

    TableContents contents() {
        return lookup().contents();
    }

    private PointLookup firstLookup() {
        file.load(footer.indexOffset(), footer.indexBytes());
        TableContents contents =
                MappedReads.settled(() ->
                        new TableContents(
                                file,
                                number,
                                footer,
                                new BlockIndex(file, footer, fresh),
                                compressor,
                                fresh));
        PointLookup first = new PointLookup(contents, false);
        lookup = first;
        return first;
    }
}
