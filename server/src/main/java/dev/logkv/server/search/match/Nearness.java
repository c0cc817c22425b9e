package dev.logkv.server.search.match;

import dev.logkv.Range;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Codes;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Heads;
import dev.logkv.server.search.index.IndexStore;
import dev.logkv.server.search.index.VectorSpace;
import dev.logkv.server.storage.Scan;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The distances between a query's vector and those of the documents. A distance is always exact.
 * Where a field has {@link Codes}, only the vectors that their bounds admit are read.
 */
final class Nearness {
    private interface Visitor {
        void visit(long number, double distance);
    }

    private record Neighbor(long number, double distance) {}

    private static final Comparator<Neighbor> ORDER =
            Comparator.comparingDouble(Neighbor::distance).thenComparingLong(Neighbor::number);

    /** The number of estimates from codes that cost as much as reading one vector. */
    private static final int CODES_PER_VECTOR = 48;

    /** The estimated heap size of a neighbor in a list or a map. */
    private static final int NEIGHBOR_BYTES = 48;

    private final IndexReader index;
    private final Field field;
    private final String head;
    private final long steps;
    private final byte[] query;
    private final ToDoubleFunction<MemorySegment> distance;

    /** The distances of the result of {@link #nearest}. */
    private final Map<Long, Double> known = new HashMap<>();

    Nearness(IndexReader index, Field field, String vector) {
        this.index = index;
        this.field = field;
        var space = (VectorSpace) field.kind();
        index.budget().reserve(3L * space.bytes());
        head = Heads.vector(field);
        steps = Effort.ofBytes(space.bytes());
        query = space.fromBinary(Text.bytes(vector));
        distance = space.distanceFrom(query);
    }

    /** Returns a document's distance, or NaN if it has no vector. */
    double of(long number) {
        Double found = known.isEmpty() ? null : known.get(number);
        if (found != null) {
            return found;
        }
        byte[] vectors = index.posting(head, number);
        return vectors == null ? Double.NaN : measure(MemorySegment.ofArray(vectors));
    }

    /** Visits those of some documents, or with null of all, that are within a distance. */
    void within(@Nullable DocumentSet among, double radius, LongConsumer visitor) {
        Visitor filter =
                (number, found) -> {
                    if (found <= radius) {
                        visitor.accept(number);
                    }
                };
        forEach(
                among,
                filter,
                (number, low, _) -> {
                    if (low <= radius) {
                        filter.visit(number, of(number));
                    }
                });
    }

    /** Returns the nearest of some documents, or with null of all. */
    long[] nearest(@Nullable DocumentSet among, int count) {
        var nearest = new Top<>(count, ORDER, index.budget(), _ -> 0);
        var candidates = new Candidates(count);
        if (count > 0) {
            forEach(
                    among,
                    (number, found) -> nearest.offer(new Neighbor(number, found)),
                    candidates);
        }
        candidates.addTo(nearest);
        List<Neighbor> sorted = nearest.drain();
        index.budget().reserve((long) NEIGHBOR_BYTES * sorted.size());
        sorted.forEach(neighbor -> known.put(neighbor.number(), neighbor.distance()));
        return sorted.stream().mapToLong(Neighbor::number).toArray();
    }

    /**
     * Passes each document that has a vector to one of two visitors: with its distance, or with
     * bounds for it.
     */
    private void forEach(@Nullable DocumentSet among, Visitor exact, Codes.Visitor bounded) {
        long documents = index.totals().documents();
        boolean isNarrow = among != null && among.size() * CODES_PER_VECTOR <= documents;
        Codes codes = isNarrow ? null : Codes.of(index.store(), field);
        long end = codes == null ? Long.MAX_VALUE : codes.firstNumber();
        // Count the work in advance, so that a long search leaves the event loop before it begins.
        index.effort()
                .spend(
                        codes != null
                                ? documents / 2
                                : among == null
                                        ? documents * (1 + steps)
                                        : among.size() * (Effort.GET + steps));
        if (end > 0) {
            measureBelow(end, among, exact);
        }
        if (codes != null) {
            estimate(codes, among, bounded);
        }
    }

    private void measureBelow(long end, @Nullable DocumentSet among, Visitor visitor) {
        if (among == null || among.size() > index.totals().documents() / 2) {
            var _ =
                    index.scan(
                            Range.of(IndexStore.key(head, 0), IndexStore.key(head, end)),
                            Long.MAX_VALUE,
                            (scan, number) -> {
                                if (among == null || among.contains(number)) {
                                    visitor.visit(number, measure(scan.valueSegment()));
                                }
                            });
        } else {
            among.forEach(number -> {
                double found = number < end ? of(number) : Double.NaN;
                if (!Double.isNaN(found)) {
                    visitor.visit(number, found);
                }
            });
        }
    }

    private void estimate(Codes codes, @Nullable DocumentSet among, Codes.Visitor visitor) {
        Codes.Estimator estimator = codes.estimator(query);
        Codes.Visitor ofLive =
                (number, low, high) -> {
                    if (index.isLive(field.number(), number)) {
                        visitor.visit(number, low, high);
                    }
                };
        try (Scan scan = index.store().postings(codes.chunks())) {
            while (scan.next()) {
                long first = IndexStore.numberIn(scan.key());
                int wanted = among == null ? -1 : among.bitsFrom(first);
                index.effort().spend(1 + (wanted == 0 ? 0 : steps));
                if (wanted != 0) {
                    estimator.visit(first, scan.valueSegment(), wanted, ofLive);
                }
            }
        }
    }

    private double measure(MemorySegment vectors) {
        index.effort().spend(Effort.ofBytes(vectors.byteSize()));
        return distance.applyAsDouble(vectors);
    }

    /** The documents whose bounds leave it open whether they are among the nearest. */
    private final class Candidates implements Codes.Visitor {
        /**
         * The most candidates beyond those wanted. If the limit does not rule out half of them,
         * they are measured.
         */
        private static final int SURPLUS_MAX = 16_384;

        private final int count;
        private final Top<Neighbor> upperBounds;
        private final Top<Neighbor> measured;
        private final List<Neighbor> lowerBounds = new ArrayList<>();

        /** An upper bound for the distance of the last result. Farther documents are skipped. */
        private double limit = Double.POSITIVE_INFINITY;

        Candidates(int count) {
            this.count = count;
            upperBounds = new Top<>(count, ORDER, index.budget(), _ -> 0);
            measured = new Top<>(count, ORDER, index.budget(), _ -> 0);
        }

        @Override
        public void visit(long number, double low, double high) {
            if (low > limit) {
                return;
            }
            if (high < limit) {
                upperBounds.offer(new Neighbor(number, high));
                tighten(upperBounds);
            }
            index.budget().reserve(NEIGHBOR_BYTES);
            lowerBounds.add(new Neighbor(number, low));
            if (lowerBounds.size() > count + SURPLUS_MAX) {
                prune();
                if (lowerBounds.size() > count + SURPLUS_MAX / 2) {
                    measureAdmitted();
                }
            }
        }

        void addTo(Top<Neighbor> nearest) {
            measureAdmitted();
            measured.drain().forEach(nearest::offer);
        }

        private void prune() {
            long before = lowerBounds.size();
            lowerBounds.removeIf(candidate -> candidate.distance() > limit);
            index.budget().unreserve(NEIGHBOR_BYTES * (before - lowerBounds.size()));
        }

        private void measureAdmitted() {
            prune();
            index.budget().unreserve((long) NEIGHBOR_BYTES * lowerBounds.size());
            lowerBounds.sort(ORDER);
            for (int i = 0;
                    i < lowerBounds.size()
                            && (measured.last() == null || lowerBounds.get(i).distance() <= limit);
                    i++) {
                long number = lowerBounds.get(i).number();
                measured.offer(new Neighbor(number, of(number)));
                tighten(measured);
            }
            lowerBounds.clear();
        }

        private void tighten(Top<Neighbor> bounds) {
            Neighbor last = bounds.last();
            limit = last == null ? limit : Math.min(limit, last.distance());
        }
    }
}
