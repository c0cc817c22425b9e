package dev.logkv.cli.migrate.write;

import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.server.resp.Text;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parsed definition of a search index, from the {@code FT.INFO} of Redis, valkey-search or
 * LogKV. Defaults are left out. Whatever is not known here is kept, so that the target refuses it.
 * Each character of the texts is one byte.
 *
 * @param options the arguments of each option of {@code FT.CREATE}
 * @param fields the words of each field, by those words without the tuning
 */
public record IndexDescription(
        SortedMap<String, List<String>> options, Map<List<String>, List<String>> fields) {

    /** The options of {@code FT.CREATE}, by their names in the reply. */
    private static final Map<String, String> OPTIONS =
            Map.of(
                    "key_type", "ON",
                    "filter", "FILTER",
                    "default_language", "LANGUAGE",
                    "language", "LANGUAGE",
                    "default_score", "SCORE",
                    "language_field", "LANGUAGE_FIELD",
                    "score_field", "SCORE_FIELD",
                    "payload_field", "PAYLOAD_FIELD",
                    "punctuation", "PUNCTUATION",
                    "min_stem_size", "MINSTEMSIZE");

    /** The options with their defaults, which some servers report. */
    private static final Set<String> DEFAULTS =
            Set.of(
                    "LANGUAGE english",
                    "SCORE 1.0",
                    "LANGUAGE_FIELD __language",
                    "SCORE_FIELD __score",
                    "PAYLOAD_FIELD __payload",
                    "PUNCTUATION ,.<>{}[]\"':;!@#$%^&*()-+=~/\\|?",
                    "MINSTEMSIZE 4");

    /** The default stop words, which only valkey-search lists. */
    private static final List<String> STOP_WORDS =
            List.of(
                    "a an and are as at be but by for if in into is it no not of on or such that the their then there these they this to was will with"
                            .split(" "));

    private static final Pattern TUNING =
            Pattern.compile("(?i)m|ef_construction|ef_runtime|epsilon");

    /** The properties of a field that have no effect on a query. */
    private static final Pattern WITHOUT_EFFECT =
            Pattern.compile("(?i)rerank|size|capacity|block_size|user_indexed_memory");

    /**
     * Parses a reply.
     *
     * @param isPhonetic tells by its name whether a text field is phonetic, which Redis does not
     *     report
     */
    public static IndexDescription of(Reply info, Predicate<String> isPhonetic) {
        Map<String, Reply> all = new HashMap<>(info.fields());
        all.putAll(info.field("index_definition").fields());
        var options = new TreeMap<String, List<String>>();
        OPTIONS.forEach((name, option) -> {
            String value = all.containsKey(name) ? word(all.get(name)) : "";
            value = option.equals("SCORE") ? number(value) : value;
            if (!value.isEmpty() && !DEFAULTS.contains(option + " " + value)) {
                options.put(option, List.of(value));
            }
        });
        List<String> prefixes = sorted(all.get("prefixes"), List.of(""));
        if (!prefixes.isEmpty() && !prefixes.contains("")) {
            options.put("PREFIX", counted(prefixes));
        }
        List<String> stopWords =
                sorted(all.getOrDefault("stopwords_list", all.get("stop_words")), STOP_WORDS);
        if (!stopWords.equals(STOP_WORDS)) {
            options.put("STOPWORDS", counted(stopWords));
        }
        boolean isJson = List.of("JSON").equals(options.get("ON"));
        var fields = new LinkedHashMap<List<String>, List<String>>();
        for (Reply field : info.field("attributes").list()) {
            List<String> words = field(field, isJson, false);
            if (words.get(3).equals("TEXT")
                    && (words.subList(4, words.size()).remove("PHONETIC")
                            || isPhonetic.test(words.get(2)))) {
                words.addAll(4, List.of("PHONETIC", "dm:en"));
            }
            fields.put(words, words.get(3).equals("VECTOR") ? field(field, isJson, true) : words);
        }
        return new IndexDescription(options, fields);
    }

    /** Returns whether two indexes are equal but for their tuning and the order of their fields. */
    public boolean matches(IndexDescription other) {
        return options.equals(other.options) && fields.keySet().equals(other.fields.keySet());
    }

    /** Returns the arguments of {@code FT.CREATE} after the name. */
    public List<String> words() {
        var words = new ArrayList<String>();
        options.forEach((option, arguments) -> {
            words.add(option);
            words.addAll(arguments);
        });
        words.add("SCHEMA");
        fields.values().forEach(words::addAll);
        return words;
    }

    static String word(Reply reply) {
        return reply.value() instanceof Long ? reply.text() : Text.of(reply.bytes());
    }

    private static List<String> field(Reply description, boolean isJson, boolean isTuned) {
        var tuning = new ArrayList<String>();
        var properties = new HashMap<String, String>();
        var flags = new TreeSet<String>();
        Deque<String> rest = new ArrayDeque<>(flatten(description).toList());
        while (!rest.isEmpty()) {
            String key = rest.remove();
            String value = Objects.requireNonNullElse(rest.peek(), "");
            if (TUNING.matcher(key).matches()) {
                tuning.addAll(isTuned ? List.of(key, value) : List.of());
                rest.poll();
            } else if (WITHOUT_EFFECT.matcher(key).matches()) {
                rest.poll();
            } else if (key.matches(
                            "identifier|attribute|type|SEPARATOR|WEIGHT|data_type|dim|dimensions|distance_metric|name")
                    || (key.equals("algorithm") && !value.equals("name"))) {
                properties.put(
                        key.replace("dimensions", "dim").replace("name", "algorithm"), value);
                rest.poll();
            } else if (value.matches("[01]")) { // valkey-search lists every flag
                if (rest.remove().equals("1")) {
                    flags.add(key.replace("_", ""));
                }
            } else if (!key.matches(
                    "index|algorithm")) { // these precede valkey-search's nested lists
                flags.add(key);
            }
        }
        UnaryOperator<String> property = name -> properties.getOrDefault(name, "");
        String type = property.apply("type");
        var words =
                new ArrayList<>(
                        List.of(
                                property.apply("identifier"),
                                "AS",
                                property.apply("attribute"),
                                type));
        if (type.equals("VECTOR")) {
            words.addAll(
                    List.of(
                            property.apply("algorithm"),
                            Integer.toString(6 + tuning.size()),
                            "TYPE",
                            property.apply("data_type")));
            words.addAll(
                    List.of(
                            "DIM",
                            property.apply("dim"),
                            "DISTANCE_METRIC",
                            property.apply("distance_metric")));
            words.addAll(tuning);
        } else if (type.equals("TEXT")) {
            words.addAll(List.of("WEIGHT", number(properties.getOrDefault("WEIGHT", "1"))));
        } else if (!property.apply("SEPARATOR").isEmpty()) {
            words.addAll(List.of("SEPARATOR", property.apply("SEPARATOR")));
        }
        // Redis adds UNF where nothing is normalized anyway, and wants it right after SORTABLE.
        boolean keepsCase =
                flags.remove("UNF")
                        && !isJson
                        && type.matches("TEXT|TAG")
                        && !flags.contains("CASESENSITIVE");
        boolean isSortable = flags.remove("SORTABLE");
        boolean isUnindexed = flags.remove("NOINDEX");
        words.addAll(flags);
        words.addAll(
                !isSortable
                        ? List.of()
                        : keepsCase ? List.of("SORTABLE", "UNF") : List.of("SORTABLE"));
        words.addAll(isUnindexed ? List.of("NOINDEX") : List.of());
        return words;
    }

    private static Stream<String> flatten(Reply reply) {
        return reply.value() instanceof List
                ? reply.list().stream().flatMap(IndexDescription::flatten)
                : Stream.of(word(reply));
    }

    private static List<String> sorted(@Nullable Reply list, List<String> ifAbsent) {
        return list == null ? ifAbsent : flatten(list).distinct().sorted().toList();
    }

    private static List<String> counted(List<String> list) {
        return Stream.concat(Stream.of(Integer.toString(list.size())), list.stream()).toList();
    }

    private static String number(String text) {
        try {
            return Double.toString(Double.parseDouble(text));
        } catch (NumberFormatException _) {
            return text;
        }
    }
}
