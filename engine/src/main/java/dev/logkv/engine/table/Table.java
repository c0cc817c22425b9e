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
    private final CachedFile file;
    private final PieceLoader loader;
    private final TableBody body;
    private final PointLookup lookup;

    /**
     * Whether {@link CorruptTable} has found a mismatch, after which gets may bypass the locator.
     */
    private volatile boolean isKnownCorrupt;

    /** Replaces an index that is corrupt. */
    private volatile @Nullable RebuiltIndex rebuilt;

    /** Read on first use. Racing threads may each read them. */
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
        this.loader = new PieceLoader(file, number, footer, fresh);
        this.body = bodyOf(loader, footer);
        this.lookup = new PointLookup(this, body, loader);
    }

    static TableBody bodyOf(PieceLoader loader, TableFooter footer) {
        return footer.isLegacy() ? new LegacyBody(loader, footer) : new CurrentBody(loader, footer);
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
        return lookup.find(hash, PointLookup.UNPROBED, bucket, key, sequenceMax, view);
    }

    /** Returns the point lookup of this table. */
    public PointLookup lookup() {
        return lookup;
    }

    /** Returns the range deletions. */
    public RangeDeletions rangeDeletions() {
        RangeDeletions known = deletions;
        if (known == null) {
            file.load(footer.deletions().offset(), footer.deletions().bytes());
            known =
                    footer.deletions().bytes() == 0
                            ? RangeDeletions.NONE
                            : RangeDeletions.of(DeletionsSection.read(bytes, footer, name, false));
            deletions = known;
        }
        return known;
    }

    /** Returns the copy of the range deletions that was verified earlier, or null. */
    @Nullable RangeDeletions verifiedDeletions() {
        return deletions;
    }

    /**
     * Returns a cursor over the operations in a key range.
     *
     * @param from the lower bound, inclusive, or null for none
     * @param to the upper bound, exclusive, or null for none
     */
    public TableCursor cursor(@Nullable BucketKey from, @Nullable BucketKey to, boolean reversed) {
        // A bound that all keys meet needs no search.
        return new TableCursor(
                reader(),
                from == null || from.compareTo(properties().first()) <= 0 ? null : from,
                to == null || to.compareTo(properties().last()) > 0 ? null : to,
                reversed,
                false);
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
        loader.beginBulk();
        return new TableCursor(reader(), from, null, false, true);
    }

    /**
     * Estimates the number of operations in a key range. The resolution is one piece, typically
     * dozens of operations.
     */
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
        int pieces = index.pieces();
        return IntStream.range(0, Math.min(count, pieces))
                .mapToObj(
                        i -> index.separator((int) ((long) pieces * i / Math.min(count, pieces))));
    }

    /**
     * Reads the entire file and verifies every byte, the order of the entries, and that the locator
     * points to them. Takes as long as reading the file, and needs memory for only one piece.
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
        return span(properties().first(), properties().last(), Long.MAX_VALUE);
    }

    /**
     * Returns the key range of the piece that a cursor of this table is in, or has failed to enter.
     */
    public KeySpan spanAt(TableCursor cursor) {
        return span(cursor.reader(), cursor.piece(), cursor.piece());
    }

    /** Returns the key range of consecutive pieces. */
    KeySpan span(PieceReader reader, int first, int last) {
        BucketKey from = BucketKey.later(reader.separator(first), properties().first());
        BucketKey to = reader.lastPlace(last, properties().last());
        try {
            return span(
                    from,
                    to,
                    last + 1 < reader.pieces() ? reader.place(last + 1, 0) : Long.MAX_VALUE);
        } catch (LogKVException.Corruption ignored) {
            return KeySpan.closed(from, to);
        }
    }

    /**
     * Returns a key range that includes its upper bound, unless the locator has it at no place
     * before one.
     */
    private KeySpan span(BucketKey from, BucketKey to, long placesEnd) {
        try {
            // The first match suffices, because further matches never have lower places.
            long place = lookup.firstPlace(KeyHash.of(hashSeed(), to.bucket(), to.key()));
            return place != Locator.NOWHERE && place < placesEnd
                    ? KeySpan.closed(from, to)
                    : new KeySpan(from, to);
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
        isKnownCorrupt = true;
    }

    boolean isKnownCorrupt() {
        return isKnownCorrupt;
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

    TableBody body() {
        return body;
    }

    /** Returns a reader of the pieces, for one thread. */
    PieceReader reader() {
        RebuiltIndex replacement = rebuilt;
        return replacement != null ? replacement : body.reader();
    }
}
