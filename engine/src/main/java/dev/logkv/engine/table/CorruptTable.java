package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.RangeDeletions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The analysis of an open table that does not match its checksums: which key ranges are lost, and
 * which entries are intact. A corrupt locator loses no data, nor does a single flipped bit in the
 * index or the range tombstones. Unlike {@link TableSalvage}, it accepts only data that a checksum
 * confirms. Thread-safe.
 */
public final class CorruptTable {

    private final Table table;
    private final LogKVException.Corruption cause;
    private final SalvagedIndex index;
    private final TableContents contents;
    private final BitSet intact = new BitSet();
    private final List<KeySpan> lost = new ArrayList<>();
    private final RangeDeletions deletions;

    private CorruptTable(Table table, LogKVException.Corruption cause) {
        this.table = table;
        this.cause = cause;
        this.index = SalvagedIndex.of(table.bytes(), table.name(), table.footer(), ignored -> {});
        RangeDeletions read = MappedReads.settled(() -> readDeletions(table)).orElse(null);
        this.deletions = read == null ? RangeDeletions.NONE : read;
        table.readWith(index.isWhole() ? index.blocks() : null, read);
        // Find the intact blocks even if lost range tombstones invalidate the whole table. Entries
        // of the bucket catalog stay valid, because no range tombstone ever covers them.
        this.contents = table.contentsWith(index.blocks());
        findLostBlocks();
        if (read == null) {
            lost.clear();
            lost.add(table.span());
        }
    }

    /**
     * Verifies an entire table, including the parts that were verified earlier. If it is corrupt,
     * its readers use the corrected parts from then on.
     *
     * @return null if the table matches its checksums
     */
    public static @Nullable CorruptTable examine(Table table) {
        try {
            table.checkSumsAgain();
            return null;
        } catch (LogKVException.Corruption cause) {
            return MappedReads.settled(() -> new CorruptTable(table, cause));
        }
    }

    /** Returns the first mismatch that was found. */
    public LogKVException.Corruption cause() {
        return cause;
    }

    /** Returns the key ranges in which operations are lost, starting at a key. */
    public List<KeySpan> lost(BucketKey from) {
        return lost.stream()
                .map(span -> span.clippedTo(from, span.to()))
                .filter(span -> !span.isEmpty())
                .toList();
    }

    /** Returns whether an earlier examination found the same blocks intact. */
    public boolean hasSameLoss(@Nullable CorruptTable earlier) {
        return earlier != null && intact.equals(earlier.intact);
    }

    /** Returns the range tombstones starting at a key; empty if they are lost. */
    public List<RangeDeletion> rangeDeletions(BucketKey from) {
        return deletions.visible(from, table.properties().last(), Long.MAX_VALUE);
    }

    /** Returns a cursor over the intact blocks, starting at a key. It verifies them again. */
    public EntryCursor intactEntries(BucketKey from) {
        BlockCursor entries = new BlockCursor();
        return new EntryCursor() {
            private int block = -1;

            @Override
            public boolean next() {
                while (!entries.next()) {
                    int next = intact.nextSetBit(block + 1);
                    if (next < 0) {
                        return false;
                    }
                    block = next;
                    entries.enter(contents.readWhole(block));
                    entries.startAt(from);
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
        };
    }

    private void findLostBlocks() {
        BlockCursor entries = new BlockCursor();
        int blocks = index.blocks().blocks();
        for (int block = 0; block < blocks; block++) {
            intact.set(block, isIntact(entries, block));
        }
        for (int first = intact.nextClearBit(0); first < blocks; ) {
            int next = intact.nextSetBit(first);
            int end = next < 0 ? blocks : next;
            lost.add(
                    index.isWhole()
                            ? TableSpans.ofBlocks(table, index.blocks(), first, end - 1)
                            : spanBetween(entries, first - 1, next));
            first = intact.nextClearBit(end);
        }
    }

    private boolean isIntact(BlockCursor entries, int block) {
        if (!index.blocks().isPlausible(block, table.footer().locatorOffset())) {
            return false;
        }
        try {
            entries.enter(contents.readWhole(block));
            return true;
        } catch (LogKVException.Corruption ignored) {
            return false;
        }
    }

    /**
     * Returns the key range between two intact blocks; -1 stands for the start or end of the table.
     */
    private KeySpan spanBetween(BlockCursor entries, int before, int after) {
        BucketKey first = table.properties().first();
        BucketKey last = table.properties().last();
        if (before >= 0) {
            entries.enter(contents.readWhole(before));
            entries.previous();
            first = BucketKey.of(entries.operation());
        }
        if (after >= 0) {
            entries.enter(contents.readWhole(after));
            entries.next();
            last = BucketKey.of(entries.operation());
        }
        return KeySpan.closed(first, last);
    }

    private static Optional<RangeDeletions> readDeletions(Table table) {
        try {
            return Optional.of(
                    RangeDeletions.of(
                            DeletionsSection.readCorrected(
                                    table.bytes(), table.footer(), table.name())));
        } catch (LogKVException.Corruption ignored) {
            return Optional.ofNullable(table.verifiedDeletions());
        }
    }
}
