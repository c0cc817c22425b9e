package dev.logkv.server.type.member;

import dev.logkv.server.storage.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.DoubleBinaryOperator;
import java.util.function.ObjDoubleConsumer;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The union of sets or sorted sets, as a merge that needs no memory per member. */
public final class Union {
    /** An input, and the score of each of its entries. */
    public record Input(MemberTable table, ToDoubleFunction<MemberTable.Entry> score) {}

    /** An input that has a member left. */
    private static final class Source implements Comparable<Source> {
        final int index;
        final HashOrder cursor;
        long hash;

        Source(int index, HashOrder cursor) {
            this.index = index;
            this.cursor = cursor;
        }

        @Override
        public int compareTo(Source other) {
            return hash != other.hash ? Long.compare(hash, other.hash) : index - other.index;
        }
    }

    /**
     * The largest total input size for which the result keeps the inputs' member order, as with
     * Redis's compact encodings.
     */
    private static final int ORDERED_MEMBERS_MAX = 512;

    private final List<Input> inputs;
    private final DoubleBinaryOperator aggregate;
    private final ObjDoubleConsumer<byte[]> visitor;

    // The members whose scores are still being aggregated, in order of appearance. A merge usually
    // has only one at a time, so the first is kept outside the map.
    private byte @Nullable [] first;
    private double firstScore;
    private final Map<Bytes, Double> others = new LinkedHashMap<>();

    private Union(
            List<Input> inputs, DoubleBinaryOperator aggregate, ObjDoubleConsumer<byte[]> visitor) {

        this.inputs = inputs;
        this.aggregate = aggregate;
        this.visitor = visitor;
    }

    /** Visits each member of any input once, with its scores aggregated in the inputs' order. */
    public static void forEach(
            List<Input> inputs, DoubleBinaryOperator aggregate, ObjDoubleConsumer<byte[]> visitor) {
        var union = new Union(inputs, aggregate, visitor);
        long members = inputs.stream().mapToLong(input -> input.table().size()).sum();
        if (members <= ORDERED_MEMBERS_MAX
                && inputs.stream().allMatch(input -> input.table().item().isInline())) {
            inputs.forEach(input -> input.table().forEach(entry -> union.add(input, entry)));
        } else {
            union.merge();
        }
        union.visitAdded();
    }

    private void merge() {
        var all = new ArrayList<Source>();
        try {
            var sources = new PriorityQueue<Source>();
            for (Input input : inputs) {
                all.add(new Source(all.size(), HashOrder.of(input.table())));
                advance(all.getLast(), sources);
            }
            for (long hash = -1; !sources.isEmpty(); ) {
                Source source = sources.remove();
                if (source.hash != hash) {
                    visitAdded();
                    hash = source.hash;
                }
                add(inputs.get(source.index), source.cursor.entry());
                advance(source, sources);
            }
        } finally {
            all.forEach(source -> source.cursor.close());
        }
    }

    private static void advance(Source source, Queue<Source> sources) {
        source.hash = source.cursor.next();
        if (source.hash >= 0) {
            sources.add(source);
        }
    }

    private void add(Input input, MemberTable.Entry entry) {
        double score = input.score().applyAsDouble(entry);
        if (first == null) {
            first = entry.member();
            firstScore = score;
        } else if (Arrays.equals(first, entry.member())) {
            firstScore = aggregate.applyAsDouble(firstScore, score);
        } else {
            others.merge(new Bytes(entry.member()), score, aggregate::applyAsDouble);
        }
    }

    private void visitAdded() {
        if (first != null) {
            visitor.accept(first, firstScore);
            first = null;
        }
        if (!others.isEmpty()) {
            others.forEach((member, score) -> visitor.accept(member.array(), score));
            others.clear();
        }
    }
}
