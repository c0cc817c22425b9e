package dev.logkv.server.search.match;

import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Form;
import dev.logkv.server.search.query.Query;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prints a {@link Condition} for {@code FT.EXPLAIN}, as an indented tree with Redis's names for its
 * nodes.
 */
final class Explanation {
    private final IndexReader index;
    private final StringBuilder text = new StringBuilder();

    private Explanation(IndexReader index) {
        this.index = index;
    }

    static String of(IndexReader index, Condition condition, Query.@Nullable Nearest knn) {
        var explanation = new Explanation(index);
        if (knn == null) {
            explanation.add(condition, 0);
        } else {
            explanation.add(
                    "VECTOR KNN " + knn.count() + " @" + knn.target().field(),
                    List.of(condition),
                    0);
        }
        return explanation.text.toString();
    }

    private void add(Condition condition, int depth) {
        switch (condition) {
            case Condition.All _ -> line("<WILDCARD>", depth);
            case Condition.Keys keys -> line("IDS {" + keys.documents().size() + "}", depth);
            case Condition.Term term ->
                    line(names(term.fields()) + mark(term.form()) + term.text(), depth);
            case Condition.Pattern pattern ->
                    line(names(pattern.fields()) + pattern.pattern().text(), depth);
            case Condition.Phrase phrase ->
                    line(
                            names(phrase.fields())
                                    + "EXACT {"
                                    + String.join(" ", phrase.words())
                                    + "}",
                            depth);
            case Condition.Missing missing ->
                    line("ISMISSING{" + missing.field().name() + "}", depth);
            case Condition.Between range ->
                    line(
                            (range.area() == null ? "NUMERIC {" : "GEO {")
                                    + range.low()
                                    + " <= @"
                                    + range.field().name()
                                    + " <= "
                                    + range.high()
                                    + "}",
                            depth);
            case Condition.Within within -> line("VECTOR_RANGE {" + within.radius() + "}", depth);
            case Condition.And and -> add("INTERSECT", and.parts(), depth);
            case Condition.Close close ->
                    add(
                            (close.isOrdered() ? "INORDER SLOP " : "SLOP ") + close.slop(),
                            close.all().parts(),
                            depth);
            case Condition.Or or -> add("UNION", or.parts(), depth);
            case Condition.Not not -> add("NOT", List.of(not.part()), depth);
            case Condition.Optional optional -> add("OPTIONAL", List.of(optional.part()), depth);
            case Condition.Weighted weighted ->
                    add("WEIGHT " + weighted.weight(), List.of(weighted.part()), depth);
        }
    }

    private void add(String name, List<Condition> parts, int depth) {
        line(name + " {", depth);
        parts.forEach(part -> add(part, depth + 1));
        line("}", depth);
    }

    private void line(String line, int depth) {
        index.budget().reserve(4L * (2L * depth + line.length()));
        text.repeat("  ", depth).append(line).append('\n');
    }

    private static String names(List<Field> fields) {
        return fields.stream().map(Field::name).collect(Collectors.joining("|", "@", ":"));
    }

    private static String mark(Form form) {
        return switch (form) {
            case WORD -> "";
            case STEM -> "+";
            case SOUND -> "<";
        };
    }
}
