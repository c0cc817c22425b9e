package dev.logkv.cli.record;

import dev.logkv.engine.tool.StoredCodecs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Relates the key columns of an import to the parts of a typed bucket's key. */
public final class KeyParts {

    private static final Pattern WORD_BREAK =
            Pattern.compile("[^\\p{L}\\p{N}]+|(?<=\\p{Ll})(?=\\p{Lu})");

    private KeyParts() {}

    /** Says which column becomes which part of the key. */
    public static String describe(KeyRule rule, StoredCodecs.Type keys) {
        List<StoredCodecs.Type> parts = keys.isCompositeKey() ? rule.partTypes(keys) : List.of();
        var columns = new ArrayList<String>();
        for (String column : rule.columns()) {
            String part = parts.isEmpty() ? "" : parts.get(columns.size()).name();
            String role = part.isEmpty() ? "part " + (columns.size() + 1) : part;
            columns.add("'" + column + (parts.isEmpty() ? "'" : "' as " + role));
        }
        return "the key is the column%s %s"
                .formatted(columns.size() == 1 ? "" : "s", String.join(", ", columns));
    }

    /**
     * Returns the key columns in the order that their names suggest. If every part has a column of
     * its name, that decides. Otherwise, columns such as {@code product_id} and {@code order_id}
     * change places if each shares more words with the other's part than with its own.
     */
    public static List<String> inOrderOfNames(List<String> columns, StoredCodecs.Type keys) {
        List<String> parts = keys.components().stream().map(StoredCodecs.Type::name).toList();
        for (String prefix : List.of("", "_key_")) {
            List<String> named =
                    parts.stream()
                            .map(part -> TypedRows.find(prefix + part, columns))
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
                        .filter(
                                i ->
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
