package dev.logkv.engine.compaction;

import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.table.CompressionTrial;
import dev.logkv.engine.table.TableSettings;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.SegmentMeta;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The files that a manual compaction rewrites because their compression is not the configured one.
 * A rewrite never produces such a table, and gives values a new segment, so the work ends.
 *
 * @param tables the numbers of the tables with another compression or format version
 * @param segments ids of the value segments with values that belong in compressed tables
 */
public record Recompression(Set<Long> tables, Set<Long> segments) {
    static final Recompression NONE = new Recompression(Set.of(), Set.of());

    /** The most places at which a segment is sampled. */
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
                        .filter(id -> shrinks(files.segment(id).bytes(), trial))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    private static boolean shrinks(MemorySegment file, CompressionTrial trial) {
        long bytes = file.byteSize() - SegmentHeader.BYTES;
        long samples = Math.clamp(bytes / CompressionTrial.SAMPLE_BYTES, 1, SAMPLES);
        long part = bytes / samples;
        try {
            return MappedReads.settled(
                    () ->
                            LongStream.range(0, samples)
                                    .map(i -> SegmentHeader.BYTES + i * part)
                                    .anyMatch(at -> trial.shrinks(file, at, part)));
        } catch (InternalError unreadable) {
            return false; // the scrub reports it
        }
    }

    /**
     * Returns a table of the bottom level that is left to rewrite.
     *
     * @param leaving those of the segments that can be emptied now
     */
    Optional<TableMeta> next(Run bottom, Set<Long> leaving) {
        return bottom.tables().stream()
                .filter(
                        table ->
                                tables.contains(table.number())
                                        || Relocation.bytesIn(leaving, table) > 0)
                .findFirst();
    }
}
