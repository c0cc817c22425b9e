package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.SampledEntry;
import dev.logkv.engine.base.entry.Strata;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.Piece;
import dev.logkv.engine.table.piece.PieceCursor;
import dev.logkv.engine.table.piece.PieceReader;
import dev.logkv.engine.table.piece.Search;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Draws a byte-weighted sample of a table and of the values that it points to. It reads about one
 * piece per sampled entry, and more only if a few large values make up most of the value bytes. Not
 * thread-safe.
 */
public final class TableSampler {

    /** The values that a table points to are sampled only if they exceed 1/64 of its size. */
    private static final int NEGLIGIBLE_PART = 64;

    /**
     * A sample of values is representative only if its estimate of their total size is within 1/4
     * of the known total.
     */
    private static final int ERROR_PART = 4;

    /**
     * A sample of values is representative only if no single value, scaled by its weight, exceeds
     * 1/8 of the total. This limit does not apply once all pieces are read.
     */
    private static final int LARGEST_PART = 8;

    /** The factor by which the number of pieces read grows after an unrepresentative sample. */
    private static final int GROWTH = 4;

    /**
     * A sample of a table.
     *
     * @param piecesRead the number of pieces read to draw the sample
     */
    public record Sample(List<SampledEntry> entries, int piecesRead) {
        public static final Sample EMPTY = new Sample(List.of(), 0);
    }

    private final TableFooter footer;
    private final PieceReader index;
    private final PieceCursor cursor = new PieceCursor(false);
    private final SplittableRandom random;
    private int piecesRead;

    private TableSampler(Table table) {
        this.footer = table.footer();
        this.index = table.reader();
        this.random = new SplittableRandom(table.hashSeed() ^ table.number());
    }

    /**
     * Samples a table. The weights add up to the size of its file without the range tombstones,
     * plus the size of the values that it points to.
     *
     * @param count the number of entries to draw from the file, and again from the values
     * @throws LogKVException.Corruption if a piece is corrupt
     */
    public static Sample sample(Table table, int count) {
        if (table.properties().entries() == 0) {
            return Sample.EMPTY;
        }
        TableSampler sampler = new TableSampler(table);
        List<SampledEntry> sample = sampler.ofFile(count);
        sample.addAll(sampler.ofValues(count));
        return new Sample(List.copyOf(sample), sampler.piecesRead);
    }

    /** Returns the bytes of a table's file that its range tombstones take. */
    public static long rangeDeletionBytes(Table table) {
        TableProperties properties = table.properties();
        return properties.entries() == 0
                ? properties.fileBytes()
                : table.footer().deletions().bytes();
    }

    private List<SampledEntry> ofFile(int count) {
        int last = index.pieces() - 1;
        long start = index.offset(0);
        double storedBytes = index.offset(last) + index.storedBytes(last) - start;
        long weight = (footer.properties().fileBytes() - footer.deletions().bytes()) / count;
        Strata offsets = new Strata(storedBytes / count, random);
        List<SampledEntry> sample = new ArrayList<>();
        while (offsets.next() < storedBytes) {
            long offset = start + (long) offsets.next();
            int piece = Search.firstFailing(1, last + 1, each -> index.offset(each) <= offset) - 1;
            double end = piece == last ? storedBytes : index.offset(piece + 1) - start;
            addFromPiece(piece, offsets.takeBefore(end), weight, sample);
        }
        return sample;
    }

    private Piece read(int piece) {
        piecesRead++;
        return index.read(piece, Access.BULK);
    }

    private void addFromPiece(int piece, int count, long weight, List<SampledEntry> sample) {
        Piece read = read(piece);
        long total = 0;
        for (cursor.enter(read, null, null); cursor.step(); ) {
            total += SampledEntry.sizeOf(cursor.operation());
        }
        Strata points = new Strata((double) total / count, random);
        long position = 0;
        for (cursor.enter(read, null, null); cursor.step(); ) {
            position += SampledEntry.sizeOf(cursor.operation());
            int hits = points.takeBefore((double) position);
            if (hits > 0) {
                sample.add(
                        SampledEntry.inline(cursor.operation(), cursor.sequence(), hits * weight));
            }
        }
    }

    /**
     * Samples the values that the table points to in the value log. Retries with more pieces until
     * the sample is representative or all pieces have been read.
     */
    private List<SampledEntry> ofValues(int count) {
        TableProperties properties = footer.properties();
        long total = properties.references().stream().mapToLong(ValueReference::bytes).sum();
        List<SampledEntry> sample = List.of();
        if (total > properties.fileBytes() / NEGLIGIBLE_PART) {
            for (int pieces = 0; sample.isEmpty() && pieces < index.pieces(); ) {
                pieces = (int) Math.min(Math.max(count, (long) pieces * GROWTH), index.pieces());
                sample = ofValues(count, total, pieces);
            }
        }
        return sample;
    }

    /**
     * Samples the values that {@code pieces} of the table's pieces point to. Returns an empty list
     * if the sample is not representative.
     */
    private List<SampledEntry> ofValues(int count, long total, int pieces) {
        double factor = (double) index.pieces() / pieces;
        Strata places = new Strata(factor, random);
        Strata points = new Strata((double) total / count, random);
        List<SampledEntry> sample = new ArrayList<>();
        double found = 0;
        double largest = 0;
        while (places.next() < index.pieces()) {
            int piece = (int) places.next();
            double weight = factor * places.takeBefore(piece + 1);
            for (cursor.enter(read(piece), null, null); cursor.step(); ) {
                Operation operation = cursor.operation();
                if (operation.isSeparated()) {
                    found += weight * operation.inlineBytes();
                    largest = Math.max(largest, weight * operation.inlineBytes());
                    int hits = points.takeBefore(found);
                    if (hits > 0) {
                        long bytes = hits * total / count;
                        sample.add(SampledEntry.separated(operation, cursor.sequence(), bytes));
                    }
                }
            }
        }
        boolean isRepresentative =
                Math.abs(found - total) * ERROR_PART <= total && largest * LARGEST_PART <= total;
        double scale = (double) total / sample.stream().mapToLong(SampledEntry::bytes).sum();
        return isRepresentative || pieces == index.pieces()
                ? sample.stream().map(entry -> entry.scaled(scale)).toList()
                : List.of();
    }
}
