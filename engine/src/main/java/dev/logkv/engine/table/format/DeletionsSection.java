package dev.logkv.engine.table.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.FlippedBit;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Segments;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.entry.RangeDeletion;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Encodes the range tombstone section of a table, which is sorted by start key.
 *
 * <pre>
 * deletion := sequence u64, from place, to place      see Bounds
 * </pre>
 */
public final class DeletionsSection {

    public static final Comparator<RangeDeletion> ORDER =
            Comparator.comparing(RangeDeletion::from)
                    .thenComparing(RangeDeletion::to)
                    .thenComparingLong(RangeDeletion::sequence);

    private DeletionsSection() {}

    public static int bytes(RangeDeletion deletion) {
        return Long.BYTES + Bounds.bytes(deletion.from()) + Bounds.bytes(deletion.to());
    }

    /** Writes a range deletion. */
    public static void write(MemorySegment bytes, long offset, RangeDeletion deletion) {
        bytes.set(Layouts.U64, offset, deletion.sequence());
        long at = Bounds.write(bytes, offset + Long.BYTES, deletion.from());
        Bounds.write(bytes, at, deletion.to());
    }

    /**
     * Reads the range deletions of a table.
     *
     * @throws LogKVException.Corruption if they are corrupt
     */
    public static List<RangeDeletion> read(MemorySegment file, TableFooter footer, String name) {
        long from = footer.deletionsOffset();
        StoredChecksum.check(
                file,
                from,
                footer.deletionsBytes(),
                footer.deletionsChecksum(),
                name,
                "range deletions");
        return read(file, from, from + footer.deletionsBytes(), name);
    }

    /** Reads the range deletions of a table, and corrects a single flipped bit. */
    public static List<RangeDeletion> readCorrected(
            MemorySegment file, TableFooter footer, String name) {
        try {
            return read(file, footer, name);
        } catch (LogKVException.Corruption problem) {
            byte[] copy =
                    Bytes.copy(
                            file,
                            footer.deletionsOffset(),
                            Math.toIntExact(footer.deletionsBytes()));
            if (FlippedBit.correct(copy, footer.deletionsChecksum()) < 0) {
                throw problem;
            }
            return read(Segments.copyOf(copy, Arena.ofAuto()), 0, copy.length, name);
        }
    }

    private static List<RangeDeletion> read(MemorySegment bytes, long from, long to, String name) {
        List<RangeDeletion> deletions = new ArrayList<>();
        for (long at = from; at < to; ) {
            long places = at + Long.BYTES;
            var lower = Bounds.read(bytes, places, to, name);
            var upper = Bounds.read(bytes, places + Bounds.bytes(lower), to, name);
            var deletion = new RangeDeletion(lower, upper, bytes.get(Layouts.U64, at));
            deletions.add(deletion);
            at += bytes(deletion);
        }
        return deletions;
    }
}
