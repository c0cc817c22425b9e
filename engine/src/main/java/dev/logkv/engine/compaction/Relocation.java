package dev.logkv.engine.compaction;

import dev.logkv.engine.entry.ValueReference;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.version.SegmentMeta;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The policy for value-log garbage collection: chooses the segments whose live values are
 * relocated, so that the segments can be deleted. A pure function of the version.
 *
 * <p>Relocation costs a segment's live bytes and reclaims its dead bytes, so the segments with the
 * lowest live fraction go first. A compaction into the bottom level rewrites its tables anyway, so
 * it also relocates the values that it meets in mostly dead segments. If that is not enough, tables
 * are rewritten just to empty segments; see {@link #due} and {@link #forSpace}.
 */
final class Relocation {

    /**
     * A compaction relocates a segment's values if less than this fraction of the segment is live.
     */
    private static final double LIVE_MIN = 0.5;

    /**
     * A compaction also relocates the values of a segment smaller than the full size divided by
     * this, which reduces the number of small segments.
     */
    private static final int SMALL_FRACTION = 8;

    /**
     * Space amplification of the value log (file bytes per live byte) above which segments are
     * emptied.
     */
    private static final double BOUND = 1.3;

    /** Space amplification at which emptying segments stops. */
    private static final double GOAL = 1.2;

    /** When disk space is wanted, a segment is emptied if this fraction of it can be reclaimed. */
    private static final double RECLAIMABLE_MIN = 0.05;

    /** A manual compaction empties a segment if this fraction of it can be reclaimed. */
    private static final double RECLAIMABLE_ON_REQUEST = 0.15;

    /** Relocated values take at most the free space divided by this. Compactions need the rest. */
    private static final int SPACE_PART = 2;

    private Relocation() {}

    /**
     * Returns the segments from which a compaction into the bottom level relocates values.
     *
     * @param freeBytes free disk space
     */
    static Set<Long> inPassing(Version version, ValueSettings settings, long freeBytes) {
        Set<Long> leaving =
                version.segments().stream()
                        .filter(
                                segment ->
                                        segment.liveBytes() < LIVE_MIN * segment.fileBytes()
                                                || segment.fileBytes()
                                                        < settings.segmentBytes() / SMALL_FRACTION)
                        .map(SegmentMeta::id)
                        .collect(Collectors.toUnmodifiableSet());
        return within(freeBytes, version, leaving);
    }

    /**
     * Returns those of the given segments that can be emptied within the free space, preferring the
     * lowest live fraction. A segment's live values are copied before it is deleted, and a round
     * may not reach its last value until the end.
     */
    static Set<Long> within(long freeBytes, Version version, Set<Long> segments) {
        long left = freeBytes / SPACE_PART;
        Set<Long> within = new HashSet<>();
        for (SegmentMeta segment : deadestFirst(version)) {
            if (segments.contains(segment.id())) {
                left -= segment.liveBytes();
                if (left < 0) {
                    break;
                }
                within.add(segment.id());
            }
        }
        return Set.copyOf(within);
    }

    private static List<SegmentMeta> deadestFirst(Version version) {
        return version.segments().stream()
                .sorted(Comparator.comparingDouble(Relocation::livePart))
                .toList();
    }

    /**
     * Returns the segments to empty to bring the value log's space amplification down to {@link
     * #GOAL}, or none if it is within {@link #BOUND}.
     */
    private static Set<Long> toBound(Version version) {
        long files = version.segments().stream().mapToLong(SegmentMeta::fileBytes).sum();
        long live = version.segments().stream().mapToLong(SegmentMeta::liveBytes).sum();
        if (files <= BOUND * live) {
            return Set.of();
        }
        Set<Long> emptied = new HashSet<>();
        for (SegmentMeta segment : deadestFirst(version)) {
            if (files <= GOAL * live) {
                break;
            }
            emptied.add(segment.id());
            files -= segment.fileBytes() - segment.liveBytes();
        }
        return Set.copyOf(emptied);
    }

    /**
     * Returns the segments to empty in an idle store or for a manual compaction: those of {@link
     * #toBound}, and the backlog's segments that have much garbage or unused space.
     */
    static Set<Long> due(Version version, ManualCompaction backlog) {
        Set<Long> due = new HashSet<>(toBound(version));
        for (SegmentMeta segment : version.segments()) {
            if (backlog.segments().contains(segment.id())
                    && reclaimable(segment) >= RECLAIMABLE_ON_REQUEST * segment.fileBytes()) {
                due.add(segment.id());
            }
        }
        return due;
    }

    /**
     * Returns the segments to empty when disk space is wanted, or none if they would not reclaim
     * that much.
     */
    static Set<Long> forSpace(Version version, long wantedBytes) {
        List<SegmentMeta> wasteful =
                version.segments().stream()
                        .filter(
                                segment ->
                                        reclaimable(segment)
                                                >= RECLAIMABLE_MIN * segment.fileBytes())
                        .toList();
        return wasteful.stream().mapToLong(Relocation::reclaimable).sum() < wantedBytes
                ? Set.of()
                : wasteful.stream().map(SegmentMeta::id).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the bytes that relocation saves: none for a segment that it has just written. */
    private static long reclaimable(SegmentMeta segment) {
        long framing = SegmentHeader.BYTES + segment.liveCount() * RecordFormat.HEADER_BYTES;
        return segment.fileBytes() - segment.liveBytes() - framing;
    }

    private static double livePart(SegmentMeta segment) {
        return (double) segment.liveBytes() / segment.fileBytes();
    }

    /**
     * Returns a subset of the segments in which a table references at most {@code bytesMax} bytes
     * in total, but at least one segment if the table points into any. This keeps a step short and
     * its space needs low.
     */
    static Set<Long> some(Set<Long> segments, TableMeta table, long bytesMax) {
        Set<Long> some = new HashSet<>();
        long bytes = 0;
        for (ValueReference reference : table.references()) {
            if (segments.contains(reference.segment())
                    && (bytes == 0 || bytes + reference.bytes() <= bytesMax)) {
                some.add(reference.segment());
                bytes += reference.bytes();
            }
        }
        return Set.copyOf(some);
    }

    /** Returns how many bytes a table references in the given segments. */
    static long bytesIn(Set<Long> segments, TableMeta table) {
        return segments.isEmpty()
                ? 0
                : table.references().stream()
                        .filter(reference -> segments.contains(reference.segment()))
                        .mapToLong(ValueReference::bytes)
                        .sum();
    }
}
