package dev.logkv.server.type.geo;

import dev.logkv.server.command.Call;
import dev.logkv.server.type.zset.SortedSetValue;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/** Finds the members of an index that are in a shape. */
final class Search {
    /**
     * A member in the shape.
     *
     * @param position the number of hits that the scan has found before it
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared for equality
    record Hit(byte[] member, double score, double meters, long position) {}

    enum Order {
        NEAREST,
        FARTHEST;

        /** Returns a hit's non-negative sort key. Ascending keys give this order. */
        long key(Hit hit) {
            long bits = Double.doubleToLongBits(hit.meters());
            return this == NEAREST ? bits : Long.MAX_VALUE - bits;
        }
    }

    /** The approximate heap size of a retained hit, without its member's bytes. */
    private static final int HIT_BYTES = 72;

    /** Each pass of {@link #select} finds this many bits of a hit's sort key. */
    private static final int DIGIT_BITS = 16;

    private final SortedSetValue index;
    private final Point center;
    private final Shape shape;
    private final long hitsMax;

    /** Prepares a search that stops after {@code hitsMax} hits. */
    Search(SortedSetValue index, Point center, Shape shape, long hitsMax) {
        this.index = index;
        this.center = center;
        this.shape = shape;
        this.hitsMax = hitsMax;
    }

    /** Visits the hits in the order of the scan, and returns their number. */
    long forEach(Consumer<Hit> visitor) {
        long[] count = {0};
        SortedSetValue.Visitor filter =
                (member, score) -> {
                    double meters = shape.distanceWithin(center, Geohash.point(score));
                    if (!Double.isNaN(meters)) {
                        visitor.accept(new Hit(member, score, meters, count[0]++));
                    }
                    return count[0] < hitsMax;
                };
        for (Cover.Scores scores : Cover.of(center, shape)) {
            if (!index.forEachBetween((double) scores.from(), (double) scores.to(), filter)) {
                break;
            }
        }
        return count[0];
    }

    /**
     * Returns the first {@code count} hits in the given order. Only the retained hits count against
     * the command's memory limit.
     */
    List<Hit> sorted(Call call, Order order, long count) {
        Comparator<Hit> comparator =
                Comparator.comparingLong(order::key).thenComparingLong(Hit::position);
        var best = new PriorityQueue<Hit>(comparator.reversed());
        forEach(hit -> {
            if (best.size() < count) {
                call.reserve((long) HIT_BYTES + hit.member().length);
                best.add(hit);
            } else if (comparator.compare(hit, best.element()) < 0) {
                call.keyspace().overlay().budget().unreserve(best.remove().member().length);
                call.reserve(hit.member().length);
                best.add(hit);
            }
        });
        return best.stream().sorted(comparator).toList();
    }

    /**
     * Visits the hits that {@link #sorted} returns, in the order of the scan and in constant
     * memory. A radix selection finds the sort key of the last hit to include, with one scan per
     * digit.
     */
    void select(Order order, long count, Consumer<Hit> visitor) {
        long prefix = 0;
        // The number of hits still needed from those whose sort keys start with the prefix.
        long[] wanted = {count};
        for (int shift = Long.SIZE - DIGIT_BITS; shift >= 0; shift -= DIGIT_BITS) {
            long[] histogram = countDigits(order, prefix, shift);
            int digit = 0;
            while (digit < histogram.length && histogram[digit] < wanted[0]) {
                wanted[0] -= histogram[digit++];
            }
            // If there are fewer than count hits, visit them all.
            if (digit == histogram.length) {
                forEach(visitor);
                return;
            }
            prefix = prefix << DIGIT_BITS | digit;
        }
        long lastKey = prefix;
        forEach(hit -> {
            long key = order.key(hit);
            if (key < lastKey || (key == lastKey && wanted[0]-- > 0)) {
                visitor.accept(hit);
            }
        });
    }

    private long[] countDigits(Order order, long prefix, int shift) {
        long[] histogram = new long[1 << DIGIT_BITS];
        forEach(hit -> {
            long upper = order.key(hit) >>> shift;
            if (upper >>> DIGIT_BITS == prefix) {
                histogram[(int) upper & (histogram.length - 1)]++;
            }
        });
        return histogram;
    }
}
