package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSweep;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.DeletionsSection;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.table.legacy.LegacyBody;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.CurrentBody;
import dev.logkv.engine.table.piece.Locator;
import dev.logkv.engine.table.piece.PieceLoader;
import dev.logkv.engine.table.piece.PieceReader;
import dev.logkv.engine.table.piece.RebuiltIndex;
import dev.logkv.engine.table.piece.TableBody;
import dev.logkv.engine.table.write.TableSettings;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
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

    /** Returned by {@link #find} if the reader sees no entry for the key. */
    public static final long ABSENT = -1;

    /** The end of a file with the footer and the bounds, unless their keys are unusually long. */
    private static final int END_BYTES = 4 << 10;

    private final long number;
    private final UUID storeId;
    private final TableFooter footer;
    private final CachedFile file;
    private final PieceLoader loader;
    private final TableBody body;
    private final PointLookup lookup;

    /** Replaces an index that is corrupt. */
    private volatile @Nullable RebuiltIndex rebuilt;

    /** Read on first use. Racing threads may each read them. */
    private volatile @Nullable RangeDeletions deletions;

    Table(CachedFile file, long number, UUID storeId, TableFooter footer) {
        this.file = file;
        this.number = number;
        this.storeId = storeId;
        this.footer = footer;
        loader = new PieceLoader(file, number, footer);
        body = footer.isLegacy() ? new LegacyBody(loader, footer) : new CurrentBody(loader, footer);
        lookup = new PointLookup(this, loader);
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
        try (StoreFile file = directory.open(TableFiles.name(number))) {
            // Load only the two ends. A page fault in the mapping would read ahead up to megabytes.
            MemorySegment page = MemorySegment.ofArray(new byte[END_BYTES]);
            file.read(0, page.asSlice(0, TableHeader.BYTES));
            file.read(Math.max(0, file.size() - END_BYTES), page);
            MemorySegment bytes = file.map(file.size(), false, arena);
            return MappedReads.settled(() -> of(bytes, file.name(), number, storeId, residency));
        } catch (InternalError e) {
            throw new IOException("cannot read " + TableFiles.name(number), e);
        }
    }

    /** Opens a table whose file is already mapped. The file may have any name. */
    public static Table of(
            MemorySegment bytes,
            String name,
            long number,
            @Nullable UUID storeId,
            @Nullable Residency residency) {
        UUID found = TableHeader.check(bytes, name, number, storeId);
        TableFooter footer = TableFooter.read(bytes, name, found, number);
        return new Table(new CachedFile(residency, name, bytes), number, found, footer);
    }

    /** Returns this table, which has just been written, so that its pages need no loading. */
    public Table fresh() {
        loader.assumeLoaded();
        return this;
    }

    public long number() {
        return number;
    }

    public String name() {
        return file.name();
    }

    public UUID storeId() {
        return storeId;
    }

    /** Returns whether the table has any {@link #rangeDeletions}. Most tables have none. */
    public boolean hasRangeDeletions() {
        return properties().rangeDeletions() > 0;
    }

    public TableProperties properties() {
        return footer.properties();
    }

    /**
     * Returns whether the table has the format of an earlier release, and would not grow by a
     * rewrite with some settings. The stronger compressors have the higher ids.
     */
    public boolean isOutdated(TableSettings settings) {
        return footer.isLegacy() && footer.compression() <= settings.compression();
    }

    /** Returns what {@link StoredCompression} needs to know of this table. */
    public StoredCompression.Found compression() {
        return new StoredCompression.Found(number, footer.version(), footer.compression());
    }

    /** Returns whether the table has the format and the compression that some settings produce. */
    public boolean isWrittenWith(TableSettings settings) {
        return !footer.isLegacy() && footer.compression() == settings.compression();
    }

    /** Returns the seed of the {@link KeyHash} that {@link #find} takes. */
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
        return lookup.find(hash, PointLookup.UNPROBED, bucket, key, sequenceMax, view);
    }

    public PointLookup lookup() {
        return lookup;
    }

    public Locator locator() {
        return body.locator();
    }

    public RangeDeletions rangeDeletions() {
        RangeDeletions known = deletions;
        if (known == null) {
            file.load(footer.deletions().offset(), footer.deletions().bytes());
            known = readDeletions(false);
            deletions = known;
        }
        return known;
    }

    private RangeDeletions readDeletions(boolean corrects) {
        return footer.deletions().bytes() == 0
                ? RangeDeletions.NONE
                : RangeDeletions.of(DeletionsSection.read(bytes(), footer, name(), corrects));
    }

    /** Reads the range deletions again, correcting a flipped bit. Returns null if they are lost. */
    @Nullable RangeDeletions correctedDeletions() {
        try {
            return readDeletions(true);
        } catch (LogKVException.Corruption ignored) {
            return deletions;
        }
    }

    /**
     * Returns a cursor over the operations in a key range.
     *
     * @param from the lower bound, inclusive, or null for none
     * @param to the upper bound, exclusive, or null for none
     */
    public TableCursor cursor(@Nullable BucketKey from, @Nullable BucketKey to, boolean reversed) {
        // A bound that all keys meet needs no search.
        BucketKey lower = from == null || from.compareTo(properties().first()) <= 0 ? null : from;
        BucketKey upper = to == null || to.compareTo(properties().last()) > 0 ? null : to;
        return new TableCursor(reader(), lower, upper, reversed, null);
    }

    /** Returns a cursor with {@link Access#BULK} from a key, or from the start, to the end. */
    public TableCursor cursorForCompaction(@Nullable BucketKey from) {
        loader.beginBulk();
        return new TableCursor(reader(), from, null, false, _ -> true);
    }

    /** Estimates the number of operations in a key range, by counting pieces. */
    public double estimateCount(BucketKey from, BucketKey to) {
        if (from.compareTo(properties().last()) > 0 || to.compareTo(properties().first()) <= 0) {
            return 0;
        }
        PieceReader index = reader();
        // The first separator may be lower than the first key.
        int before = from.compareTo(properties().first()) <= 0 ? 0 : index.countBefore(from);
        int pieces = Math.max(0, index.countBefore(to) - before);
        return (double) properties().entries() * pieces / Math.max(1, index.pieces());
    }

    /** Returns up to {@code count} evenly spaced keys, starting at the beginning of the table. */
    public Stream<BucketKey> places(int count) {
        PieceReader index = reader();
        int taken = Math.min(count, index.pieces());
        return LongStream.range(0, taken)
                .mapToObj(i -> index.separator((int) (index.pieces() * i / taken)));
    }

    /** Runs a {@link TableInspection}, and throws the first corruption that it finds. */
    public void verify() {
        Consumer<Loss> fail =
                loss -> {
                    throw corruption(loss.offset(), loss.problem());
                };
        var _ = new TableInspection(this, null, _ -> {}, fail).run(_ -> {});
    }

    /** Verifies only the checksums of the entire file, which is much faster. */
    public void checkSums() {
        new TableSums(this).check();
    }

    /** Returns an incremental checksum verifier of the file, for the background scrub. */
    public FileSweep sweep() {
        return new TableSums(this);
    }

    /** Verifies the locator, and returns the number of its slots that are in use. */
    long usedSlots() {
        return LongStream.range(0, footer.locatorLines()).map(locator()::usedSlots).sum();
    }

    LogKVException.Corruption corruption(long offset, String problem) {
        return new LogKVException.Corruption(name(), offset, problem);
    }

    /** Returns the key range that the entries and range deletions may cover. */
    public KeySpan span() {
        return span(properties().first(), properties().last(), () -> Long.MAX_VALUE);
    }

    /** Returns the key range of the piece that a cursor is in, or has failed to enter. */
    public KeySpan spanAt(TableCursor cursor) {
        return span(cursor.reader, cursor.piece, cursor.piece);
    }

    /** Returns the key range of consecutive pieces. */
    KeySpan span(PieceReader reader, int first, int last) {
        return span(
                BucketKey.later(reader.separator(first), properties().first()),
                reader.lastPlace(last, properties().last()),
                () -> last + 1 < reader.pieces() ? reader.place(last + 1, 0) : Long.MAX_VALUE);
    }

    /** Returns a range without its upper bound if the locator has that at no place before one. */
    private KeySpan span(BucketKey from, BucketKey to, LongSupplier placesEnd) {
        try {
            // The first match suffices, because further matches never have lower places.
            long place = locator().probe(KeyHash.of(hashSeed(), to.bucket(), to.key()), 0);
            boolean hasBound = place != Locator.NOWHERE && place < placesEnd.getAsLong();
            return hasBound ? KeySpan.closed(from, to) : new KeySpan(from, to);
        } catch (LogKVException.Corruption ignored) {
            return KeySpan.closed(from, to);
        }
    }

    /**
     * Makes readers of a corrupt table bypass the lost parts.
     *
     * @param index replaces the stored index, unless it is null
     * @param rangeDeletions the intact or corrected range deletions; null if they are lost
     */
    void readWith(@Nullable RebuiltIndex index, @Nullable RangeDeletions rangeDeletions) {
        rebuilt = index;
        deletions = rangeDeletions;
        lookup.isKnownCorrupt = true;
    }

    /** Returns the mapping of the entire file. */
    public MemorySegment bytes() {
        return file.mapping();
    }

    /** Releases the file's descriptors and memory. The mapping lasts as long as its arena. */
    public void close() {
        file.close();
    }

    TableFooter footer() {
        return footer;
    }

    TableBody body() {
        return body;
    }

    /** Returns a reader of the pieces, for one thread. */
    PieceReader reader() {
        RebuiltIndex replacement = rebuilt;
        return replacement != null ? replacement : body.reader();
    }
}
