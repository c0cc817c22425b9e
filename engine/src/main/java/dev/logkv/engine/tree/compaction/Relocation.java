package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses the value segments whose live values a step relocates, so that the segments can be
 * deleted. A pure function of the version.
 *
 * <p>Relocation costs a segment's live bytes and reclaims its dead bytes, so the segments with the
 * lowest live fraction go first. A compaction into the bottom level rewrites its tables anyway, so
 * it also relocates the values that it meets in mostly dead segments. {@code Reclamation} decides
 * when tables are rewritten just to empty segments.
 */
public final class Relocation {

    /** Relocated values take at most the free space divided by this. Compactions need the rest. */
    public static final int SPACE_PART = 2;

    /**
     * Small segments are gathered only if the result is this many times as large as each of them.
     */
    private static final int GROWTH_MIN = 4;

    private Relocation() {}

    /**
     * Returns the segments from which a compaction into the bottom level relocates values. Those
     * are the mostly dead ones, and the small ones, which would otherwise accumulate.
     *
     * @param freeBytes free disk space
     */
    public static Set<Long> inPassing(Version version, ValueSettings settings, long freeBytes) {
        long gatheredBytes =
                gatheredBytesMax(version, settings.segmentBytes() / TreeShape.SMALL_PART);
        return idsOf(
                within(
                        freeBytes,
                        version,
                        segment ->
                                reclaimable(segment) > segment.liveBytes()
                                        || segment.fileBytes() <= gatheredBytes));
    }

    /**
     * Returns the size up to which small segments are worth gathering, or 0. Each relocation
     * multiplies the size of a value's segment by {@link #GROWTH_MIN}, so a value that never
     * changes is copied only a few times.
     */
    private static long gatheredBytesMax(Version version, long smallBytes) {
        long total = 0;
        long largest = 0;
        for (long bytes :
                version.segments().stream()
                        .mapToLong(SegmentMeta::fileBytes)
                        .filter(size -> size < smallBytes)
                        .sorted()
                        .toArray()) {
            total += bytes;
            largest = total >= GROWTH_MIN * bytes ? bytes : largest;
        }
        return largest;
    }

    /**
     * Returns those of the wanted segments that can be emptied within the free space, the lowest
     * live fraction first. A segment's live values are copied before it is deleted, and a
     * compaction may not reach its last value until the end.
     */
    public static List<SegmentMeta> within(
            long freeBytes, Version version, Predicate<SegmentMeta> wanted) {
        List<SegmentMeta> segments =
                version.segments().stream()
                        .filter(wanted)
                        .sorted(Comparator.comparingDouble(Relocation::livePart))
                        .toList();
        long left = freeBytes / SPACE_PART;
        int count = 0;
        while (count < segments.size() && segments.get(count).liveBytes() <= left) {
            left -= segments.get(count++).liveBytes();
        }
        return segments.subList(0, count);
    }

    public static Set<Long> idsOf(List<SegmentMeta> segments) {
        return segments.stream().map(SegmentMeta::id).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the bytes that relocating a segment's live values would free. Headers are not
     * counted, so the result is 0 for a segment that relocation has just written.
     */
    public static long reclaimable(SegmentMeta segment) {
        long framing = SegmentHeader.BYTES + segment.liveCount() * RecordFormat.HEADER_BYTES;
        return Math.max(0, segment.fileBytes() - segment.liveBytes() - framing);
    }

    private static double livePart(SegmentMeta segment) {
        return (double) segment.liveBytes() / segment.fileBytes();
    }

    /**
     * Returns a subset of the segments in which a table references at most {@code bytesMax} bytes
     * in total, but at least one segment if the table points into any. This keeps a step short and
     * its space needs low.
     */
    public static Set<Long> some(Set<Long> segments, TableMeta table, long bytesMax) {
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
    public static long bytesIn(Set<Long> segments, TableMeta table) {
        return segments.isEmpty()
                ? 0
                : table.references().stream()
                        .filter(reference -> segments.contains(reference.segment()))
                        .mapToLong(ValueReference::bytes)
                        .sum();
    }
}
