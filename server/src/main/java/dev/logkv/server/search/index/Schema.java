package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.keyspace.Type;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What an index covers. Immutable.
 *
 * @param type hashes or JSON documents
 * @param prefixes those of the covered keys; a single empty one for all keys
 * @param score the factor for every document's score
 * @param skipsScan whether the keys that existed before the index are left out until they change
 * @param allowsExcerpts whether searches may highlight and summarize
 */
public record Schema(
        Type type,
        List<String> prefixes,
        double score,
        String language,
        Set<String> stopWords,
        boolean skipsScan,
        boolean allowsExcerpts,
        List<Field> fields) {
    /** Returns whether the index has a prefix of a key's name. */
    public boolean covers(byte[] name) {
        for (String prefix : prefixes) {
            int same = 0;
            while (same < prefix.length()
                    && same < name.length
                    && prefix.charAt(same) == (name[same] & 0xff)) {
                same++;
            }
            if (same == prefix.length()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the field that queries call by a name, or null. */
    public @Nullable Field field(String name) {
        for (Field field : fields) {
            if (field.name().equals(name)) {
                return field;
            }
        }
        return null;
    }

    public boolean hasDefaultStopWords() {
        return stopWords.equals(Words.STOP_WORDS);
    }

    /** Returns the fields that have words. */
    public List<Field> textFields() {
        return fields.stream()
                .filter(field -> field.isText() && !field.has(Field.Option.NOINDEX))
                .toList();
    }

    /** Returns the version of the {@link Layout} that a release must know to parse the schema. */
    int layout() {
        return skipsScan
                        || fields.stream()
                                .anyMatch(field ->
                                        field.kind() instanceof Kind.Geo
                                                || field.has(Field.Option.PHONETIC))
                ? Layout.EXTENDED_SEARCH_VERSION
                : Layout.SEARCH_VERSION;
    }
}
