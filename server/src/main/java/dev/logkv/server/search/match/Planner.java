package dev.logkv.server.search.match;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Form;
import dev.logkv.server.search.index.Kind;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.search.index.Stemmer;
import dev.logkv.server.search.index.VectorSpace;
import dev.logkv.server.search.query.Query;
import dev.logkv.server.search.query.QueryParser;
import dev.logkv.server.type.geo.Area;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Resolves one {@link Query} against an index: its fields, stop words and stems. */
final class Planner {

    /** The most index terms that a query may read, with all its fields and stems. */
    private static final int HEADS_MAX = 2 * QueryParser.TERMS_MAX;

    /** The estimated heap size of a condition on an index term, without that term. */
    private static final int HEAD_BYTES = 192;

    /** The estimated heap size of a fuzzy word's automaton, for each of its bytes. */
    private static final int AUTOMATON_BYTES = 16 << 10;

    private static final Condition NOTHING = new Condition.Or(List.of());

    private final IndexReader index;
    private final Schema schema;
    private final @Nullable Stemmer stemmer;
    private final Map<String, Nearness> distances = new LinkedHashMap<>();
    private Query.Scoped scope =
            new Query.Scoped(new Query.All(), List.of(), Query.Scoped.ANY_SLOP, false);
    private int heads;
    private boolean isNegated;
    private boolean hasWords;

    /** Creates a planner, which does not stem words if the stemmer is null. */
    Planner(IndexReader index, @Nullable Stemmer stemmer) {
        this.index = index;
        schema = index.schema();
        this.stemmer = stemmer;
    }

    /** Returns whether the query looks for words, other than to exclude them. */
    boolean hasWords() {
        return hasWords;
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
                new Nearness(index, field(target.field(), VectorSpace.class), target.vector());
        distances.putIfAbsent(target.alias(), nearness);
        return nearness;
    }

    /**
     * Returns a field of a kind. With {@code NOINDEX}, it has no postings, and so matches nothing.
     */
    Field field(String name, Class<? extends Kind> kind) {
        Field field = schema.field(name);
        if (field == null) {
            throw new CommandException("ERR Unknown field " + Arguments.quote(name));
        }
        if (!kind.isInstance(field.kind())) {
            throw new CommandException(
                    "ERR Expected a "
                            + Kind.nameOf(kind)
                            + " field, but "
                            + Arguments.quote(name)
                            + " is "
                            + Kind.nameOf(field.kind().getClass()));
        }

        return field;
    }

    /** Returns a query's condition, or null if it has only stop words. */
    private @Nullable Condition resolve(Query query) {
        return switch (query) {
            case Query.All _ -> new Condition.All();
            case Query.And(List<Query> parts) -> and(resolveAll(parts));
            case Query.Keys(List<String> names) ->
                    new Condition.Keys(
                            index.setOf(
                                    names.stream()
                                            .mapToLong(index::numberOf)
                                            .filter(number -> number != 0)
                                            .toArray()));
            case Query.Scoped scoped -> {
                scope = scoped;
                yield plan(scoped.part());
            }
            case Query.Or(List<Query> parts) -> {
                List<Condition> resolved = resolveAll(parts);
                yield resolved.isEmpty() ? null : or(resolved);
            }
            case Query.Not(Query part) -> {
                isNegated = !isNegated;
                Condition excluded = wrap(part, Condition.Not::new);
                isNegated = !isNegated;
                yield excluded;
            }
            case Query.Optional(Query part) -> wrap(part, Condition.Optional::new);
            case Query.Weighted(Query part, double weight) ->
                    wrap(part, inner -> new Condition.Weighted(inner, weight));
            case Query.Word(List<String> fields, Query.Term term) -> word(textFields(fields), term);
            case Query.Phrase(List<String> fields, List<String> words) ->
                    phrase(textFields(fields), words);
            case Query.Tags(String name, List<Query.Term> tags) -> {
                Field field = field(name, Kind.Tag.class);
                yield or(tags.stream().distinct().map(tag -> tag(field, tag)).toList());
            }
            case Query.Between(String name, double low, double high) -> {
                Field field = field(name, Kind.Numeric.class);
                yield low > high ? NOTHING : new Condition.Between(field, low, high, null);
            }
            case Query.Near(String name, Area area) -> {
                Field field = field(name, Kind.Geo.class);
                yield or(
                        area.cells().stream()
                                .<Condition>map(cell ->
                                        new Condition.Between(field, cell.low(), cell.high(), area))
                                .toList());
            }
            case Query.Missing(String name) ->
                    new Condition.Missing(
                            require(field(name, Kind.class), Field.Option.INDEXMISSING));
            case Query.Within(Query.Target target, double radius) ->
                    new Condition.Within(nearness(target), radius);
            case Query.Nearest _ -> throw new IllegalArgumentException("KNN is not a condition");
        };
    }

    private @Nullable Condition wrap(Query part, UnaryOperator<Condition> wrapper) {
        Condition inner = resolve(part);
        return inner == null ? null : wrapper.apply(inner);
    }

    private List<Condition> resolveAll(List<Query> parts) {
        var resolved = new ArrayList<Condition>();
        for (Query part : parts) {
            Condition condition = resolve(part);
            if (condition != null) {
                resolved.add(condition);
            }
        }
        return resolved;
    }

    private @Nullable Condition and(List<Condition> parts) {
        var flat = new ArrayList<Condition>();
        for (Condition part : parts) {
            Condition plain = part instanceof Condition.Close close ? close.all() : part;
            flat.addAll(
                    plain instanceof Condition.And(List<Condition> inner) ? inner : List.of(part));
        }
        if (flat.size() < 2) {
            return flat.isEmpty() ? null : flat.getFirst();
        }
        var all = new Condition.And(flat);
        return scope.slop() == Query.Scoped.ANY_SLOP && !scope.isOrdered()
                ? all
                : new Condition.Close(all, scope.slop(), scope.isOrdered());
    }

    private static Condition or(List<Condition> parts) {
        return parts.size() == 1 ? parts.getFirst() : new Condition.Or(parts);
    }

    /**
     * As in Redis, a word also matches the words that have its stem, that stem itself, and in a
     * phonetic field the words with its sound.
     */
    private @Nullable Condition word(List<Field> fields, Query.Term term) {
        if (term.isExact() && schema.stopWords().contains(term.text())) {
            return null;
        }
        hasWords |= !isNegated;
        if (!term.isExact()) {
            return pattern(fields, term);
        }
        var forms = new ArrayList<>(List.of(term(fields, term.text(), Form.WORD)));
        List<Field> stemmed = fields.stream().filter(Form.STEM::isIn).toList();
        if (stemmer != null && !stemmed.isEmpty()) {
            String stem = stemmer.stem(term.text());
            forms.add(term(stemmed, stem, Form.STEM));
            if (!stem.equals(term.text())) {
                forms.add(term(stemmed, stem, Form.WORD));
            }
        }
        List<Field> phonetic = fields.stream().filter(Form.SOUND::isIn).toList();
        if (stemmer != null && !phonetic.isEmpty()) {
            forms.add(term(phonetic, Form.soundOf(term.text()), Form.SOUND));
        }
        return or(forms);
    }

    /** Stop words are left out of a phrase. One that has only stop words matches nothing. */
    private Condition phrase(List<Field> fields, List<String> words) {
        hasWords |= !isNegated;
        if (words.isEmpty() && fields.size() == 1) {
            var _ = require(fields.getFirst(), Field.Option.INDEXEMPTY);
        }
        List<String> kept =
                words.isEmpty()
                        ? List.of("")
                        : words.stream()
                                .filter(word -> !schema.stopWords().contains(word))
                                .toList();
        List<Condition> each = kept.stream().map(word -> term(fields, word, Form.WORD)).toList();
        return each.size() <= 1 ? or(each) : new Condition.Phrase(fields, kept);
    }

    private Condition tag(Field field, Query.Term tag) {
        String text = field.fold(tag.text());
        if (!tag.isExact()) {
            return pattern(
                    List.of(field), new Query.Term(text, tag.isOpenLeft(), tag.isOpenRight(), 0));
        }
        return term(
                List.of(text.isEmpty() ? require(field, Field.Option.INDEXEMPTY) : field),
                text,
                Form.WORD);
    }

    private Condition term(List<Field> fields, String text, Form form) {
        count(fields, text);
        return new Condition.Term(fields, text, form);
    }

    private Condition pattern(List<Field> fields, Query.Term term) {
        count(fields, term.text());
        var pattern = new WordPattern(term);
        if (term.edits() > 0) {
            index.effort().spend(256L * term.text().length());
            index.budget().reserve((long) AUTOMATON_BYTES * term.text().length());
        }
        return new Condition.Pattern(fields, pattern);
    }

    private void count(List<Field> fields, String text) {
        heads += fields.size();
        if (heads > HEADS_MAX) {
            throw new CommandException(
                    "ERR the query expands to more than "
                            + HEADS_MAX
                            + " words and tags; name fewer fields");
        }
        index.effort().spend((long) Effort.GET * fields.size());
        index.budget().reserve((long) fields.size() * (HEAD_BYTES + text.length()));
    }

    private List<Field> textFields(List<String> names) {
        List<Field> fields = named(names);
        return scope.fields().isEmpty()
                ? fields
                : fields.stream().filter(named(scope.fields())::contains).toList();
    }

    private List<Field> named(List<String> names) {
        index.effort().spend(names.size());
        return names.isEmpty()
                ? schema.textFields()
                : names.stream().distinct().map(name -> field(name, Kind.Text.class)).toList();
    }

    private static Field require(Field field, Field.Option option) {
        if (!field.has(option)) {
            throw new CommandException(
                    "ERR Use `"
                            + option
                            + "` in field creation for this query on "
                            + Arguments.quote(field.name()));
        }
        return field;
    }
}
