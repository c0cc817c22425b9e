package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the intact blocks of a possibly corrupt table, for repair. Opening it reads every
 * block once and reports what is lost. The entries that it returns have been verified against their
 * checksums, unless {@link #hasStoredChecksums} is false.
 *
 * <p>{@link SalvagedIndex} locates the blocks. The locator is not needed, and either the header or
 * the footer suffices. Engine threads only; not thread-safe.
 */
public final class TableSalvage implements EntryCursor {

    private final MemorySegment bytes;
    private final String name;
    private final TableFooter footer;
    private final @Nullable BucketKey from;
    private final Consumer<Loss> losses;
    private final BlockIndex index;
    private final boolean indexIsIntact;
    private final boolean vouchedFor;
    private final TableContents contents;
    private final BlockCursor entries;
    private final BitSet whole = new BitSet();
    private final List<RangeDeletion> deletions;

    /** The current block, valid while {@link #entered} is true. */
    private int block = -1;

    private boolean entered;

    /** The last key of the intact blocks examined so far. */
    private @Nullable BucketKey last;

    private long lastSequence;

    /**
     * The highest sequence number in the footer or in any entry examined. The footer alone is not
     * enough, because it may have been reconstructed.
     */
    private long sequenceMax;

    private long logSegmentMax;

    private TableSalvage(
            MemorySegment bytes,
            String name,
            long number,
            SalvagedIndex found,
            @Nullable BucketKey from,
            Consumer<Loss> losses) {
        this.name = name;
        this.bytes = bytes;
        this.footer = found.footer();
        this.from = from;
        this.losses = losses;
        this.index = found.blocks();
        this.indexIsIntact = found.isWhole();
        this.vouchedFor = found.hasStoredChecksums();
        this.sequenceMax = footer.properties().sequenceMax();
        this.logSegmentMax =
                footer.properties().references().stream()
                        .mapToLong(ValueReference::segment)
                        .filter(SegmentId::isOfLog)
                        .max()
                        .orElse(0);
        BlockCompressor compressor = Compressors.forReading(footer.compression(), name);
        this.contents =
                new TableContents(
                        new CachedFile(null, name, bytes),
                        number,
                        footer,
                        index,
                        compressor,
                        false);
        this.entries = new BlockCursor();
        this.deletions = wholeDeletions();
        if (indexIsIntact) {
            TableSums.checkDictionaries(
                    bytes, footer, index, name, problem -> losses.accept(harmless(problem)));
        }
        for (int i = 0; i < index.blocks(); i++) {
            examine(i);
        }
    }

    /**
     * Opens a table and examines all of it.
     *
     * @param known the table's properties from the manifest, or null
     * @param from the key at which the table's live part starts, or null if all of it is live
     * @param arena a shared arena that owns the mapping, even if this method fails
     * @param losses receives what is lost
     * @return null if no part of the table is readable
     * @throws LogKVException.UnsupportedFormat if a newer release wrote it
     */
    public static @Nullable TableSalvage open(
            Directory directory,
            long number,
            UUID storeId,
            @Nullable TableProperties known,
            @Nullable BucketKey from,
            Arena arena,
            Consumer<Loss> losses) {
        String name = TableFiles.name(number);
        try (StoreFile file = directory.open(name)) {
            MemorySegment bytes = file.map(file.size(), false, arena);
            boolean isHeaderIntact = checkHeader(bytes, name, number, storeId, losses);
            SalvagedIndex index =
                    SalvagedIndex.of(bytes, name, storeId, number, known, isHeaderIntact, losses);
            return new TableSalvage(bytes, name, number, index, from, losses);
        } catch (LogKVException.Corruption problem) {
            losses.accept(all(name, problem.offset(), problem.problem(), known));
        } catch (IOException | InternalError e) {
            losses.accept(all(name, 0, "it cannot be read: " + e.getMessage(), known));
        }
        return null;
    }

    /**
     * Returns the loss of an entire table, with its size and key range if the manifest has them.
     */
    public static Loss all(
            String name, long offset, String problem, @Nullable TableProperties known) {
        return known == null
                ? Loss.anywhere(name, offset, problem, Loss.UNKNOWN)
                : new Loss(
                        name,
                        offset,
                        problem,
                        known.entries() + known.rangeDeletions(),
                        known.first(),
                        known.last());
    }

    /** Returns the report of corruption that by itself loses no operation. */
    static Loss harmless(LogKVException.Corruption problem) {
        return Loss.anywhere(problem.file(), problem.offset(), problem.problem(), 0);
    }

    /** Returns whether the file starts with the header of this table, and reports a loss if not. */
    private static boolean checkHeader(
            MemorySegment bytes, String name, long number, UUID storeId, Consumer<Loss> losses) {
        try {
            UUID found = TableHeader.check(bytes, name, number);
            if (found.equals(storeId)) {
                return true;
            }
            losses.accept(Loss.anywhere(name, 0, "its header belongs to store " + found, 0));
        } catch (LogKVException.Corruption problem) {
            losses.accept(harmless(problem));
        }
        return false;
    }

    private List<RangeDeletion> wholeDeletions() {
        TableProperties properties = footer.properties();
        try {
            return DeletionsSection.read(bytes, footer, name);
        } catch (LogKVException.Corruption problem) {
            losses.accept(
                    new Loss(
                            name,
                            problem.offset(),
                            problem.problem() + "; the keys that they deleted may reappear",
                            properties.rangeDeletions(),
                            properties.first(),
                            properties.last()));
            return List.of();
        }
    }

    /** Returns the range deletions, clipped to the table's live part. */
    public List<RangeDeletion> rangeDeletions() {
        return from == null
                ? deletions
                : deletions.stream()
                        .filter(deletion -> deletion.to().compareTo(from) > 0)
                        .map(deletion ->
                                deletion.from().compareTo(from) >= 0
                                        ? deletion
                                        : new RangeDeletion(
                                                from, deletion.to(), deletion.sequence()))
                        .toList();
    }

    /**
     * Returns whether the blocks' stored checksums were available. If not, only the lengths and
     * order of the entries were checked, and keys and values may be corrupt.
     */
    public boolean hasStoredChecksums() {
        return vouchedFor;
    }

    /** Returns the highest sequence number that the table may contain. */
    public long sequenceMax() {
        return sequenceMax;
    }

    /**
     * Returns the highest number of a log segment that the table points to, or 0 if there is none.
     */
    public long logSegmentMax() {
        return logSegmentMax;
    }

    /** Returns what the table with this number records about its compression. */
    public StoredCompression.Found compression(long number) {
        return new StoredCompression.Found(number, footer.version(), footer.compression());
    }

    /** Returns the length of the file, in bytes. */
    public long fileBytes() {
        return bytes.byteSize();
    }

    /** Checks whether a block is intact, and reports the loss if not. */
    private void examine(int number) {
        BucketKey after = separatorAfter(number);
        if (from != null && indexIsIntact && after.compareTo(from) < 0) {
            // The entire block precedes the table's live part.
            return;
        }
        try {
            if (!index.isPlausible(number, footer.locatorOffset())) {
                throw new LogKVException.Corruption(
                        name,
                        footer.indexOffset(),
                        "the index has an invalid entry for block " + number);
            }
            check(number);
            whole.set(number);
        } catch (LogKVException.Corruption problem) {
            lost(number, after, problem.offset(), problem.problem());
        } catch (InternalError e) {
            lost(number, after, index.offset(number), "it cannot be read: " + e.getMessage());
        }
    }

    private void lost(int number, BucketKey after, long offset, String problem) {
        TableProperties properties = footer.properties();
        losses.accept(
                new Loss(
                        name,
                        offset,
                        problem,
                        indexIsIntact ? index.entries(number) : Loss.UNKNOWN,
                        indexIsIntact ? index.separator(number) : properties.first(),
                        after));
    }

    private BucketKey separatorAfter(int number) {
        BucketKey after = footer.properties().last();
        return indexIsIntact ? index.lastPlace(number, after) : after;
    }

    /** Checks the bytes of a block, and the order of its entries. */
    private void check(int number) {
        BlockCursor cursor = new BlockCursor().enter(contents.readWhole(number));
        BucketKey place = last;
        long sequence = lastSequence;
        while (cursor.next()) {
            long next = cursor.sequence();
            Operation operation = cursor.operation();
            int order = place == null ? -1 : place.compareTo(operation);
            if (order > 0 || (order == 0 && next >= sequence)) {
                throw new LogKVException.Corruption(
                        name, index.offset(number), "data block " + number + " is out of order");
            }
            place = order == 0 ? place : BucketKey.of(operation);
            sequence = next;
            see(operation, next);
        }
        last = place;
        lastSequence = sequence;
    }

    private void see(Operation operation, long sequence) {
        sequenceMax = Math.max(sequenceMax, sequence);
        if (operation.isSeparated()) {
            long segment = ValuePointer.segment(operation.bytes(), operation.valueOffset());
            logSegmentMax = Math.max(logSegmentMax, SegmentId.isOfLog(segment) ? segment : 0);
        }
    }

    @Override
    public boolean next() {
        while (!entered || !entries.next()) {
            block = whole.nextSetBit(block + 1);
            if (block < 0) {
                block = index.blocks();
                entered = false;
                return false;
            }
            entries.enter(contents.blocks().read(block));
            if (from != null) {
                entries.startAt(from);
            }
            entered = true;
        }
        return true;
    }

    @Override
    public Operation operation() {
        return entries.operation();
    }

    @Override
    public long sequence() {
        return entries.sequence();
    }
}
