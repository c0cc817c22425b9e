package dev.logkv.engine.table.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.RangeDeletion;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The section with the range tombstones of a table.
 *
 * <pre>
 * deletion := sequence u64, from place, to place      see {@link Bounds}
 * </pre>
 */
public final class DeletionsSection {

    public static final Comparator<RangeDeletion> ORDER =
            Comparator.comparing(RangeDeletion::from)
                    .thenComparing(RangeDeletion::to)
                    .thenComparingLong(RangeDeletion::sequence);

    private DeletionsSection() {}

    public static byte[] encode(RangeDeletion deletion) {
        int length = Long.BYTES + Bounds.bytes(deletion.from()) + Bounds.bytes(deletion.to());
        ByteBuffer bytes = Bounds.wrap(new byte[length]).putLong(deletion.sequence());
        return Bounds.put(Bounds.put(bytes, deletion.from()), deletion.to()).array();
    }

    /**
     * Reads the range deletions of a table.
     *
     * @param corrects whether to correct a single flipped bit
     * @throws LogKVException.Corruption if they are corrupt
     */
    public static List<RangeDeletion> read(
            MemorySegment file, TableFooter footer, String name, boolean corrects) {
        return footer.deletions().decode(file, name, corrects, DeletionsSection::decode);
    }

    private static List<RangeDeletion> decode(ByteBuffer bytes) {
        List<RangeDeletion> deletions = new ArrayList<>();
        while (bytes.hasRemaining()) {
            long sequence = bytes.getLong();
            deletions.add(new RangeDeletion(Bounds.place(bytes), Bounds.place(bytes), sequence));
        }
        return deletions;
    }
}
