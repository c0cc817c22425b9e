package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.RangeDeletions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The analysis of an open table that does not match its checksums: which key ranges are lost, and
 * which entries are intact. A corrupt locator or index loses no data, nor does a single flipped bit
 * in the range tombstones. Thread-safe.
 */
public final class CorruptTable {

    private final Table table;
    private final LogKVException.Corruption cause;
    private final IntactPieces intact;
    private final List<KeySpan> lost;
    private final RangeDeletions deletions;

    private CorruptTable(Table table, LogKVException.Corruption cause) {
        this.table = table;
        this.cause = cause;
        RangeDeletions read = table.correctedDeletions();
        this.deletions = read == null ? RangeDeletions.NONE : read;
        table.readWith(new TableSums(table).rebuildIfCorrupt(_ -> {}), read);
        // Find the intact pieces even if lost range tombstones invalidate the whole table. Entries
        // of the bucket catalog stay valid, because no range tombstone ever covers them.
        this.intact = new IntactPieces(table, false, (_, _, _, _, _) -> {});
        this.lost = read == null ? List.of(table.span()) : intact.lostSpans().toList();
    }

    /**
     * Verifies an entire table, including the parts that were verified earlier. If it is corrupt,
     * its readers use the corrected parts from then on.
     *
     * @return null if the table matches its checksums
     */
    public static @Nullable CorruptTable examine(Table table) {
        try {
            table.checkSums();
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

    /** Returns whether an earlier examination found the same pieces intact. */
    public boolean hasSameLoss(@Nullable CorruptTable earlier) {
        return earlier != null && intact.areSameAs(earlier.intact);
    }

    /** Returns the range tombstones starting at a key; empty if they are lost. */
    public List<RangeDeletion> rangeDeletions(BucketKey from) {
        return deletions.visible(from, table.properties().last(), Long.MAX_VALUE);
    }

    /** Returns a cursor over the intact pieces, starting at a key. It verifies them again. */
    public EntryCursor intactEntries(BucketKey from) {
        return intact.cursor(from);
    }
}
