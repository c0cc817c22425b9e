package dev.logkv.cli.plan;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.engine.tool.StoredCodecs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Checks the order of the key columns against the names of the parts of a typed bucket's key. */
final class KeyOrder {

    private static final Pattern WORD_BREAK =
            Pattern.compile("[^\\p{L}\\p{N}]+|(?<=\\p{Ll})(?=\\p{Lu})");

    private KeyOrder() {}

    /**
     * Refuses key columns whose names suggest that they would swap the parts of a composite key.
     */
    static void check(List<String> columns, StoredCodecs.Type keys) {
        List<String> named = inOrderOfNames(columns, keys);
        if (!named.equals(columns)) {
            throw CommandFailure.usage(
                    "the parts of this bucket's key have another order; use --key %s, or --key-as-listed if your order is intended"
                            .formatted(String.join(",", named)));
        }
    }

    /**
     * Returns the key columns in the order that their names suggest. If every part has a column of
     * its name, that decides. Otherwise, columns such as {@code product_id} and {@code order_id}
     * change places if each shares more words with the other's part than with its own.
     */
    private static List<String> inOrderOfNames(List<String> columns, StoredCodecs.Type keys) {
        List<String> parts = keys.components().stream().map(StoredCodecs.Type::name).toList();
        for (String prefix : List.of("", "_key_")) {
            List<String> named =
                    parts.stream()
                            .map(part -> Components.find(prefix + part, columns))
                            .filter(Objects::nonNull)
                            .toList();
            if (named.size() == columns.size() && named.containsAll(columns)) {
                return named;
            }
        }
        if (parts.size() != columns.size()) {
            return columns;
        }
        var ordered = new ArrayList<>(columns);
        for (int i = 0; i < parts.size(); i++) {
            for (int j = 0; j < parts.size(); j++) {
                if (sharedWords(ordered.get(j), parts.get(i))
                                > sharedWords(ordered.get(i), parts.get(i))
                        && sharedWords(ordered.get(j), parts.get(i))
                                > sharedWords(ordered.get(j), parts.get(j))) {
                    Collections.swap(ordered, i, j);
                }
            }
        }
        // One similar name is weak evidence: a part 'id' resembles many columns.
        long improved =
                IntStream.range(0, parts.size())
                        .filter(i ->
                                sharedWords(ordered.get(i), parts.get(i))
                                        > sharedWords(columns.get(i), parts.get(i)))
                        .count();
        return improved > 1 ? ordered : columns;
    }

    private static long sharedWords(String column, String part) {
        return words(column).stream().filter(words(part)::contains).count();
    }

    private static List<String> words(String name) {
        return WORD_BREAK
                .splitAsStream(name)
                .filter(word -> !word.isEmpty())
                .map(word -> word.toLowerCase(Locale.ROOT))
                .toList();
    }
}
