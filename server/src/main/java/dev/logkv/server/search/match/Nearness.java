package dev.logkv.server.search.match;

import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Heads;
import dev.logkv.server.search.index.VectorSpace;
import java.lang.foreign.MemorySegment;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The distances between a query's vector and those of the documents. They are always exact. */
final class Nearness {
    /** Receives a document's distance. */
    interface Visitor {
        void visit(long number, double distance);
    }

    private record Neighbor(long number, double distance) {}

    private static final Comparator<Neighbor> ORDER =
            Comparator.comparingDouble(Neighbor::distance).thenComparingLong(Neighbor::number);

    private final IndexReader index;
    private final String head;
    private final long steps;
    private final ToDoubleFunction<MemorySegment> distance;

    Nearness(IndexReader index, Field field, String vector) {
        this.index = index;
        VectorSpace space = Objects.requireNonNull(field.space());
        index.budget().reserve(2L * space.bytes());
        head = Heads.vector(field);
        steps = Effort.ofBytes(space.bytes());
        distance = space.distanceFrom(space.fromBinary(Text.bytes(vector)));
    }

    /** Returns a document's distance, or NaN if it has no vector. */
    double of(long number) {
        byte[] vectors = index.posting(head, number);
        return vectors == null ? Double.NaN : measure(MemorySegment.ofArray(vectors));
    }

    /** Visits those of some documents that have a vector, or with null all of them. */
    void forEach(@Nullable DocumentSet among, Visitor visitor) {
        long documents = index.totals().documents();
        // Count the work in advance, so that a long search leaves the event loop before it begins.
        index.effort()
                .spend(
                        among == null
                                ? documents * (1 + steps)
                                : among.size() * (Effort.GET + steps));
        if (among == null || among.size() > documents / 2) {
            var _ =
                    index.scan(
                            IndexReader.rangeOf(head),
                            Long.MAX_VALUE,
                            (scan, number) -> {
                                if (among == null || among.contains(number)) {
                                    visitor.visit(number, measure(scan.valueSegment()));
                                }
                            });
        } else {
            among.forEach(number -> {
                double found = of(number);
                if (!Double.isNaN(found)) {
                    visitor.visit(number, found);
                }
            });
        }
    }

    /** Returns the nearest of some documents, or with null of all, apart from the hidden ones. */
    long[] nearest(@Nullable DocumentSet among, DocumentSet hidden, int count) {
        var nearest = new Top<>(count, ORDER, index.budget(), _ -> 0);
        forEach(
                among,
                (number, found) -> {
                    if (!hidden.contains(number)) {
                        nearest.offer(new Neighbor(number, found));
                    }
                });
        return nearest.drain().stream().mapToLong(Neighbor::number).toArray();
    }

    private double measure(MemorySegment vectors) {
        index.effort().spend(Effort.ofBytes(vectors.byteSize()));
        return distance.applyAsDouble(vectors);
    }
}
