package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.ValuePointer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The full verification of a table. In addition to the checksums, it checks the invariants that
 * reads rely on:
 *
 * <ul>
 *   <li>Blocks, dictionaries and padding fill the data section.
 *   <li>Entries are complete and in order, and each separator is between its blocks' keys.
 *   <li>The locator points to the newest version of each key, and to nothing else.
 *   <li>The stored properties match the entries.
 * </ul>
 */
final class TableInspection {

    private final Table table;
    private final TableFooter footer;
    private final @Nullable BucketKey cutFrom;
    private final Consumer<? super Operation> separated;
    private final Consumer<Loss> problems;

    private final PropertiesTally tally = new PropertiesTally();

    /** The table's first key; {@link #last} is the key of the previous entry. */
    private @Nullable BucketKey first;

    private @Nullable BucketKey last;
    private long lastSequence;
    private long keys;
    private long entriesBefore;
    private long entriesAfter;

    /** Whether all pages of the locator match their checksums. */
    private boolean locatorIsIntact = true;

    private boolean isWhole = true;

    /**
     * @param cutFrom the key at which the table's live part starts, or null if all of it is live
     * @param separated receives the operations at or after that key whose values are in the value
     *     log
     * @param problems receives each problem; it may throw to end the inspection
     */
    TableInspection(
            Table table,
            @Nullable BucketKey cutFrom,
            Consumer<? super Operation> separated,
            Consumer<Loss> problems) {
        this.table = table;
        this.footer = table.footer();
        this.cutFrom = cutFrom;
        this.separated = separated;
        this.problems = problems;
    }

    /** Inspects the entire table; returns the numbers of readable entries. */
    Table.Entries run(LongConsumer progress) {
        try {
            attempt(() -> contents(table.contents(), progress));
            attempt(table::rangeDeletions);
            if (isWhole) {
                attempt(this::properties);
            }
        } catch (IndexOutOfBoundsException outside) {
            problems.accept(
                    unknownLoss(
                            corruption(
                                    0, "its sections are inconsistent: " + outside.getMessage())));
        }
        return new Table.Entries(entriesBefore, entriesAfter);
    }

    /**
     * Runs a check and reports corruption instead of throwing it, so that the other checks still
     * run.
     */
    private void attempt(Runnable check) {
        attempt(check, TableInspection::unknownLoss);
    }

    private void attempt(Runnable check, Function<LogKVException.Corruption, Loss> loss) {
        try {
            check.run();
        } catch (LogKVException.Corruption problem) {
            isWhole = false;
            problems.accept(loss.apply(problem));
        }
    }

    private static Loss unknownLoss(LogKVException.Corruption problem) {
        return Loss.anywhere(problem.file(), problem.offset(), problem.problem(), Loss.UNKNOWN);
    }

    /**
     * Returns the data lost through corruption in a block, or in the structures that point to its
     * entries.
     */
    private Loss loss(BlockIndex index, int block, LogKVException.Corruption problem) {
        if (problem.offset() >= footer.locatorOffset()) {
            return unknownLoss(problem);
        }
        BucketKey to = index.lastPlace(block, footer.properties().last());
        boolean isCutOff = cutFrom != null && to.compareTo(cutFrom) < 0;
        return new Loss(
                problem.file(),
                problem.offset(),
                problem.problem(),
                isCutOff ? 0 : index.entries(block),
                index.separator(block),
                to);
    }

    private void contents(TableContents contents, LongConsumer progress) {
        locatorPages(contents.locator());
        BlockIndex index = contents.index();
        // The blocks report what a corrupt dictionary makes unreadable.
        TableSums.checkDictionaries(
                table.bytes(),
                footer,
                index,
                table.name(),
                problem -> problems.accept(TableSalvage.harmless(problem)));
        long end = TableHeader.BYTES;
        for (int i = 0; i < index.blocks(); i++) {
            int block = i;
            long expected = footer.mayHaveDictionaries() ? index.offset(block) : end;
            attempt(() -> block(contents, block, expected), problem -> loss(index, block, problem));
            end = index.offset(block) + index.storedBytes(block);
            progress.accept(end);
        }
        long blocksEnd = end;
        attempt(() -> TableSums.checkPadding(table, blocksEnd));
        if (isWhole) {
            slots(contents.locator());
        }
    }

    private void locatorPages(Locator locator) {
        boolean before = isWhole;
        isWhole = true;
        for (int page = 0; page < LocatorLayout.pages(footer.locatorLines()); page++) {
            int number = page;
            attempt(() -> locator.verifyPage(number));
        }
        locatorIsIntact = isWhole;
        isWhole &= before;
    }

    private void properties() {
        List<RangeDeletion> deletions = table.rangeDeletions().all();
        TableProperties found =
                tally.finish(first, last, deletions, footer.properties().fileBytes());
        if (!found.equals(footer.properties()) || keys != footer.keys()) {
            throw corruption(
                    footer.offset(),
                    "the footer records %s, %s keys; the table contains %s, %s keys"
                            .formatted(footer.properties(), footer.keys(), found, keys));
        }
    }

    /** Checks the entries of a block. */
    private void block(TableContents contents, int block, long expectedOffset) {
        BlockIndex index = contents.index();
        if (index.offset(block) != expectedOffset) {
            throw corruption(
                    expectedOffset,
                    "data block %s does not start at the expected offset".formatted(block));
        }
        BlockCursor entries = new BlockCursor().enter(contents.readWhole(block));
        long[] places = piecesOfEntries(contents, block);
        BucketKey separator = index.separator(block);
        if (last != null && last.compareTo(separator) > 0) {
            throw corruption(
                    index.offset(block),
                    "the block's separator sorts before the previous block's last key");
        }
        long before = 0;
        for (int i = 0; entries.next(); i++) {
            entry(
                    contents,
                    block,
                    entries,
                    contents.locator() instanceof BlockLocator old
                            ? old.placeOf(block, entries.offset())
                            : places[i]);
            if (i == 0 && last != null && separator.compareTo(last) > 0) {
                throw corruption(
                        index.offset(block), "the block's separator sorts after its first key");
            }
            before += isCutOff(entries.operation()) ? 1 : 0;
        }
        entriesBefore += before;
        entriesAfter += index.entries(block) - before;
    }

    /**
     * Verifies the pieces of a block of version 4, and returns the offset of each entry's piece.
     */
    private long[] piecesOfEntries(TableContents contents, int block) {
        Pieces pieces = contents.pieces();
        BlockIndex index = contents.index();
        long[] places = new long[index.entries(block)];
        long offset = index.offset(block);
        long end = offset + index.storedBytes(block);
        for (int entry = 0; pieces != null && offset < end; ) {
            Piece piece = pieces.verify(offset);
            Arrays.fill(places, entry, entry + piece.entries(), offset);
            entry += piece.entries();
            offset += piece.end();
            if (piece.isLast() != (offset == end)) {
                throw corruption(
                        index.offset(block),
                        "data block %s does not end with its last piece".formatted(block));
            }
        }
        return places;
    }

    private boolean isCutOff(Operation entry) {
        return cutFrom != null && cutFrom.compareTo(entry) > 0;
    }

    private void entry(TableContents contents, int block, BlockCursor entries, long expectedPlace) {
        long sequence = entries.sequence();
        Operation operation = entries.operation();
        BucketKey place = BucketKey.of(operation);
        int order = last == null ? -1 : last.compareTo(place);
        if (order > 0 || (order == 0 && sequence >= lastSequence)) {
            throw corruption(
                    contents.index().offset(block),
                    "data block %s is out of order".formatted(block));
        }
        if (order < 0) {
            keys++;
            if (locatorIsIntact && !leadsTo(contents, place, expectedPlace)) {
                throw corruption(footer.locatorOffset(), "the locator does not point to " + place);
            }
        }
        first = first == null ? place : first;
        last = place;
        lastSequence = sequence;
        tally.add(operation.kind(), operation, sequence, entries.entryBytes(), order == 0);
        if (operation.isSeparated()) {
            tally.addReference(
                    ValuePointer.segment(operation.bytes(), operation.valueOffset()),
                    operation.inlineBytes());
            if (!isCutOff(operation)) {
                separated.accept(operation);
            }
        }
    }

    /** Returns whether the locator leads to a key's newest version before any later entry. */
    private boolean leadsTo(TableContents contents, BucketKey key, long expected) {
        long hash = KeyHash.of(footer.hashSeed(), key.bucket(), key.key());
        long found = contents.locator().probe(hash, 0);
        for (int passed = 1; found >= 0 && found < expected; passed++) {
            found = contents.locator().probe(hash, passed);
        }
        return found == expected;
    }

    /** Checks that the locator has exactly one slot per key. Their targets were checked earlier. */
    private void slots(Locator locator) {
        long slots = locator.allLines().map(locator::usedSlots).sum();
        if (slots != keys) {
            throw corruption(
                    footer.locatorOffset(),
                    "the locator has %s slots for %s keys".formatted(slots, keys));
        }
    }

    private LogKVException.Corruption corruption(long offset, String problem) {
        return new LogKVException.Corruption(table.name(), offset, problem);
    }
}
