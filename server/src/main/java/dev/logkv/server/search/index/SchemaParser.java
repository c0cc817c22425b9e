package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.json.JsonPath;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the arguments of {@code FT.CREATE}. They are also an index's stored definition, so what is
 * accepted once must always be accepted, with the same meaning.
 */
public final class SchemaParser {
    private static final int FIELDS_MAX = 1024;

    /** Options that only save memory or time in Redis. */
    private static final Set<String> INDEX_HINTS = Set.of("MAXTEXTFIELDS", "NOFIELDS", "NOFREQS");

    private static final Set<String> VECTOR_HINTS =
            Set.of("M", "EF_CONSTRUCTION", "EF_RUNTIME", "EPSILON", "INITIAL_CAP", "BLOCK_SIZE");

    private final Keyspace keyspace;
    private final Arguments arguments;
    private Type type = Type.HASH;

    private SchemaParser(Keyspace keyspace, List<String> words) {
        this.keyspace = keyspace;
        arguments = new Arguments(words);
    }

    /**
     * Parses the words after an index's name.
     *
     * @throws CommandException if they are not valid
     */
    public static Schema parse(Keyspace keyspace, List<String> words) {
        return new SchemaParser(keyspace, words).schema();
    }

    private Schema schema() {
        List<String> prefixes = List.of();
        double score = 1;
        String language = "english";
        Set<String> stopWords = Words.STOP_WORDS;
        boolean skipsScan = false;
        boolean allowsExcerpts = true;
        while (!arguments.accept("SCHEMA")) {
            if (!arguments.hasNext()) {
                throw new CommandException("ERR No schema found");
            }
            String option = arguments.keyword("FT.CREATE");
            switch (option) {
                case "ON" ->
                        type =
                                named(
                                        option,
                                        arguments.keyword(option),
                                        new Type[] {Type.HASH, Type.JSON});
                case "PREFIX" -> prefixes = List.copyOf(arguments.list(option));
                case "SKIPINITIALSCAN" -> skipsScan = true;
                case "NOHL", "NOOFFSETS" -> allowsExcerpts = false;
                case "SCORE" -> score = arguments.amount(option);
                case "LANGUAGE" -> language = Stemmer.language(arguments.next(option));
                case "STOPWORDS" ->
                        stopWords =
                                arguments.list(option).stream()
                                        .map(Words::lowerCase)
                                        .collect(Collectors.toUnmodifiableSet());
                default -> {
                    if (!INDEX_HINTS.contains(option)) {
                        throw Arguments.unsupported("the option " + Arguments.quote(option));
                    }
                }
            }
        }
        if (prefixes.stream().anyMatch(prefix -> prefix.length() > Names.PREFIX_BYTES)) {
            throw new CommandException(
                    "ERR a prefix can have at most " + Names.PREFIX_BYTES + " bytes");
        }
        return new Schema(
                type,
                prefixes.isEmpty() ? List.of("") : prefixes,
                score,
                language,
                stopWords,
                skipsScan,
                allowsExcerpts,
                fields());
    }

    private List<Field> fields() {
        var byName = new LinkedHashMap<String, Field>();
        do {
            if (byName.size() == FIELDS_MAX) {
                throw new CommandException(
                        "ERR an index can have at most " + FIELDS_MAX + " fields");
            }
            Field field = field(byName.size());
            if (byName.put(field.name(), field) != null) {
                throw new CommandException(
                        "ERR Duplicate field in schema - " + Arguments.quote(field.name()));
            }
        } while (arguments.hasNext());
        return List.copyOf(byName.values());
    }

    private Field field(int number) {
        String identifier = arguments.next("SCHEMA");
        String name = arguments.accept("AS") ? arguments.next("AS") : identifier;
        Kind kind = kind("the field " + Arguments.quote(name) + " of type");
        var options = EnumSet.noneOf(Field.Option.class);
        while (true) {
            Field.Option option = option();
            if (option != null) {
                options.add(option);
                if (option == Field.Option.PHONETIC) {
                    checkMatcher(kind, arguments.next("PHONETIC"));
                }
            } else if (kind instanceof Kind.Text && arguments.accept("WEIGHT")) {
                kind = new Kind.Text(arguments.amount("WEIGHT"));
            } else if (kind instanceof Kind.Tag && arguments.accept("SEPARATOR")) {
                kind = new Kind.Tag(arguments.next("SEPARATOR"));

            } else {
                break;
            }
        }
        if (kind instanceof Kind.Tag(String separator) && separator.length() > 1) {
            throw new CommandException("ERR SEPARATOR must be a single character");
        }
        JsonPath path = type == Type.JSON ? JsonPath.parse(keyspace, Text.bytes(identifier)) : null;
        return new Field(
                number, identifier, name, kind, Collections.unmodifiableSet(options), path);
    }

    /** As in Redis, the language of a matcher has no effect. */
    private static void checkMatcher(Kind kind, String matcher) {
        if (!(kind instanceof Kind.Text) || !matcher.matches("dm:(en|fr|pt|es)")) {
            throw new CommandException(
                    "ERR PHONETIC needs a TEXT field, and dm:en, dm:fr, dm:pt or dm:es");
        }
    }

    private Kind kind(String subject) {
        return switch (arguments.keyword(subject)) {
            case "TAG" -> new Kind.Tag(type == Type.HASH ? "," : "");
            case "NUMERIC" -> new Kind.Numeric();
            case "GEO" -> new Kind.Geo();
            case "TEXT" -> new Kind.Text(1);
            case "VECTOR" -> space();
            case String other ->
                    throw Arguments.unsupported(subject + " " + Arguments.quote(other));
        };
    }

    private Field.@Nullable Option option() {
        for (Field.Option option : Field.Option.values()) {
            if (arguments.accept(option.name())) {
                return option;
            }
        }
        return null;
    }

    private VectorSpace space() {
        String algorithm = arguments.keyword("VECTOR");
        if (!algorithm.equals("FLAT") && !algorithm.equals("HNSW")) {
            throw Arguments.unsupported("the algorithm " + Arguments.quote(algorithm));
        }
        var attributes = new Arguments(arguments.list(algorithm));
        String numbers = null;
        int dimensions = 0;
        VectorSpace.Metric metric = null;
        while (attributes.hasNext()) {
            String name = attributes.keyword(algorithm);
            switch (name) {
                case "TYPE" -> numbers = attributes.keyword(name);
                case "DIM" -> dimensions = attributes.count(name, VectorSpace.DIMENSIONS_MAX);
                case "DISTANCE_METRIC" ->
                        metric = named(name, attributes.keyword(name), VectorSpace.Metric.values());
                case String hint when VECTOR_HINTS.contains(hint) -> attributes.amount(hint);
                default ->
                        throw Arguments.unsupported(
                                "the vector attribute " + Arguments.quote(name));
            }
        }
        if (numbers == null || dimensions == 0 || metric == null) {
            throw new CommandException(
                    "ERR a vector field needs TYPE, DISTANCE_METRIC and a positive DIM");
        }
        if (!numbers.equals("FLOAT32") && !numbers.equals("FLOAT64")) {
            throw Arguments.unsupported("TYPE " + Arguments.quote(numbers));
        }
        return new VectorSpace(algorithm, numbers.equals("FLOAT64"), dimensions, metric);
    }

    private static <E extends Enum<E>> E named(String subject, String word, E[] choices) {
        return Stream.of(choices)
                .filter(choice -> choice.name().equals(word))
                .findAny()
                .orElseThrow(() -> Arguments.unsupported(subject + " " + Arguments.quote(word)));
    }
}
