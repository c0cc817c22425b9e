package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.encoding.Layouts;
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
import dev.logkv.engine.table.format.DeletionsSection;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.table.piece.PieceLoader;
import dev.logkv.engine.table.piece.RebuiltIndex;
import dev.logkv.engine.table.piece.TableBody;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the intact pieces of a possibly corrupt table, for repair. Opening it reads every
 * piece once and reports what is lost. The entries that it returns have been verified against their
 * checksums, unless {@link #hasStoredChecksums} is false.
 *
 * <p>Neither the locator nor the index is needed, and either the header or the footer suffices.
 * Engine threads only; not thread-safe.
 */
public final class TableSalvage implements EntryCursor {
    private final MemorySegment bytes;
    private final String name;
    private final TableFooter footer;
    private final @Nullable BucketKey from;
    private final Consumer<Loss> losses;
    private final boolean vouchedFor;
    private final EntryCursor entries;
    private final List<RangeDeletion> deletions;

    /**
     * The highest sequence number in the footer or in any entry. A substitute footer may lack it.
     */
    private long sequenceMax;

    private long logSegmentMax;
    private boolean hasEntries;

    private TableSalvage(
            MemorySegment bytes,
            String name,
            long number,
            TableFooter footer,
            @Nullable BucketKey from,
            Consumer<Loss> losses) {
        this.name = name;
        this.bytes = bytes;
        this.footer = footer;
        this.from = from;
        this.losses = losses;
        this.sequenceMax = footer.properties().sequenceMax();
        this.logSegmentMax =
                footer.properties().references().stream()
                        .mapToLong(ValueReference::segment)
                        .filter(SegmentId::isOfLog)
                        .max()
                        .orElse(0);
        TableBody body =
                Table.bodyOf(
                        new PieceLoader(new CachedFile(null, name, bytes), number, footer, false),
                        footer);
        RebuiltIndex rebuilt =
                TableSums.rebuildIfCorrupt(
                        bytes,
                        name,
                        footer,
                        body,
                        problem -> losses.accept(Loss.harmless(problem)));
        this.vouchedFor = rebuilt == null || rebuilt.hasStoredChecksums();
        this.deletions = wholeDeletions();
        var pieces =
                new IntactPieces(
                        () -> rebuilt != null ? rebuilt : body.reader(),
                        name,
                        true,
                        (_, _, _, cursor, _) -> see(cursor.operation(), cursor.sequence()));
        pieces.gaps().stream()
                .map(gap -> pieces.lossOf(gap, from, footer.properties().last()))
                .filter(loss -> loss.operations() != 0) // otherwise it precedes the live part
                .forEach(losses);
        this.entries = pieces.cursor(from);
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
            TableFooter footer;
            try {
                footer = TableFooter.salvage(bytes, name, storeId, number, known, losses);
            } catch (LogKVException.Corruption problem) {
                if (!isHeaderIntact) {
                    throw problem;
                }
                return withoutFooter(bytes, number, known, from, problem, losses);
            }
            return new TableSalvage(bytes, name, number, footer, from, losses);
        } catch (LogKVException.Corruption problem) {
            losses.accept(all(name, problem.offset(), problem.problem(), known));
        } catch (IOException | InternalError e) {
            losses.accept(all(name, 0, "it cannot be read: " + e.getMessage(), known));
        }
        return null;
    }

    /** Opens a table whose footer has a problem, or throws that if no entry can be found. */
    private static TableSalvage withoutFooter(
            MemorySegment bytes,
            long number,
            @Nullable TableProperties known,
            @Nullable BucketKey from,
            LogKVException.Corruption problem,
            Consumer<Loss> losses) {
        byte compression = (byte) Math.max(0, bytes.get(Layouts.U8, TableHeader.COMPRESSION));
        List<Loss> found = new ArrayList<>();
        var salvage =
                new TableSalvage(
                        bytes,
                        problem.file(),
                        number,
                        TableFooter.substitute(bytes, known, compression),
                        from,
                        found::add);
        if (!salvage.hasEntries) {
            throw problem;
        }
        found.forEach(losses);
        losses.accept(Loss.harmless(problem));
        return salvage;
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
            losses.accept(Loss.harmless(problem));
        }
        return false;
    }

    private List<RangeDeletion> wholeDeletions() {
        TableProperties properties = footer.properties();
        try {
            if (footer.isSubstitute() && properties.rangeDeletions() != 0) {
                throw new LogKVException.Corruption(
                        name,
                        bytes.byteSize(),
                        "its range deletions cannot be found without its footer");
            }
            return DeletionsSection.read(bytes, footer, name, false);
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
     * Returns whether the pieces' stored checksums were available. If not, only the lengths and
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

    private void see(Operation operation, long sequence) {
        hasEntries = true;
        sequenceMax = Math.max(sequenceMax, sequence);
        if (operation.isSeparated()) {
            long segment = ValuePointer.segment(operation.valueMemory(), operation.valueOffset());
            logSegmentMax = Math.max(logSegmentMax, SegmentId.isOfLog(segment) ? segment : 0);
        }
    }

    @Override
    public boolean next() {
        return entries.next();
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
