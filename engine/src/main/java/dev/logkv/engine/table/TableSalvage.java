package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.table.piece.RebuiltIndex;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a repair can read of a table that may be corrupt. Neither the locator nor the index is
 * needed, and either the header or the footer suffices. Engine threads only.
 *
 * @param entries a cursor over the intact pieces, from the start of the table's live part
 * @param rangeDeletions clipped to the live part
 * @param sequenceMax the highest sequence number that the table may contain
 * @param logSegmentMax the highest number of a log segment that it points to, or 0
 * @param hasStoredChecksums false if only the lengths and the order of some entries were checked
 */
public record TableSalvage(
        Table table,
        EntryCursor entries,
        List<RangeDeletion> rangeDeletions,
        long sequenceMax,
        long logSegmentMax,
        boolean hasStoredChecksums) {

    /**
     * Opens a table and reads all of it once.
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
            LogKVException.Corruption lostFooter = null;
            TableFooter footer;
            try {
                footer = TableFooter.salvage(bytes, name, storeId, number, known, losses);
            } catch (LogKVException.Corruption problem) {
                if (!isHeaderIntact) {
                    throw problem;
                }
                lostFooter = problem;
                footer = TableFooter.substitute(bytes, known, TableHeader.compression(bytes));
            }
            Table table = new Table(new CachedFile(null, name, bytes), number, storeId, footer);
            return read(table, from, lostFooter, losses);
        } catch (LogKVException.Corruption problem) {
            losses.accept(all(name, problem.offset(), problem.problem(), known));
        } catch (IOException | InternalError e) {
            losses.accept(all(name, 0, "it cannot be read: " + e.getMessage(), known));
        }
        return null;
    }

    /** Throws the problem of a lost footer if no entry can be found without it. */
    private static TableSalvage read(
            Table table,
            @Nullable BucketKey from,
            LogKVException.@Nullable Corruption lostFooter,
            Consumer<Loss> losses) {
        List<Loss> found = new ArrayList<>();
        RebuiltIndex rebuilt =
                new TableSums(table).rebuildIfCorrupt(it -> found.add(Loss.harmless(it)));
        table.readWith(rebuilt, null);
        List<RangeDeletion> deletions = deletions(table, from, found);
        // A substitute footer may lack these maxima.
        var sequences = new LongSummaryStatistics();
        var segments = new HashSet<Long>();
        table.properties().references().forEach(reference -> segments.add(reference.segment()));
        IntactPieces.Visitor visitor =
                (_, _, _, cursor, _) -> {
                    Operation entry = cursor.operation();
                    sequences.accept(cursor.sequence());
                    if (entry.isSeparated()) {
                        segments.add(
                                ValuePointer.segment(entry.valueMemory(), entry.valueOffset()));
                    }
                };
        var pieces = new IntactPieces(table, true, visitor);
        // A loss without operations precedes the live part.
        pieces.losses(from).filter(loss -> loss.operations() != 0).forEach(found::add);
        if (lostFooter != null) {
            if (sequences.getCount() == 0) {
                throw lostFooter;
            }
            found.add(Loss.harmless(lostFooter));
        }
        found.forEach(losses);
        return new TableSalvage(
                table,
                pieces.cursor(from),
                deletions,
                Math.max(sequences.getMax(), table.properties().sequenceMax()),
                segments.stream().filter(SegmentId::isOfLog).reduce(0L, Math::max),
                rebuilt == null || rebuilt.hasStoredChecksums());
    }

    /**
     * Returns the loss of an entire table, with its size and key range if the manifest has them.
     */
    private static Loss all(
            String name, long offset, String problem, @Nullable TableProperties known) {
        if (known == null) {
            return Loss.anywhere(name, offset, problem, Loss.UNKNOWN);
        }
        long operations = known.entries() + known.rangeDeletions();
        return new Loss(name, offset, problem, operations, known.first(), known.last());
    }

    /** Returns whether the file starts with the header of this table, and reports a loss if not. */
    private static boolean checkHeader(
            MemorySegment bytes, String name, long number, UUID storeId, Consumer<Loss> losses) {
        try {
            TableHeader.check(bytes, name, number, storeId);
            return true;
        } catch (LogKVException.Corruption problem) {
            losses.accept(Loss.harmless(problem));
            return false;
        }
    }

    private static List<RangeDeletion> deletions(
            Table table, @Nullable BucketKey from, List<Loss> losses) {
        TableProperties all = table.properties();
        try {
            if (table.footer().isSubstitute() && all.rangeDeletions() != 0) {
                throw table.corruption(
                        table.bytes().byteSize(),
                        "its range deletions cannot be found without its footer");
            }
            return table.rangeDeletions()
                    .visible(from != null ? from : all.first(), all.last(), Long.MAX_VALUE);
        } catch (LogKVException.Corruption cause) {
            String problem = cause.problem() + "; the keys that they deleted may reappear";
            long count = all.rangeDeletions();
            losses.add(
                    new Loss(
                            cause.file(), cause.offset(), problem, count, all.first(), all.last()));
            return List.of();
        }
    }
}
