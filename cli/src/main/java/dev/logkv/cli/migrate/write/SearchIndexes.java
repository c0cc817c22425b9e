package dev.logkv.cli.migrate.write;

import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recreates the source's search indexes in the target, from their descriptions in {@code FT.INFO}.
 */
public final class SearchIndexes {
    private static final int DATABASES = 16;

    /** The options of {@code FT.CREATE} by their names in {@code index_definition}. */
    private static final Map<String, String> OPTIONS =
            new TreeMap<>(
                    Map.of(
                            "key_type",
                            "ON",
                            "filter",
                            "FILTER",
                            "default_language",
                            "LANGUAGE",
                            "default_score",
                            "SCORE",
                            "language_field",
                            "LANGUAGE_FIELD",
                            "score_field",
                            "SCORE_FIELD",
                            "payload_field",
                            "PAYLOAD_FIELD"));

    /** The fields that some versions report although the definition has not named them. */
    private static final Set<String> DEFAULT_FIELDS = Set.of("__language", "__score", "__payload");

    private static final Set<String> VECTOR_ATTRIBUTES =
            Set.of(
                    "data_type",
                    "dim",
                    "distance_metric",
                    "M",
                    "ef_construction",
                    "ef_runtime",
                    "epsilon");

    private final Deployment source;
    private final Destination target;
    private final boolean replaces;

    /** The database and the name of each index that the target has got, or already had. */
    private final Set<List<Object>> copied = new HashSet<>();

    private final Set<String> reported = new HashSet<>();

    /**
     * Creates a copier of indexes.
     *
     * @param replaces whether to overwrite another index of the same name in the target
     */
    public SearchIndexes(Deployment source, Destination target, boolean replaces) {
        this.source = source;
        this.target = target;
        this.replaces = replaces;
    }

    /** Copies the indexes, and deletes those of an earlier call that the source no longer has. */
    public void copy() {
        // Redis indexes only database 0, but lists those indexes in every database.
        boolean hasOthers =
                target.progress.retry(() ->
                        new Inventory(source).isLogKV() && source.topology().masters().size() == 1);
        for (int database = 0; database < (hasOthers ? DATABASES : 1); database++) {
            if (target.databases.includes(database)) {
                copy(database);
            }
        }
        source.select(0);
        target.deployment.select(0);
    }

    /** Returns the arguments of {@code FT.CREATE} after the name, with one character per byte. */
    public static List<String> definition(Reply info) {
        var words = new ArrayList<String>();
        Map<String, Reply> definition = info.field("index_definition").fields();
        OPTIONS.forEach((name, option) -> {
            Reply value = definition.get(name);
            if (value != null && !DEFAULT_FIELDS.contains(word(value))) {
                words.addAll(List.of(option, word(value)));
            }
        });
        addList(words, "PREFIX", definition.get("prefixes"));
        addList(words, "STOPWORDS", info.fields().get("stopwords_list"));
        words.add("SCHEMA");
        info.field("attributes")
                .list()
                .forEach(attribute ->
                        addField(
                                words,
                                attribute.list().stream().map(SearchIndexes::word).iterator()));
        return words;
    }

    private void copy(int database) {
        source.select(database);
        Set<String> names = target.progress.retry(this::sourceNames);
        for (List<Object> index : List.copyOf(copied)) {
            String name = (String) index.getLast();
            if (index.getFirst().equals(database)
                    && !names.contains(name)
                    && target.select(database)) {
                attempt(name, () -> call(target.deployment, "FT.DROPINDEX", name, List.of()));
                copied.remove(index);
            }
        }
        for (String name : names) {
            if (target.select(database)) {
                attempt(name, () -> create(database, name));
            }
        }
    }

    private Set<String> sourceNames() {
        var names = new TreeSet<String>();
        try {
            source.callMasters("FT._LIST")
                    .forEach(list -> list.list().forEach(name -> names.add(word(name))));
        } catch (Refusal e) {
            if (e.reason().contains("NOPERM") && reported.add("")) {
                target.progress.warn(
                        "the source denies FT._LIST; any search indexes that it has are not copied");
            }
        }
        return names;
    }

    private void create(int database, String name) {
        Reply info = call(source, "FT.INFO", name, List.of());
        if (info.refusal() != null && !sourceNames().contains(name)) {
            return; // it was dropped since it was listed
        }
        List<String> words = definition(info);
        Reply existing = call(target.deployment, "FT.INFO", name, List.of());
        if (existing.refusal() != null || !definition(existing).equals(words)) {
            if (existing.refusal() == null
                    && !replaces
                    && !copied.contains(List.<Object>of(database, name))) {
                throw new Refusal(
                        "the target has a different index with this name; --replace overwrites it");
            } else if (existing.refusal() == null) {
                call(target.deployment, "FT.DROPINDEX", name, List.of()).check();
            }
            call(target.deployment, "FT.CREATE", name, words).check();
        }
        copied.add(List.of(database, name));
    }

    private void attempt(String name, Runnable change) {
        try {
            target.progress.repeat(change);
        } catch (Refusal e) {
            if (reported.add(name + "\0")) {
                target.report.add(
                        Kind.NOT_COPIED,
                        Subject.SOURCE,
                        "the search index " + Subject.quote(Text.bytes(name)) + ": " + e.reason());
            }
        }
    }

    private static Reply call(Deployment side, String command, String name, List<String> words) {
        return side.call(
                side.topology().masters().iterator().next(),
                Stream.concat(Stream.of(command, name), words.stream()).map(Text::bytes).toArray());
    }

    private static void addList(List<String> words, String option, @Nullable Reply list) {
        if (list != null) {
            words.addAll(List.of(option, Integer.toString(list.list().size())));
            list.list().forEach(element -> words.add(word(element)));
        }
    }

    /** Adds a field. What is not known here is passed on, so that the target refuses it. */
    private static void addField(List<String> words, Iterator<String> description) {
        var vector = new ArrayList<String>();
        int vectorPosition = -1;
        while (description.hasNext()) {
            String key = description.next();
            switch (description.hasNext() ? key : "") {
                case "identifier", "type" -> words.add(description.next());
                case "attribute" -> words.addAll(List.of("AS", description.next()));
                case "algorithm" -> {
                    words.add(description.next());
                    vectorPosition = words.size();
                }
                case "SEPARATOR" -> {
                    String separator = description.next();
                    words.addAll(separator.isEmpty() ? List.of() : List.of(key, separator));
                }
                case String name when VECTOR_ATTRIBUTES.contains(name) ->
                        vector.addAll(
                                List.of(
                                        name.equals("data_type") ? "TYPE" : name,
                                        description.next()));
                default -> words.add(key);
            }
        }
        if (vectorPosition >= 0) {
            vector.addFirst(Integer.toString(vector.size()));
            words.addAll(vectorPosition, vector);
        }
    }

    private static String word(Reply reply) {
        return reply.value() instanceof Long ? reply.text() : Text.of(reply.bytes());
    }
}
