package dev.logkv.engine.store.background;

import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.Quota;
import dev.logkv.engine.base.fs.QuotaDirectory;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentSizes;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.write.SegmentSupply;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.engine.tree.compaction.TreeTools;
import dev.logkv.engine.tree.compaction.policy.HiddenTables;
import dev.logkv.engine.tree.compaction.policy.Pressure;
import dev.logkv.engine.tree.compaction.policy.StepSpace;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Divides the disk space between the log, flushes and compactions. It determines the size of the
 * next log segment, the size of tables, and how much space writers must leave free so that flushes
 * and compactions can always run and reclaim space. All of these derive from the current free space
 * and the store's size. Thread-safe; methods that delete files are for engine threads only.
 */
public final class DiskBudget implements SegmentSupply.Space {

    /**
     * Space reserved for deletions after all other writes are refused, in segments of the minimum
     * size.
     */
    private static final int DELETIONS = 4;

    /**
     * New segments grow at a faster rate while the store is at least this many times the size of
     * the previous segment.
     */
    private static final int LARGE_STORE_SEGMENTS = 4;

    /**
     * Caps the space reserved for relocating a segment's live values at 1/8 of the disk quota.
     * Otherwise the segment of one huge batch could reserve most of the quota.
     */
    private static final int RELOCATION_PART = 8;

    /** The sizes that derive from a version, cached because computing them visits every table. */
    private record Sizes(
            Version version,
            long tableBytes,
            long valueBytes,
            long editBytes,
            long rollBytes,
            long relocationBytes) {}

    /**
     * The space that is reserved for compactions, cached with the version and tree shape that it
     * was computed for.
     */
    private record Reserve(Version version, TreeShape shape, long bytes) {}

    private final Directory directory;
    private final Options options;
    private final TableSet tables;
    private final ReadState state;
    private final TreeTools tools;
    private final FinishedSegments finished;
    private volatile @Nullable Sizes sizes;
    private volatile @Nullable Reserve reserve;

    /**
     * The space needed to relocate the live values of a segment that was written before the quota
     * applied. It is exempt from the {@link #RELOCATION_PART} cap.
     */
    private volatile long inheritedRelocationBytes;

    /**
     * @param tools the tools with their configured sizes, before they are fitted to the disk
     * @param finished the flushed log segments, which are deleted when space is low
     */
    public DiskBudget(
            Directory directory,
            Options options,
            TableSet tables,
            ReadState state,
            TreeTools tools,
            FinishedSegments finished) {
        this.directory = directory;
        this.options = options;
        this.tables = tables;
        this.state = state;
        this.tools = tools;
        this.finished = finished;
    }

    /** Returns the tools with table settings that fit the current disk space and memory. */
    public TreeTools tools() throws IOException {
        TreeTools fitting = tools.within(bytes());
        return tables.isMemoryScarce() ? fitting.forColdTables() : fitting;
    }

    /** Returns the disk budget: the store's size plus the free disk space. */
    private long bytes() throws IOException {
        long own = storeBytes();
        long free = directory.freeBytes();
        long limit = options.diskBytesMax() == 0 ? Long.MAX_VALUE : options.diskBytesMax();
        return free > limit - own ? limit : free + own;
    }

    /** Returns the size of the store's tables and segments. */
    long storeBytes() {
        Sizes current = sizes();
        long own = current.tableBytes() + current.valueBytes() + finished.heldBytes();
        for (Segment segment : state.view().segments()) {
            own += segment.capacity();
        }
        return own;
    }

    /** Returns the size of the store's tables. */
    long tableBytes() {
        return sizes().tableBytes();
    }

    @SuppressWarnings("ReferenceEquality") // comparing the contents would cost what the cache saves
    private Sizes sizes() {
        Version version = tables.version();
        Sizes cached = sizes;
        if (cached == null || cached.version() != version) {
            cached =
                    new Sizes(
                            version,
                            tableBytesOf(version),
                            valueBytesOf(version),
                            tables.editBytesMax(),
                            tables.rollBytes(),
                            StepSpace.ofAnyRelocation(version));
            sizes = cached;
        }
        return cached;
    }

    static long tableBytesOf(Version version) {
        return version.runs().stream()
                .flatMap(run -> run.tables().stream())
                .mapToLong(table -> table.properties().fileBytes())
                .sum();
    }

    static long valueBytesOf(Version version) {
        return version.segments().stream().mapToLong(SegmentMeta::fileBytes).sum();
    }

    @SuppressWarnings("ReferenceEquality") // as in sizes()
    private long reservedForCompactions() throws IOException {
        Version version = tables.version();
        TreeShape shape = tools().shape();
        Reserve cached = reserve;
        if (cached == null || cached.version() != version || !cached.shape().equals(shape)) {
            cached = new Reserve(version, shape, new StepSpace(shape).reserved(version));
            reserve = cached;
        }
        return cached.bytes();
    }

    /**
     * Returns how many more bytes writers can append, or {@link Long#MAX_VALUE} if the disk has no
     * size. A negative result is the shortfall. One segment is subtracted, because space is
     * allocated in whole segments. This also keeps the result from turning positive when a small
     * segment is allocated from the reserve for deletions, which happens only if a full-size
     * segment does not fit.
     *
     * @param unusedBytes the space that is already allocated to the log and not yet written
     */
    long balance(long unusedBytes) throws IOException {
        if (directory.deviceBytes() == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        long segment = longestSegmentBytes();
        // Call this before freeBytes(), because it may end the quota's temporary overdraft.
        long left = leftByWriters(segment);
        return directory.freeBytes() - left - segment + unusedBytes + finished.heldBytes();
    }

    /** Returns the length that segments reach under sustained writes. */
    long longestSegmentBytes() throws IOException {
        return sealedSegmentBytes(options.segmentBytes());
    }

    @Override
    public long fullSegmentBytes(long previousBytes) throws IOException {
        // Segment sizes ramp up from the short segment that a close leaves. In a large store,
        // double the basis so that they ramp up faster.
        long basis =
                storeBytes() / LARGE_STORE_SEGMENTS >= previousBytes
                        ? 2 * previousBytes
                        : previousBytes;
        return SegmentSizes.after(basis, options.segmentBytes(), bytes());
    }

    @Override
    public long sealedSegmentBytes(long previousBytes) throws IOException {
        return SegmentSizes.fitting(previousBytes, options.segmentBytes(), bytes());
    }

    @Override
    public long segmentBytesAt(long bytesPerSecond) {
        return SegmentSizes.forRate(bytesPerSecond, storeBytes());
    }

    @Override
    public long leastSegmentBytes() {
        return SegmentSizes.least(options.segmentBytes());
    }

    @Override
    public long leftByWriters(long capacity) throws IOException {
        return reservedByQuota()
                + Math.max(
                        options.freeSpaceFloor(directory.deviceBytes()),
                        leftByDeletions(capacity) + DELETIONS * leastSegmentBytes());
    }

    /**
     * Returns the extra space that writers must leave free under a {@link Quota}, or 0 without one.
     * A store with a quota is usually nearly full, so it reserves space to relocate the live values
     * of any value segment. The result also includes any space that the quota lends beyond its
     * limit, which is not for new data. This method ends that loan once the store can delete and
     * compact without it.
     */
    private long reservedByQuota() throws IOException {
        if (!(directory instanceof QuotaDirectory(var ignored, Quota quota))) {
            return 0;
        }
        long relocation = sizes().relocationBytes();
        if (quota.lends()) {
            inheritedRelocationBytes = relocation;
            long segment = longestSegmentBytes();
            quota.endLoanIfFree(leftByDeletions(segment) + segment + relocation);
        }
        long borrowed = quota.lends() ? directory.freeBytes() - quota.ownFreeBytes() : 0;
        long relocationMax =
                Math.max(inheritedRelocationBytes, options.diskBytesMax() / RELOCATION_PART);
        return Math.max(0, borrowed) + Math.min(relocation, relocationMax);
    }

    /**
     * {@inheritDoc} The free-space floor does not apply, because a deletion reclaims more than it
     * takes. The manifest's usual room for edits is included, so that the version can still grow
     * while accepted writes are flushed and compacted.
     */
    @Override
    public long leftByDeletions(long capacity) throws IOException {
        Sizes current = sizes();
        return leftByRangeDeletions(capacity)
                + reservedForCompactions()
                + current.rollBytes()
                - current.editBytes();
    }

    /**
     * {@inheritDoc} This is only the space for a flush. After it, {@link HiddenTables} are dropped,
     * which frees space for compactions.
     */
    @Override
    public long leftByRangeDeletions(long capacity) {
        long longest = capacity;
        for (Segment segment : state.view().segments()) {
            longest = Math.max(longest, segment.capacity());
        }
        return flushBytes(longest);
    }

    /**
     * Returns whether there is space to flush a segment, after deleting flushed log segments if
     * necessary.
     */
    boolean hasSpaceToFlush(Segment segment) throws IOException {
        long needed = tableBytesOf(segment.usedBytes()) + tables.editBytes();
        finished.makeRoom(needed);
        return directory.freeBytes() >= needed;
    }

    /**
     * Returns whether a short segment can be created and the whole log flushed, without using a
     * reserve or deleting segments that are retained for change feeds or backups.
     */
    boolean hasSpaceToShrink() throws IOException {
        long flushes = 0;
        for (Segment segment : state.view().segments()) {
            flushes += flushBytes(segment.usedBytes());
        }
        long needed = Math.max(leftByWriters(SegmentSizes.FIRST_BYTES), flushes);
        return directory.freeBytes() - SegmentSizes.FIRST_BYTES >= needed;
    }

    private long flushBytes(long usedBytes) {
        return tableBytesOf(usedBytes) + editBytes();
    }

    private static long tableBytesOf(long logBytes) {
        return logBytes + logBytes / 4;
    }

    /**
     * Returns the space that compactions leave free, so that a new manifest file can be written.
     */
    long editBytes() {
        return sizes().editBytes();
    }

    /**
     * Frees space for writers as far as that is possible without a compaction.
     *
     * @return whether writers have enough space; if not, writes will be refused soon unless
     *     compactions reclaim some
     */
    boolean makeRoom() throws IOException {
        long segment = state.view().segments()[0].capacity();
        long enough = leftByWriters(segment) + Pressure.PATIENCE_SEGMENTS * segment;
        finished.makeRoom(enough);
        return directory.freeBytes() >= enough;
    }
}
