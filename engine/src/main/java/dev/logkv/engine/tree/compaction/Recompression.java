package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.table.write.CompressionTrial;
import dev.logkv.engine.table.write.TableSettings;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.lang.foreign.MemorySegment;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The files that a manual compaction rewrites because their compression is not the configured one.
 * The work terminates, because a rewrite uses the configured compression, and moves values only to
 * new segments, which are not in this set.
 *
 * @param tables the numbers of the tables with another compression or format version
 * @param segments ids of the value segments with values that belong in compressed tables
 */
public record Recompression(Set<Long> tables, Set<Long> segments) {
    static final Recompression NONE = new Recompression(Set.of(), Set.of());

    /** The maximum number of samples taken from a segment. */
    private static final int SAMPLES = 64;

    /** Examines the files of a version. */
    public static Recompression of(Version version, OpenFiles files, TableSettings settings) {
        CompressionTrial trial = new CompressionTrial(settings);
        return new Recompression(
                version.runs().stream()
                        .flatMap(run -> run.tables().stream())
                        .map(TableMeta::number)
                        .filter(number -> !files.table(number).isWrittenWith(settings))
                        .collect(Collectors.toUnmodifiableSet()),
                version.segments().stream()
                        .map(SegmentMeta::id)
                        .filter(id -> shrinks(files.segment(id), trial))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    /**
     * Returns whether a segment has values that belong in compressed tables. Sampling the file
     * rules out most incompressible segments cheaply. But a sample may compress only because of
     * keys, or of values too large for a compressed block, and every manual compaction would then
     * copy the segment again. So at least one actual value must compress too. Log segments skip
     * that second test, because they are copied at most once.
     */
    private static boolean shrinks(ValueSegment segment, CompressionTrial trial) {
        MemorySegment file = segment.bytes();
        try {
            return MappedReads.settled(() ->
                    anySampleShrinks(file, trial)
                            && (SegmentId.isOfLog(segment.id()) || anyValueShrinks(file, trial)));
        } catch (InternalError unreadable) {
            return false; // The manual compaction's checksum pass (the scrub) reports the error.
        }
    }

    private static boolean anySampleShrinks(MemorySegment file, CompressionTrial trial) {
        long bytes = file.byteSize() - SegmentHeader.BYTES;
        long samples = Math.clamp(bytes / CompressionTrial.SAMPLE_BYTES, 1, SAMPLES);
        long part = bytes / samples;
        return LongStream.range(0, samples)
                .map(i -> SegmentHeader.BYTES + i * part)
                .anyMatch(at -> trial.shrinks(file, at, part));
    }

    /**
     * Returns whether any value in a {@code .values} file would shrink in a compressed table. Each
     * record holds one put; the search stops at the first malformed record.
     */
    private static boolean anyValueShrinks(MemorySegment file, CompressionTrial trial) {
        Operation put = new Operation();
        long at = SegmentHeader.BYTES + RecordFormat.HEADER_BYTES;
        while (at < file.byteSize()
                && Operation.tabledEndChecked(file, at, file.byteSize()) >= 0
                && !put.at(file, at).isSeparated()) {
            if (trial.shrinksInTable(put, file, put.valueOffset())) {
                return true;
            }
            at = put.end() + RecordFormat.HEADER_BYTES;
        }
        return false;
    }
}
