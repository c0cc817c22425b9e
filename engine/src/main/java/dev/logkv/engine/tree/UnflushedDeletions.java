package dev.logkv.engine.tree;

import dev.logkv.LogKVException;
import dev.logkv.engine.compaction.OpenFiles;
import dev.logkv.engine.entry.RangeDeletion;
import dev.logkv.engine.entry.ValueReference;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.read.View;
import dev.logkv.engine.table.TableProperties;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import java.io.UncheckedIOException;

/**
 * Estimates how much flushed data the range deletions in the active memtable cover. That space is
 * reclaimed only after a flush, however little else the memtable holds. Not thread-safe.
 */
final class UnflushedDeletions {

    private static final long WORTH_A_FLUSH_BYTES_MIN = 1 << 20;

    /** A flush seals a segment, which feeds and backups retain at its full capacity. */
    private static final int CAPACITY_PER_COVERED_BYTE_MAX = 8;

    /** The number of the segment whose memtable was examined last. */
    private long segmentNumber = -1;

    private long examinedSequence;
    private double coveredBytes;

    /** Examines the deletions that are new since the last call. */
    boolean isWorthAFlush(ReadState state, Version version, OpenFiles files) {
        View view = state.view();
        long visibleSequence = state.visibleSequence();
        Memtable active = view.active();
        Segment segment = view.segments()[0];
        if (segment.header().number() != segmentNumber) {
            segmentNumber = segment.header().number();
            examinedSequence = 0;
            coveredBytes = 0;
        }
        if (active.hasRangeDeletions() && visibleSequence > examinedSequence) {
            for (RangeDeletion deletion :
                    active.rangeDeletions().between(examinedSequence, visibleSequence)) {
                coveredBytes += covered(deletion, version, files);
            }
            examinedSequence = visibleSequence;
        }
        return coveredBytes
                >= Math.max(
                        WORTH_A_FLUSH_BYTES_MIN,
                        segment.capacity() / CAPACITY_PER_COVERED_BYTE_MAX);
    }

    private static double covered(RangeDeletion deletion, Version version, OpenFiles files) {
        double bytes = 0;
        for (Run run : version.runs()) {
            for (TableMeta table : run.overlapping(deletion.from(), deletion.to())) {
                try {
                    bytes +=
                            bytesPerEntry(table.properties())
                                    * files.table(table.number())
                                            .estimateCount(deletion.from(), deletion.to());
                } catch (LogKVException.Corruption | UncheckedIOException | InternalError _) {
                    // The read or compaction that needs the table reports this.
                }
            }
        }
        return bytes;
    }

    private static double bytesPerEntry(TableProperties table) {
        long valueBytes = table.references().stream().mapToLong(ValueReference::bytes).sum();
        return (double) (table.fileBytes() + valueBytes) / Math.max(1, table.entries());
    }
}
