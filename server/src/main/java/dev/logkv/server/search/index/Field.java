package dev.logkv.server.search.index;

import dev.logkv.server.type.json.JsonPath;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A field of a {@link Schema}.
 *
 * @param number its position in the schema
 * @param identifier the hash's field, or the JSON path
 * @param name what queries call it
 * @param path null in an index on hashes
 * @param separator the byte between tags, or an empty string
 * @param space null unless it is a vector
 */
public record Field(
        int number,
        String identifier,
        String name,
        Kind kind,
        Set<Option> options,
        @Nullable JsonPath path,
        double weight,
        String separator,
        @Nullable VectorSpace space) {
    /** The type of a field. */
    public enum Kind {
        TAG,
        NUMERIC,
        TEXT,
        VECTOR
    }

    /** A keyword of a field's definition. */
    public enum Option {
        CASESENSITIVE,
        SORTABLE,
        UNF,
        NOSTEM,
        NOINDEX,
        INDEXEMPTY,
        INDEXMISSING
    }

    public boolean has(Option option) {
        return options.contains(option);
    }

    /** Returns a tag as it is indexed and searched. */
    public String normalize(String tag) {
        return has(Option.CASESENSITIVE) ? tag.strip() : Words.lowerCase(tag.strip());
    }
}
