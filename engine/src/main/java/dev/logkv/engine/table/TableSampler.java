package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.SampledEntry;
import dev.logkv.engine.base.entry.Strata;
import dev.logkv.engine.base.entry.ValueReference;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Draws a byte-weighted sample of a table and of the values that it points to. It reads about one
 * block per sampled entry, and more only if a few large values make up most of the value bytes. Not
 * thread-safe.
 */
public final class TableSampler {

    /**
     * The values that a table points to are sampled only if they exceed 1/64 of the table's size.
     */
    private static final int NEGLIGIBLE_PART = 64;

    /**
     * A sample of values is representative only if its estimate of their total size is within 1/4
     * of the known total.
     */
    private static final int ERROR_PART = 4;

    /**
     * A sample of values is representative only if no single value, scaled by its weight, exceeds
     * 1/8 of the total. This limit does not apply once all blocks are read.
     */
    private static final int LARGEST_PART = 8;

    /** The factor by which the number of blocks read grows after an unrepresentative sample. */
    private static final int GROWTH = 4;

    /**
     * The bytes of overhead per entry: its offset in the block, and its slot in the table's hash
     * index.
     */
    private static final int OVERHEAD_BYTES = 10;

    /**
     * A sample of a table.
     *
     * @param blocksRead the number of blocks read to draw the sample
     */
    public record Sample(List<SampledEntry> entries, int blocksRead) {

        public static final Sample EMPTY = new Sample(List.of(), 0);
    }

    private final TableFooter footer;
    private final BlockIndex index;
    private final TableContents contents;
    private final BlockCursor cursor;
    private final SplittableRandom random;
    private int blocksRead;

    private TableSampler(Table table) {

        this.footer = table.footer();
        this.index = table.contents().index();
        // Read through a separate TableContents, so that sampling does not count as a block's first
        // access, at which other readers verify the block.
        this.contents = table.contents();
        this.cursor = new BlockCursor();
        this.random = new SplittableRandom(table.hashSeed() ^ table.number());
    }

    /**
     * Samples a table. The weights add up to the size of its file without the range tombstones,
     * plus the size of the values that it points to.
     *
     * @param count the number of entries to draw from the file, and again from the values
     * @throws LogKVException.Corruption if a block is corrupt
     */
    public static Sample sample(Table table, int count) {
        if (table.properties().entries() == 0) {
            return Sample.EMPTY;
        }
        TableSampler sampler = new TableSampler(table);
        List<SampledEntry> sample = sampler.ofFile(count);
        sample.addAll(sampler.ofValues(count));
        return new Sample(List.copyOf(sample), sampler.blocksRead);
    }

    /** Returns the bytes of a table's file that its range tombstones take. */
    public static long rangeDeletionBytes(Table table) {
        TableProperties properties = table.properties();
        return properties.entries() == 0 ? properties.fileBytes() : table.footer().deletionsBytes();
    }

    private List<SampledEntry> ofFile(int count) {
        int last = index.blocks() - 1;
        long start = index.offset(0);
        double storedBytes = index.offset(last) + index.storedBytes(last) - start;
        long weight = (footer.properties().fileBytes() - footer.deletionsBytes()) / count;
        Strata offsets = new Strata(storedBytes / count, random);
        List<SampledEntry> sample = new ArrayList<>();
        while (offsets.next() < storedBytes) {
            int block = index.blockAt(start + (long) offsets.next());
            double end = block == last ? storedBytes : index.offset(block + 1) - start;
            addFromBlock(block, offsets.takeBefore(end), weight, sample);
        }
        return sample;
    }

    private EntryBlock read(int block) {
        blocksRead++;
        return contents.readAlone(block);
    }

    private void addFromBlock(int block, int count, long weight, List<SampledEntry> sample) {
        EntryBlock read = read(block);
        long total = 0;
        for (cursor.enter(read); cursor.next(); ) {
            total += cursor.entryBytes() + OVERHEAD_BYTES;
        }
        Strata points = new Strata((double) total / count, random);
        long position = 0;
        for (cursor.enter(read); cursor.next(); ) {
            position += cursor.entryBytes() + OVERHEAD_BYTES;
            int hits = points.takeBefore((double) position);
            if (hits > 0) {
                sample.add(
                        SampledEntry.inline(cursor.operation(), cursor.sequence(), hits * weight));
            }
        }
    }

    /**
     * Samples the values that the table points to in the value log. Retries with more blocks until
     * the sample is representative or all blocks have been read.
     */
    private List<SampledEntry> ofValues(int count) {
        TableProperties properties = footer.properties();
        long total = properties.references().stream().mapToLong(ValueReference::bytes).sum();
        List<SampledEntry> sample = List.of();
        if (total > properties.fileBytes() / NEGLIGIBLE_PART) {
            for (long blocks = count; sample.isEmpty(); blocks *= GROWTH) {
                sample = ofValues(count, total, (int) Math.min(blocks, index.blocks()));
                if (blocks >= index.blocks()) {
                    break;
                }
            }
        }
        return sample;
    }

    /**
     * Samples the values that {@code blocks} of the table's blocks point to. Returns an empty list
     * if the sample is not representative.
     */
    private List<SampledEntry> ofValues(int count, long total, int blocks) {
        double factor = (double) index.blocks() / blocks;
        Strata places = new Strata(factor, random);
        Strata points = new Strata((double) total / count, random);
        List<SampledEntry> sample = new ArrayList<>();
        double found = 0;
        double largest = 0;
        while (places.next() < index.blocks()) {
            int block = (int) places.next();
            double weight = factor * places.takeBefore(block + 1);
            for (cursor.enter(read(block)); cursor.next(); ) {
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
        return isRepresentative || blocks == index.blocks()
                ? sample.stream().map(entry -> entry.scaled(scale)).toList()
                : List.of();
    }
}
