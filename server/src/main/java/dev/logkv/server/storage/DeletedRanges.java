package dev.logkv.server.storage;

import dev.logkv.Range;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A union of key ranges, kept as disjoint ranges in key order. Not thread-safe. */
final class DeletedRanges {
    private final TreeMap<byte[], Range> byStart = new TreeMap<>(Arrays::compareUnsigned);

    /** Returns the range that contains a key, or null. */
    @Nullable Range covering(byte[] key) {
        Map.Entry<byte[], Range> candidate = byStart.floorEntry(key);
        return candidate != null && candidate.getValue().contains(key)
                ? candidate.getValue()
                : null;
    }

    /** Returns the range that contains the start of a scan in its direction, or null. */
    @Nullable Range coveringStartOf(Range scan) {
        if (!scan.isReversed()) {
            return covering(startOf(scan));
        }
        byte[] end = scan.to();
        Map.Entry<byte[], Range> candidate =
                end == null ? byStart.lastEntry() : byStart.lowerEntry(end);
        if (candidate == null) {
            return null;
        }
        byte[] to = candidate.getValue().to();
        return to == null || (end != null && Arrays.compareUnsigned(to, end) >= 0)
                ? candidate.getValue()
                : null;
    }

    /**
     * Adds a non-empty range, merging it with those that it overlaps.
     *
     * @param before a callback that receives the undo action before anything changes
     */
    void add(Range range, Consumer<Overlay.Undo> before) {
        Range preceding = covering(startOf(range));
        byte[] from = startOf(preceding == null ? range : preceding);
        byte[] to = range.to();
        var merged = new ArrayList<Map.Entry<byte[], Range>>(1);
        for (Map.Entry<byte[], Range> next = byStart.ceilingEntry(from);
                next != null && (to == null || Arrays.compareUnsigned(next.getKey(), to) < 0);
                next = byStart.higherEntry(next.getKey())) {
            merged.add(next);
        }
        if (to != null && !merged.isEmpty() && merged.getLast().getValue().contains(to)) {
            to = merged.getLast().getValue().to();
        }
        before.accept(() -> {
            byStart.remove(from);
            merged.forEach(entry -> byStart.put(entry.getKey(), entry.getValue()));
        });
        merged.forEach(entry -> byStart.remove(entry.getKey()));
        byStart.put(from, Range.of(from, to));
    }

    /** Takes one key out of the union. */
    void exclude(byte[] key) {
        Range range = covering(key);
        if (range != null) {
            byStart.remove(startOf(range));
            for (Range part : List.of(Range.of(range.from(), key), range.after(key))) {
                if (part.contains(startOf(part))) {
                    byStart.put(startOf(part), part);
                }
            }
        }
    }

    void clear() {
        byStart.clear();
    }

    boolean isEmpty() {
        return byStart.isEmpty();
    }

    List<Range> toList() {
        return List.copyOf(byStart.values());
    }

    static byte[] startOf(Range range) {
        byte[] from = range.from();
        return from == null ? Bytes.EMPTY : from;
    }
}
