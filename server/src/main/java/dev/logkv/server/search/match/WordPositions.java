package dev.logkv.server.search.match;

import dev.logkv.server.search.index.Document;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Gaps;
import dev.logkv.server.search.index.Occurrences;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Finds where one matching document has the words of a query. As in Redis, the positions continue
 * from one field to the next.
 */
final class WordPositions {
    private final IndexReader index;
    final long number;

    /**
     * Whether the document matches each part. Without this, nested parts would take exponential
     * time.
     */
    private final IdentityHashMap<Condition, Boolean> matches = new IdentityHashMap<>();

    private final IdentityHashMap<Field, Gaps> gaps = new IdentityHashMap<>();

    WordPositions(IndexReader index, long number) {
        this.index = index;
        this.number = number;
    }

    /** Returns the positions in one field of the words in those parts of a condition that match. */
    IntStream in(Field field, Condition matched) {
        return switch (matched) {
            case Condition.Term term ->
                    term.fields().contains(field) ? of(term.head(field)) : IntStream.empty();
            case Condition.Pattern(List<Field> fields, WordPattern pattern) ->
                    fields.contains(field) ? of(field, pattern) : IntStream.empty();
            case Condition.Phrase phrase -> in(field, phrase.wordsIn(phrase.fields()));
            case Condition.Close close -> in(field, close.all());
            case Condition.Weighted weighted -> in(field, weighted.part());
            case Condition.And and -> and.parts().stream().flatMapToInt(part -> in(field, part));
            case Condition.Or or ->
                    or.parts().stream().flatMapToInt(part -> ifMatched(field, part));
            case Condition.Optional optional -> ifMatched(field, optional.part());
            case Condition.All _,
                    Condition.Keys _,
                    Condition.Not _,
                    Condition.Missing _,
                    Condition.Between _,
                    Condition.Within _ ->
                    IntStream.empty();
        };
    }

    /**
     * Returns whether each part that has words has one, so that at most {@code slop} others are
     * among them.
     */
    boolean areClose(List<Condition> parts, int slop, boolean isOrdered) {
        List<long[]> lists = inAllFields(parts);
        if (lists.size() < 2) {
            return true;
        }
        // Try each position as the first, with the nearest later one of each part.
        List<long[]> starts = isOrdered ? lists.subList(0, 1) : lists;
        return starts.stream()
                .flatMapToLong(LongStream::of)
                .anyMatch(
                        first -> end(lists, first, isOrdered) - first - (lists.size() - 1) <= slop);
    }

    /**
     * Returns where the shortest span ends that starts at {@code first} and has a position of each
     * list, or {@code Long.MAX_VALUE} if there is no such span.
     */
    private long end(List<long[]> lists, long first, boolean isOrdered) {
        index.effort().spend(lists.size());
        long last = first;
        for (long[] list : lists) {
            int found = Arrays.binarySearch(list, isOrdered ? last : first);
            int next = found < 0 ? -found - 1 : found;
            if (next == list.length) {
                return Long.MAX_VALUE;
            }
            last = Math.max(last, list[next]);
        }
        return last;
    }

    /**
     * Returns the positions of the words of each part of a query, sorted and counted across all
     * text fields. A part without words in the document is left out.
     */
    private List<long[]> inAllFields(List<Condition> parts) {
        List<LongStream.Builder> all = parts.stream().map(_ -> LongStream.builder()).toList();
        Document document = index.document(number);
        long start = 0;
        for (Field field : index.schema().textFields()) {
            Document.Slot slot = index.slot(document, number, field);
            if (slot == null || slot.words() == 0) {
                continue;
            }
            Gaps between = gaps.computeIfAbsent(field, _ -> index.gaps(field, number));
            for (int i = 0; i < parts.size(); i++) {
                for (int position : in(field, parts.get(i)).toArray()) {
                    all.get(i).add(start + between.position(position));
                }
            }
            start += slot.words() + between.words();
        }
        return all.stream()
                .map(list -> list.build().sorted().toArray())
                .filter(list -> list.length > 0)
                .toList();
    }

    private IntStream ifMatched(Field field, Condition part) {
        index.effort().spend(1);
        if (!matches.containsKey(part)) {
            DocumentSet only = index.setOf(new long[] {number});
            DocumentSet found = part.collect(index, only);
            matches.put(part, found.size() > 0);
            only.release();
            found.release();
        }
        return matches.getOrDefault(part, false) ? in(field, part) : IntStream.empty();
    }

    private IntStream of(Field field, WordPattern pattern) {
        return index.heads(field, number).stream()
                .filter(head -> pattern.matches(index.word(field, head, number)))
                .flatMapToInt(this::of);
    }

    private IntStream of(String head) {
        byte[] value = index.posting(head, number);
        index.effort().spend(value == null ? 0 : value.length / 8);
        return value == null
                ? IntStream.empty()
                : IntStream.of(Occurrences.decode(value).positions());
    }
}
