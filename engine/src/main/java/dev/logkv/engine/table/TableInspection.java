package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.table.format.PropertiesTally;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.table.piece.PieceReader;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The full verification of a table. In addition to the checksums, it checks the invariants that
 * reads rely on:
 *
 * <ul>
 *   <li>Pieces, dictionaries and padding fill the data.
 *   <li>Entries are complete and in order, and the index leads to each piece.
 *   <li>The locator points to the newest version of each key, and to nothing else.
 *   <li>The stored properties match the entries.
 * </ul>
 */
public final class TableInspection {

    /** The numbers of readable entries before a table's live part, and in it. */
    public record Entries(long before, long after) {}

    private final Table table;
    private final TableFooter footer;
    private final @Nullable BucketKey cutFrom;
    private final Consumer<? super Operation> separated;
    private final Consumer<Loss> problems;
    private final PropertiesTally tally = new PropertiesTally();

    /** The table's first key; {@link #last} is the key of the previous entry. */
    private @Nullable BucketKey first;

    private @Nullable BucketKey last;
    private long keys;
    private long slots;
    private long entriesBefore;
    private long entriesAfter;
    private boolean isLocatorIntact;
    private boolean isWhole = true;

    /**
     * @param cutFrom the key at which the table's live part starts, or null if all of it is live
     * @param separated receives the operations at or after that key whose values are in the value
     *     log
     * @param problems receives each corrupt part once, with the data that it makes unreadable
     */
    public TableInspection(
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

    /** Inspects the entire table, and reports the number of bytes read so far to a listener. */
    public Entries run(LongConsumer progress) {
        if (attempt(() -> footer.index().check(table.bytes(), table.name()))) {
            isLocatorIntact = attempt(() -> slots = table.usedSlots());
            attempt(() -> pieces(progress));
        }
        attempt(table::rangeDeletions);
        if (isWhole) {
            attempt(this::totals);
        }
        return new Entries(entriesBefore, entriesAfter);
    }

    /**
     * Runs a check and reports corruption instead of throwing it, so that the other checks still
     * run.
     */
    private boolean attempt(Runnable check) {
        try {
            check.run();
            return true;
        } catch (LogKVException.Corruption problem) {
            report(
                    Loss.anywhere(
                            problem.file(), problem.offset(), problem.problem(), Loss.UNKNOWN));
            return false;
        }
    }

    private void report(Loss loss) {
        isWhole = false;
        problems.accept(loss);
    }

    private void pieces(LongConsumer progress) {
        // The pieces report what a corrupt dictionary makes unreadable.
        new TableSums(table).checkGaps(problem -> report(Loss.harmless(problem)));
        IntactPieces.Visitor visitor =
                (reader, piece, entry, cursor, isNewest) -> {
                    long offset = reader.offset(piece);
                    if (entry == 0) {
                        checkIndex(reader, piece, BucketKey.of(cursor.operation()));
                        progress.accept(offset + reader.storedBytes(piece));
                    }
                    if (entry >= reader.entries(piece)) {
                        throw table.corruption(
                                offset, "a piece has more entries than the index says");
                    }
                    long place = reader.place(piece, entry);
                    entry(cursor.operation(), cursor.sequence(), isNewest, place);
                };
        new IntactPieces(table, false, visitor).losses(cutFrom).forEach(this::report);
    }

    private void checkIndex(PieceReader reader, int piece, BucketKey firstKey) {
        BucketKey separator = reader.separator(piece);
        if ((last != null && last.compareTo(separator) > 0) || separator.compareTo(firstKey) > 0) {
            throw table.corruption(
                    reader.offset(piece),
                    "the piece's separator is not between its first key and the previous one");
        }
        if (table.body().reader().countBefore(separator) > piece
                || table.body().reader().countBefore(separator.successor()) <= piece) {
            throw table.corruption(reader.offset(piece), "the index does not lead to the piece");
        }
    }

    private void entry(Operation operation, long sequence, boolean isNewest, long place) {
        if (isNewest) {
            BucketKey key = BucketKey.of(operation);
            first = first == null ? key : first;
            last = key;
            keys++;
            isLocatorIntact = isLocatorIntact && attempt(() -> checkLocated(key, place));
        }
        tally.add(operation.kind(), operation, sequence, !isNewest);
        boolean isCutOff = cutFrom != null && cutFrom.compareTo(operation) > 0;
        entriesBefore += isCutOff ? 1 : 0;
        entriesAfter += isCutOff ? 0 : 1;
        if (operation.isSeparated()) {
            tally.addReference(
                    ValuePointer.segment(operation.valueMemory(), operation.valueOffset()),
                    operation.inlineBytes());
            if (!isCutOff) {
                separated.accept(operation);
            }
        }
    }

    /** Checks that the locator leads to a key's newest version before any later entry. */
    private void checkLocated(BucketKey key, long expected) {
        long hash = KeyHash.of(footer.hashSeed(), key.bucket(), key.key());
        long found = table.locator().probe(hash, 0);
        for (int passed = 1; found >= 0 && found < expected; passed++) {
            found = table.locator().probe(hash, passed);
        }
        if (found != expected) {
            throw table.corruption(footer.locatorOffset(), "the locator does not point to " + key);
        }
    }

    private void totals() {
        table.body().sections().forEach(section -> section.check(table.bytes(), table.name()));
        if (slots != keys) {
            throw table.corruption(
                    footer.locatorOffset(),
                    "the locator has %s slots for %s keys".formatted(slots, keys));
        }
        List<RangeDeletion> deletions = table.rangeDeletions().all();
        TableProperties found =
                first == null && deletions.isEmpty()
                        ? null
                        : tally.finish(first, last, deletions, footer.properties().fileBytes());
        if (!footer.properties().equals(found) || keys != footer.keys()) {
            throw table.corruption(
                    footer.bounds().end(),
                    "the footer records %s, %s keys; the table contains %s, %s keys"
                            .formatted(footer.properties(), footer.keys(), found, keys));
        }
    }
}
