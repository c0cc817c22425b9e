package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.LogKVException;
import dev.logkv.engine.codec.KeyHash;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.KeySpan;
import dev.logkv.engine.entry.Loss;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.RangeDeletions;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.Residency;
import dev.logkv.engine.fs.StoreFile;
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
 * A table that is open for reading. Its file is mapped, and each part is verified when it is first
 * used. Safe for any number of threads.
 *
 * <p>A table lives as long as the arena that owns its mapping. Access after that throws {@link
 * IllegalStateException}.
 *
 * <p>Every read may find damage and then throws {@link LogKVException.Corruption}. It never returns
 * a wrong value, and never "absent" for a key that is there. If the device cannot read a page, the
 * access throws {@link InternalError}, as with every mapping.
 */
public final class Table {

    /** What {@link #find} returns if there is no entry that the reader may see. */
    public static final long ABSENT = -1;

    /** What {@link #guess} returns if one line does not tell. */
    public static final long UNKNOWN = -2;

    /** Enough for the footer and the bounds, unless their keys are unusually long. */
    private static final int END_BYTES = 4 << 10;

    private final MemorySegment bytes;
    private final long number;
    private final String name;
    private final UUID storeId;
    private final TableFooter footer;
    private final boolean hasRangeDeletions;
    private final @Nullable BlockCompressor compressor;
    private final @Nullable Residency residency;
    private volatile boolean fresh;

    // Made when first used. A race makes them twice, which does no harm.
    private volatile @Nullable TableContents contents;
    private volatile @Nullable RangeDeletions deletions;

    private Table(
            MemorySegment bytes,
            String name,
            long number,
            @Nullable UUID storeId,
            @Nullable Residency residency,
            boolean fresh) {
        this.bytes = bytes;
        this.residency = residency;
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
        this.bytes = other.bytes;
        this.residency = other.residency;
        this.number = other.number;
        this.name = other.name;
        this.footer = other.footer;
        this.storeId = other.storeId;
        this.hasRangeDeletions = other.hasRangeDeletions;
        this.compressor = other.compressor;
    }

    /**
     * Opens a table. Reads only its header, footer and bounds. The file is closed again; the
     * mapping stays. Engine threads only.
     *
     * @param storeId the store that the table must belong to, or null for any
     * @param arena shared; owns the mapping, even if this fails
     * @param residency tells whether memory is scarce, or null if it never is
     * @throws LogKVException.Corruption if header or footer are damaged, or of another table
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
     * Opens a table that this process has just written and synced. Its pages are still in memory,
     * so its parts count as verified as long as all tables fit into memory, and a merge finds them
     * there. That saves a quarter of the time of the merge that reads the table next. The next open
     * of the store verifies it as usual.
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
     * Reads the two ends of a file into memory, and nothing else. A page fault in the mapping would
     * read up to megabytes around them, for each table of a store that is opened.
     */
    private static void readEnds(StoreFile file) throws IOException {
        MemorySegment page = MemorySegment.ofArray(new byte[END_BYTES]);
        file.read(0, page.asSlice(0, TableHeader.BYTES));
        file.read(Math.max(0, file.size() - END_BYTES), page);
    }

    /** Opens a table whose file is mapped, whatever the file is called. */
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

    /** Returns whether {@link #rangeDeletions} has any: most tables have none. */
    public boolean hasRangeDeletions() {
        return hasRangeDeletions;
    }

    public TableProperties properties() {
        return footer.properties();
    }

    /**
     * Returns the seed of {@link dev.logkv.engine.codec.KeyHash} for the hashes that {@link #find}
     * takes.
     */
    public long hashSeed() {
        return footer.hashSeed();
    }

    /**
     * Finds the newest operation on a key that a reader may see. Ignores range deletions. Allocates
     * nothing, unless the block is compressed or memory is scarce.
     *
     * @param hash of the bucket and the key
     * @param sequenceMax the newest sequence number that the reader may see
     * @return a place for {@link #read} and {@link #sequenceAt}, or {@link #ABSENT}
     */
    public long find(long hash, int bucket, byte[] key, long sequenceMax) {
        return contents().find(hash, bucket, key, sequenceMax);
    }

    /**
     * Does the same as {@link #find}, for the oldest table that a reader asks.
     *
     * <p>If a key is absent, the locator saves the read of a block. If the key is present and
     * memory is scarce, the locator costs one more read from the device: the locators of the oldest
     * tables are the largest, and their pages are evicted before they are needed again. The fences
     * of the index are much smaller and stay in memory. So while most of the last keys were
     * present, and the fences tell which block a key is in, this reads only that block.
     */
    public long findLast(long hash, int bucket, byte[] key, long sequenceMax) {
        return contents().findLast(hash, bucket, key, sequenceMax);
    }

    /**
     * Returns where in {@link #bytes} the search for a key begins to read, or {@link #ABSENT} if it
     * has to do more than that first. Reads nothing there.
     */
    public long locatorAt(long hash) {
        return contents().locatorAt(hash);
    }

    /**
     * Returns the place of an entry that is probably on a key, {@link #ABSENT} if there is none for
     * certain, or {@link #UNKNOWN}. Reads only a line of the locator.
     */
    public long guess(long hash) {
        return contents().guess(hash);
    }

    /** Returns where in {@link #bytes} a place is, or a negative number if it is not there. */
    public long offsetOf(long place) {
        return contents().offsetOf(place);
    }

    /**
     * Returns what {@link #find} does if a place was guessed right; else {@link #ABSENT}, or a
     * newer version was found there than the reader may see.
     */
    public long findAt(long guess, int bucket, byte[] key, long sequenceMax) {
        return contents().findAt(guess, bucket, key, sequenceMax);
    }

    /** Moves a view to the operation at a place, and returns the view. */
    public Operation read(long place, Operation view) {
        return contents().read(place, view);
    }

    /** Returns the sequence number of the operation at a place. */
    public long sequenceAt(long place) {
        return contents().sequenceAt(place);
    }

    /** Returns the range deletions. */
    public RangeDeletions rangeDeletions() {
        RangeDeletions known = deletions;
        if (known == null) {
            load(footer.deletionsOffset(), footer.deletionsBytes());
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
     * Returns a cursor over the operations between two places.
     *
     * @param from the first place, inclusive, or null for the beginning
     * @param to the last place, exclusive, or null for the end
     */
    public TableCursor cursor(@Nullable BucketKey from, @Nullable BucketKey to, boolean reversed) {
        return new TableCursor(contents(), from, to, reversed, null);
    }

    /**
     * Returns a cursor over all operations from a place on, for a merge: what it reads is loaded
     * before, whether memory is scarce or not. Others may have taken it, and a merge that waits for
     * the device in a page fault keeps every thread waiting that the garbage collector stops.
     *
     * @param from the first place, inclusive, or null for the beginning
     */
    public TableCursor cursorForMerge(@Nullable BucketKey from) {
        TableContents read = contents();
        return new TableCursor(read, from, null, false, read.beginMerge());
    }

    /** Returns about how many operations lie between two places; a block has dozens. */
    public double estimateCount(BucketKey from, BucketKey to) {
        if (from.compareTo(properties().last()) > 0) {
            return 0;
        }
        BlockIndex index = contents().index();
        int blocks = Math.max(0, index.blocksBefore(to) - index.blocksBefore(from));
        return (double) properties().entries() * blocks / Math.max(1, index.blocks());
    }

    /** Returns some places that divide the operations evenly, from the first one on. */
    public Stream<BucketKey> places(int count) {
        BlockIndex index = contents().index();
        int blocks = index.blocks();
        return IntStream.range(0, Math.min(count, blocks))
                .mapToObj(
                        i -> index.separator((int) ((long) blocks * i / Math.min(count, blocks))));
    }

    /**
     * Reads the whole file and checks every byte, the order of the entries, and that the locator
     * leads to them. Takes as long as reading the file, and needs memory for one block only.
     *
     * @throws LogKVException.Corruption if anything is not as a writer leaves it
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
     * Reads the whole file and compares it with its checksums. Takes a small part of the time of
     * {@link #verify}, which looks at each entry, too.
     *
     * @throws LogKVException.Corruption if anything has changed since the table was written
     */
    public void checkSums() {
        MappedReads.settled(
                () -> {
                    TableSums.check(this);
                    return this;
                });
    }

    /** Does the same, also for the parts that were verified before. */
    public void checkSumsAgain() {
        new Table(this).checkSums();
    }

    /**
     * How many entries could be read.
     *
     * @param before those before the place where the table is cut
     * @param after those from that place on
     */
    public record Entries(long before, long after) {}

    /**
     * Checks the same as {@link #verify}, but goes on after damage.
     *
     * @param place where the table is cut, or null
     * @param separated takes the operations from that place on whose values are outside the table
     * @param problems takes each damaged part once, with what cannot be read because of it
     * @param progress is told how many bytes of the file were read
     */
    public Entries inspect(
            @Nullable BucketKey place,
            Consumer<? super Operation> separated,
            Consumer<Loss> problems,
            LongConsumer progress) {
        return new TableInspection(this, place, separated, problems).run(progress);
    }

    /** Returns the keys that the entries and range deletions may be on. */
    public KeySpan span() {
        return span(properties().first(), properties().last(), Integer.MAX_VALUE);
    }

    /** Returns the keys that the entries of consecutive blocks may be on, corrupt or not. */
    KeySpan spanOfBlocks(BlockIndex index, int first, int last) {
        BucketKey from = BucketKey.later(index.separator(first), properties().first());
        return span(from, index.lastPlace(last, properties().last()), last);
    }

    /** Includes the upper bound unless the locator shows that no block up to the last has it. */
    private KeySpan span(BucketKey from, BucketKey to, int lastBlock) {
        try {
            long hash = KeyHash.of(hashSeed(), to.bucket(), to.key());
            long place = find(hash, to.bucket(), to.key(), Long.MAX_VALUE);
            return place == ABSENT || LocatorLayout.block(place) > lastBlock
                    ? new KeySpan(from, to)
                    : KeySpan.closed(from, to);
        } catch (LogKVException.Corruption _) {
            return KeySpan.closed(from, to);
        }
    }

    /** Returns the keys of the block that a cursor of this table is in, or has failed to enter. */
    public KeySpan spanAt(TableCursor cursor) {
        return spanOfBlocks(cursor.index(), cursor.block(), cursor.block());
    }

    /**
     * Makes readers of a corrupt table verify every block again, and read around what is lost.
     *
     * @param index intact or corrected; null if it is lost
     * @param rangeDeletions intact or corrected; null if they are lost
     */
    void readWith(@Nullable BlockIndex index, @Nullable RangeDeletions rangeDeletions) {
        fresh = false;
        contents = index == null ? null : contentsWith(index).bypassingLocator();
        deletions = rangeDeletions;
    }

    /** Returns unverified contents that use another index than the stored one. */
    TableContents contentsWith(BlockIndex index) {
        return new TableContents(bytes, footer, index, name, compressor, residency, false);
    }

    /** Returns the whole file, which is mapped. */
    public MemorySegment bytes() {
        return bytes;
    }

    /** Loads a section into memory before its first use. */
    private void load(long offset, long count) {
        if (residency != null && count > 0) {
            residency.load(name, bytes, offset, count);
        }
    }

    TableFooter footer() {
        return footer;
    }

    TableContents contents() {
        TableContents known = contents;
        if (known == null) {
            load(footer.indexOffset(), footer.indexBytes());
            known =
                    MappedReads.settled(
                            () ->
                                    new TableContents(
                                            bytes, footer, name, compressor, residency, fresh));
            contents = known;
        }
        return known;
    }
}
