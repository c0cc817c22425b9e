package dev.logkv.server.search.match;

import dev.logkv.server.search.index.Document;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Occurrences;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds where one matching document has the words of a query. As in Redis, a word counts in every
 * text field, and the positions continue from one field to the next.
 */
record WordPositions(IndexReader index, long number) {
    /** Returns the positions in one field of the words in those parts of a condition that match. */
    IntStream in(Field field, Condition matched) {
        return switch (matched) {
            case Condition.Term term ->
                    isOfText(term.fields()) ? of(term.head(field)) : IntStream.empty();
            case Condition.Pattern(List<Field> fields, WordPattern pattern) ->
                    isOfText(fields) ? of(field, pattern) : IntStream.empty();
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
        List<int[]> lists =
                parts.stream().map(this::inAllFields).filter(list -> list.length > 0).toList();
        if (lists.size() < 2) {
            return true;
        }
        // Try each position as the first, with the nearest later one of each part.
        List<int[]> starts = isOrdered ? lists.subList(0, 1) : lists;
        return starts.stream()
                .flatMapToInt(IntStream::of)
                .anyMatch(
                        first -> end(lists, first, isOrdered) - first - (lists.size() - 1) <= slop);
    }

    /** Returns the last position of the shortest span from a position on that has all parts. */
    private long end(List<int[]> lists, int first, boolean isOrdered) {
        index.effort().spend(lists.size());
        int last = first;
        for (int[] list : lists) {
            int found = Arrays.binarySearch(list, isOrdered ? last : first);
            int next = found < 0 ? -found - 1 : found;
            if (next == list.length) {
                return Long.MAX_VALUE;
            }
            last = Math.max(last, list[next]);
        }
        return last;
    }

    private int[] inAllFields(Condition part) {
        IntStream.Builder all = IntStream.builder();
        Document document = index.document(number);
        int start = 0;
        for (Field field : index.schema().textFields()) {
            int offset = start;
            in(field, part).forEach(position -> all.add(offset + position));
            Document.Slot slot = index.slot(document, number, field);
            start += slot == null ? 0 : slot.words();
        }
        return all.build().sorted().toArray();
    }

    private IntStream ifMatched(Field field, Condition part) {
        DocumentSet only = index.setOf(new long[] {number});
        DocumentSet found = part.collect(index, only);
        boolean matches = found.size() > 0;
        only.release();
        found.release();
        return matches ? in(field, part) : IntStream.empty();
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

    private static boolean isOfText(List<Field> fields) {
        return fields.stream().anyMatch(Field::isText);
    }
}
