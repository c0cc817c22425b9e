package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Translates the state of Redis's search module into index definitions. An option that LogKV lacks
 * is kept, so that {@code FT.CREATE} refuses it. See docs/format/rdb.md.
 */
final class SearchModule {
    static final String TYPE = "ft_index0";

    private static final int VERSION_MIN = 18;
    private static final int VERSION_MAX = 29;
    private static final int FIRST_VERSION_WITH_INDEX_ALL = 24;

    // The flags of an index.
    private static final long HAS_STOP_WORDS = 0x8;
    private static final long HAS_SYNONYMS = 0x100;
    private static final long IS_TEMPORARY = 0x200;

    private static final long CASE_SENSITIVE = 0x1;
    private static final long TIERED = 2;

    /** The options of a field by their bits. The empty ones are internal to Redis. */
    private static final List<String> OPTIONS =
            List.of(
                    "SORTABLE,NOSTEM,NOINDEX,PHONETIC dm:en,,UNF,WITHSUFFIXTRIE,,INDEXEMPTY,INDEXMISSING"
                            .split(","));

    // These are indexed by Redis's numbers for them; the types of fields by their bits.
    private static final List<String> TYPES =
            List.of("TEXT", "NUMERIC", "GEO", "TAG", "VECTOR", "GEOSHAPE");
    private static final List<String> ALGORITHMS = List.of("FLAT", "HNSW", "TIERED", "SVS-VAMANA");
    private static final List<String> NUMBERS =
            List.of("FLOAT32", "FLOAT64", "BFLOAT16", "FLOAT16", "INT8", "UINT8");
    private static final List<String> METRICS = List.of("L2", "IP", "COSINE");
    private static final List<String> LANGUAGES =
            List.of(
                    "english arabic basque catalan chinese danish dutch finnish french german greek hindi hungarian italian indonesian irish lithuanian nepali norwegian portuguese romanian russian spanish swedish tamil turkish armenian serbian yiddish"
                            .split(" "));

    private final RdbInput input;
    private final int version;

    private SearchModule(RdbInput input, int version) {
        this.input = input;
        this.version = version;
    }

    /** Reads the module's tagged fields, which must be well-formed. */
    static RdbFile.Indexes read(RdbInput fields, int version) {
        var module = new SearchModule(fields, version);
        var indexes = new ArrayList<RdbIndex>();
        String name = "";
        try {
            module.number(); // whether the state precedes the keys
            for (long left = module.number(); left != 0; left--) {
                name = module.name();
                indexes.add(module.index(name));
            }
            require(fields.peek() == Codes.FIELDS_END, module.unknownForm());
            return new RdbFile.Indexes(indexes, null);
        } catch (RdbException e) {
            return new RdbFile.Indexes(
                    indexes, new RdbFile.Obstacle(name, String.valueOf(e.getMessage())));
        }
    }

    private RdbIndex index(String name) {
        require(version >= VERSION_MIN && version <= VERSION_MAX, unknownForm());
        long flags = number();
        require((flags & HAS_SYNONYMS) == 0, "it has synonyms, which are not supported");
        var schema = new ArrayList<>(List.of("SCHEMA"));
        for (long left = number(); left != 0; left--) {
            field(schema);
        }
        var words = new ArrayList<>(List.of("ON", name()));
        addList(words, "PREFIX", list(this::name));
        for (String option : List.of("FILTER", "LANGUAGE_FIELD", "SCORE_FIELD", "PAYLOAD_FIELD")) {
            String value = number() == 0 ? null : name();
            // Some versions store the default names of these fields.
            if (value != null && !value.matches("__(language|score|payload)")) {
                words.addAll(List.of(option, value));
            }
        }
        words.addAll(List.of("SCORE", real(), "LANGUAGE", choice(LANGUAGES, number())));
        if (version >= FIRST_VERSION_WITH_INDEX_ALL) {
            number();
        }
        if ((flags & HAS_STOP_WORDS) != 0) {
            addList(words, "STOPWORDS", list(this::string));
        }
        long timeout = number();
        if ((flags & IS_TEMPORARY) != 0) {
            words.addAll(List.of("TEMPORARY", Long.toString(timeout / 1000)));
        }
        words.addAll(schema);
        return new RdbIndex(0, name, words, list(this::name));
    }

    private void field(List<String> words) {
        String name = name();
        words.addAll(List.of(number() == 0 ? name : name(), "AS", name));
        long types = number();
        require(Long.bitCount(types) == 1, unknownForm());
        String type = choice(TYPES, Long.numberOfTrailingZeros(types));
        long options = number();
        require(options >>> OPTIONS.size() == 0, unknownForm());
        number(); // the position among the sortable fields
        words.add(type);
        switch (type) {
            case "TEXT" -> {
                number(); // the field's id
                words.addAll(List.of("WEIGHT", real()));
            }
            case "TAG" -> {
                boolean isCaseSensitive = (number() & CASE_SENSITIVE) != 0;
                String separator = name();
                words.addAll(separator.isEmpty() ? List.of() : List.of("SEPARATOR", separator));
                words.addAll(isCaseSensitive ? List.of("CASESENSITIVE") : List.of());
            }
            case "VECTOR" -> vector(words);
            default -> {}
        }
        IntStream.range(0, OPTIONS.size())
                .filter(bit -> (options >>> bit & 1) != 0 && !OPTIONS.get(bit).isEmpty())
                .forEach(bit -> words.addAll(List.of(OPTIONS.get(bit).split(" "))));
        // The remaining numbers only tune Redis's structures, and differ between its versions.
        while (input.peek() != Codes.FIELD_STRING) {
            if (input.peek() == Codes.FIELD_DOUBLE) {
                real();
            } else {
                number();
            }
        }
    }

    private void vector(List<String> words) {
        number(); // the size of a vector
        long algorithm = number();
        if (algorithm == TIERED) {
            algorithm = number();
            number(); // a threshold for moving vectors between the tiers
        }
        words.addAll(List.of(choice(ALGORITHMS, algorithm), "6"));
        words.addAll(List.of("TYPE", choice(NUMBERS, number()), "DIM", Long.toString(number())));
        words.addAll(List.of("DISTANCE_METRIC", choice(METRICS, number())));
    }

    private static void addList(List<String> words, String option, List<String> list) {
        words.addAll(List.of(option, Integer.toString(list.size())));
        words.addAll(list);
    }

    private List<String> list(Supplier<String> element) {
        var list = new ArrayList<String>();
        for (long left = number(); left != 0; left--) {
            list.add(element.get());
        }
        return list;
    }

    private String choice(List<String> choices, long number) {
        require(number >= 0 && number < choices.size(), unknownForm());
        return choices.get((int) number);
    }

    private long number() {
        int tag = input.next();
        require(tag == Codes.FIELD_UNSIGNED || tag == Codes.FIELD_SIGNED, unknownForm());
        return input.length();
    }

    private String real() {
        require(input.next() == Codes.FIELD_DOUBLE, unknownForm());
        return Double.toString(Double.longBitsToDouble(input.signed(Double.BYTES)));
    }

    private String string() {
        require(input.next() == Codes.FIELD_STRING, unknownForm());
        return Text.of(input.string());
    }

    /** Reads a string without the zero byte that may end it. */
    private String name() {
        String text = string();
        return text.endsWith("\0") ? text.substring(0, text.length() - 1) : text;
    }

    private String unknownForm() {
        return "its encoding, of version " + version + ", is not supported";
    }
}
