package dev.logkv.server.keyspace;

import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The stored description of a search index. See docs/format/search.md.
 *
 * @param words the arguments of {@code FT.CREATE} after the name
 * @param builtFields how many of the first fields have the entries of all keys, or {@link #ALL}
 * @param droppedThrough the highest document whose key {@code FT.DROPINDEX} has deleted, or 0. The
 *     postings up to it are still stored, and must be ignored
 */
public record IndexDefinition(
        String name,
        long id,
        List<String> words,
        List<String> aliases,
        int builtFields,
        long droppedThrough) {

    /** The number of built fields once the keys that existed before the index are indexed. */
    public static final int ALL = Integer.MAX_VALUE;

    // The byte after the id. On disk: never change.
    private static final byte UNBUILT = 0;
    private static final byte BUILT = 1;
    private static final byte EXTENDED = 2;

    /** Returns the definition of an index that has no entries yet. */
    public static IndexDefinition of(String name, long id, List<String> words) {
        return new IndexDefinition(name, id, words, List.of(), 0, 0);
    }

    public boolean isBuilt() {
        return builtFields == ALL;
    }

    public IndexDefinition withWords(List<String> other) {
        return new IndexDefinition(name, id, other, aliases, builtFields, droppedThrough);
    }

    public IndexDefinition withAliases(List<String> other) {
        return new IndexDefinition(name, id, words, other, builtFields, droppedThrough);
    }

    public IndexDefinition withBuiltFields(int count) {
        return new IndexDefinition(name, id, words, aliases, count, droppedThrough);
    }

    public IndexDefinition withDroppedThrough(long number) {
        return new IndexDefinition(name, id, words, aliases, builtFields, number);
    }

    /** Returns the version of the {@link Layout} that the encoding needs. */
    int layout() {
        return state() == EXTENDED ? Layout.EXTENDED_SEARCH_VERSION : Layout.SEARCH_VERSION;
    }

    static IndexDefinition decode(byte[] value) {
        ByteBuffer fields = ByteBuffer.wrap(value);
        long id = fields.getLong();
        byte state = fields.get();
        int builtFields = state == EXTENDED ? (int) Varints.get(fields) : state == BUILT ? ALL : 0;
        long droppedThrough = state == EXTENDED ? Varints.get(fields) : 0;
        int aliases = state == EXTENDED ? (int) Varints.get(fields) : 0;
        var strings = new ArrayList<String>();
        while (fields.hasRemaining()) {
            strings.add(Text.of(Varints.getPrefixed(fields)));
        }
        return new IndexDefinition(
                strings.get(aliases),
                id,
                strings.subList(aliases + 1, strings.size()),
                strings.subList(0, aliases),
                builtFields,
                droppedThrough);
    }

    byte[] encode() {
        byte[] extension =
                state() == EXTENDED
                        ? Varints.encode(builtFields, droppedThrough, aliases.size())
                        : Bytes.EMPTY;
        List<byte[]> strings =
                Stream.of(aliases, List.of(name), words)
                        .flatMap(List::stream)
                        .map(Text::bytes)
                        .toList();
        ByteBuffer value =
                ByteBuffer.allocate(
                        Long.BYTES
                                + 1
                                + extension.length
                                + strings.stream().mapToInt(Varints::prefixedLength).sum());
        value.putLong(id).put(state()).put(extension);
        strings.forEach(string -> Varints.putPrefixed(value, string));
        return value.array();
    }

    private byte state() {
        if (!aliases.isEmpty() || droppedThrough != 0) {
            return EXTENDED;
        }
        return builtFields == 0 ? UNBUILT : isBuilt() ? BUILT : EXTENDED;
    }
}
