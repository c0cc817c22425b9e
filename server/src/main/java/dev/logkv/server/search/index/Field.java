package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.hash.HashValue;
import dev.logkv.server.type.json.JsonPath;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A field of a {@link Schema}.
 *
 * @param number its position in the schema
 * @param identifier the hash's field, or the JSON path
 * @param name what queries call it
 * @param path null in an index on hashes
 */
public record Field(
        int number,
        String identifier,
        String name,
        Kind kind,
        Set<Option> options,
        @Nullable JsonPath path) {

    /** A keyword of a field's definition. */
    public enum Option {
        CASESENSITIVE,
        SORTABLE,
        UNF,
        NOSTEM,
        PHONETIC,
        NOINDEX,
        WITHSUFFIXTRIE,
        INDEXEMPTY,
        INDEXMISSING
    }

    public boolean has(Option option) {
        return options.contains(option);
    }

    public boolean isText() {
        return kind instanceof Kind.Text;
    }

    /** Returns a tag in the letter case in which it is indexed and searched. */
    public String fold(String tag) {
        return has(Option.CASESENSITIVE) ? tag : Words.lowerCase(tag);
    }

    /**
     * Returns the field's values in a key: a hash's bytes, or JSON texts. Each one's size is passed
     * to {@code onSize}.
     */
    List<byte[]> valuesIn(Item item, IntConsumer onSize) {
        if (path != null) {
            return path.matches(item, Integer.MAX_VALUE, onSize);
        }
        byte[] value = new HashValue(item).get(Text.bytes(identifier));
        onSize.accept(value == null ? 0 : value.length);
        return value == null ? List.of() : List.of(value);
    }
}
