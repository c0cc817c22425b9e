package dev.logkv.server.search.match;

import dev.logkv.server.keyspace.Names;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Heads;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.search.index.Stemmer;
import dev.logkv.server.search.query.Query;
import dev.logkv.server.search.query.QueryParser;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Resolves one {@link Query} against an index: its fields, stop words, stems and prefixes. */
final class Planner {
    /** The most words or tags that one prefix may match in a field. */
    private static final int EXPANSIONS_MAX = 1000;

    /** The most index terms that a query may read, with all its fields, stems and expansions. */
    private static final int HEADS_MAX = 2 * QueryParser.TERMS_MAX;

    /** The estimated heap size of a condition on an index term, without that term. */
    private static final int HEAD_BYTES = 96;

    private static final Condition NOTHING = new Condition.Or(List.of());
    private static final Condition ALL = new Condition.Not(NOTHING);

    private final IndexReader index;
    private final Schema schema;
    private final @Nullable Stemmer stemmer;
    private final Set<Scorer.Term> scored = new LinkedHashSet<>();
    private final Map<String, Nearness> distances = new LinkedHashMap<>();
    private int heads;
    private boolean isNegated;

    /** Creates a planner, which does not stem words if the stemmer is null. */
    Planner(IndexReader index, @Nullable Stemmer stemmer) {
        this.index = index;
        schema = index.schema();
        this.stemmer = stemmer;
    }

    /** Returns the words that count for the score. */
    Set<Scorer.Term> scored() {
        return scored;
    }

    /** Returns the query's vectors by the names of their distances. */
    Map<String, Nearness> distances() {
        return distances;
    }

    Condition plan(Query query) {
        return Objects.requireNonNullElse(resolve(query), NOTHING);
    }

    Nearness nearness(Query.Target target) {
        var nearness =
                new Nearness(index, field(target.field(), Field.Kind.VECTOR), target.vector());
        distances.putIfAbsent(target.alias(), nearness);
        return nearness;
    }

    /** Returns a query's condition, or null if it has only stop words. */
    private @Nullable Condition resolve(Query query) {
        return switch (query) {
            case Query.All _ -> ALL;
            case Query.And(List<Query> parts) -> and(resolveAll(parts));
            case Query.Or(List<Query> parts) -> {
                List<Condition> resolved = resolveAll(parts);
                yield resolved.isEmpty() ? null : new Condition.Or(resolved);
            }
            case Query.Not(Query part) -> {
                isNegated = !isNegated;
                Condition excluded = resolve(part);
                isNegated = !isNegated;
                yield excluded == null ? null : new Condition.Not(excluded);
            }
            case Query.Optional(Query part) -> resolve(part) == null ? null : ALL;
            case Query.Word(List<String> fields, Query.Term term) -> word(textFields(fields), term);
            case Query.Phrase(List<String> fields, List<String> words) ->
                    phrase(textFields(fields), words);
            case Query.Tags(String name, List<Query.Term> tags) ->
                    tags(field(name, Field.Kind.TAG), tags);
            case Query.Between(String name, double low, double high) -> {
                Field field = field(name, Field.Kind.NUMERIC);
                yield low > high ? NOTHING : new Condition.Between(field, low, high);
            }
            case Query.Missing(String name) ->
                    posted(Heads.missing(require(field(name, null), Field.Option.INDEXMISSING)));
            case Query.Within(Query.Target target, double radius) ->
                    new Condition.Within(nearness(target), radius);
            case Query.Nearest _ -> throw new IllegalArgumentException("KNN is not a condition");
        };
    }

    private List<Condition> resolveAll(List<Query> parts) {
        return parts.stream()
                .<Condition>mapMulti((part, sink) -> {
                    Condition condition = resolve(part);
                    if (condition != null) {
                        sink.accept(condition);
                    }
                })
                .toList();
    }

    private static @Nullable Condition and(List<Condition> parts) {
        var flat = new ArrayList<Condition>();
        for (Condition part : parts) {
            flat.addAll(
                    part instanceof Condition.And(List<Condition> inner) ? inner : List.of(part));
        }
        return flat.isEmpty() ? null : flat.size() == 1 ? flat.getFirst() : new Condition.And(flat);
    }

    private @Nullable Condition word(List<Field> fields, Query.Term term) {
        if (!term.isPrefix() && schema.stopWords().contains(term.text())) {
            return null;
        }
        String stem = stemmer == null || term.isPrefix() ? null : stemmer.stem(term.text());
        var parts = new ArrayList<Condition>();
        for (Field field : fields) {
            var forms = new LinkedHashSet<>(expand(field, term));
            if (stem != null && !field.has(Field.Option.NOSTEM)) {
                forms.add(Heads.word(field, stem));
                forms.add(Heads.stem(field, stem));
            }
            forms.forEach(head -> parts.add(scoredWord(field, head)));
        }
        return new Condition.Or(parts);
    }

    private @Nullable Condition phrase(List<Field> fields, List<String> words) {
        List<String> kept =
                words.isEmpty()
                        ? List.of("")
                        : words.stream()
                                .filter(word -> !schema.stopWords().contains(word))
                                .toList();
        if (kept.isEmpty()) {
            return null;
        }
        var parts = new ArrayList<Condition>();
        for (Field field : fields) {
            if (words.isEmpty() && fields.size() == 1) {
                var _ = require(field, Field.Option.INDEXEMPTY);
            }
            List<String> sequence = kept.stream().map(word -> Heads.word(field, word)).toList();
            List<Condition> each = sequence.stream().map(head -> scoredWord(field, head)).toList();
            parts.add(each.size() == 1 ? each.getFirst() : new Condition.Phrase(sequence));
        }
        return new Condition.Or(parts);
    }

    private Condition tags(Field field, List<Query.Term> tags) {
        var parts = new ArrayList<Condition>();
        for (Query.Term tag : tags) {
            String text = field.normalize(tag.text());
            if (text.isEmpty() && !tag.isPrefix()) {
                var _ = require(field, Field.Option.INDEXEMPTY);
            }
            expand(field, new Query.Term(text, tag.isPrefix()))
                    .forEach(head -> parts.add(posted(head)));
        }
        return new Condition.Or(parts);
    }

    /** Returns the index terms of the words or tags that a query term matches. */
    private List<String> expand(Field field, Query.Term term) {
        if (!term.isPrefix()) {
            return List.of(Heads.word(field, term.text()));
        }
        if (term.text().length() > Names.PREFIX_BYTES) {
            throw new CommandException(
                    "ERR a prefix can have at most " + Names.PREFIX_BYTES + " bytes");
        }
        List<String> found =
                index.headsFrom(Heads.wordsFrom(field, term.text()), EXPANSIONS_MAX + 1);
        if (found.size() > EXPANSIONS_MAX) {
            throw new CommandException(
                    "ERR the prefix "
                            + Arguments.quote(term.text())
                            + " matches more than "
                            + EXPANSIONS_MAX
                            + " words or tags; use a longer one");
        }
        return found;
    }

    private Condition scoredWord(Field field, String head) {
        if (!isNegated) {
            scored.add(new Scorer.Term(field, head));
        }
        return posted(head);
    }

    private Condition posted(String head) {
        if (++heads > HEADS_MAX) {
            throw new CommandException(
                    "ERR the query expands to more than "
                            + HEADS_MAX
                            + " words and tags; name fewer fields, or use longer prefixes");
        }
        index.effort().spend(Effort.GET);
        index.budget().reserve((long) HEAD_BYTES + head.length());
        return new Condition.Posted(head);
    }

    private List<Field> textFields(List<String> names) {
        return names.isEmpty()
                ? schema.fields().stream()
                        .filter(field ->
                                field.kind() == Field.Kind.TEXT && !field.has(Field.Option.NOINDEX))
                        .toList()
                : names.stream().map(name -> field(name, Field.Kind.TEXT)).toList();
    }

    /** Returns an indexed field of a kind, or with null of any kind. */
    private Field field(String name, Field.@Nullable Kind kind) {
        Field field = schema.field(name);
        if (field == null) {
            throw new CommandException("ERR Unknown field " + Arguments.quote(name));
        }
        if (kind != null && field.kind() != kind) {
            throw new CommandException(
                    "ERR Expected a "
                            + kind
                            + " field, but "
                            + Arguments.quote(name)
                            + " is "
                            + field.kind());
        }
        if (field.has(Field.Option.NOINDEX)) {
            throw new CommandException(
                    "ERR the field "
                            + Arguments.quote(name)
                            + " has NOINDEX, and cannot be searched");
        }
        return field;
    }

    private static Field require(Field field, Field.Option option) {
        if (!field.has(option)) {
            throw new CommandException(
                    "ERR this query needs the field "
                            + Arguments.quote(field.name())
                            + " to be defined with "
                            + option);
        }
        return field;
    }
}
