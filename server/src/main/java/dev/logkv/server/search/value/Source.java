package dev.logkv.server.search.value;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Document;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Heads;
import dev.logkv.server.search.index.Kind;
import dev.logkv.server.search.index.Words;
import dev.logkv.server.search.match.Effort;
import dev.logkv.server.search.match.IndexReader;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.storage.Budget;
import dev.logkv.server.type.hash.HashValue;
import dev.logkv.server.type.json.JsonPath;
import dev.logkv.server.type.string.StringValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@linkplain Column columns} of matching documents. It takes numbers and most tags from
 * the index, and reads a key only if needed. Not thread-safe.
 */
public final class Source {

    /** What an index knows of a tag field. Documents that agree in it have the same value. */
    private record Tagged(int field, Document.Slot slot) {
        @Override
        public int hashCode() {
            return Long.hashCode(slot.digest()) + field;
        }
    }

    // The limits of the cache of tags.
    private static final int TAGS_MAX = 2048;
    private static final int TAG_BYTES_MAX = 128;

    private final Matches matches;
    private final IndexReader index;
    private final Map<Tagged, Optional<Value>> tags = new HashMap<>();

    // The latest document, and its parts that have been read.
    private long current;
    private @Nullable Document document;
    private @Nullable Item item;

    public Source(Matches matches) {
        this.matches = matches;
        index = matches.reader();
    }

    public Effort effort() {
        return index.effort();
    }

    public Budget budget() {
        return index.budget();
    }

    public String key(long number) {
        return Text.of(document(number).name());
    }

    /** Returns a column as it is stored, or null if the document lacks it. */
    public @Nullable Value stored(long number, Column column) {
        if (matches.distanceNames().contains(column.source())) {
            return numberOrNull(matches.distance(column.source(), number));
        }
        if (column.source().equals("__key")) {
            return new Value.Str(key(number));
        }
        Field field = column.field();
        Document.Slot slot =
                field != null && field.kind() instanceof Kind.Tag
                        ? index.slot(document(number), number, field)
                        : null;
        return field == null || slot == null
                ? fromKey(number, column)
                : tag(number, column, new Tagged(field.number(), slot));
    }

    /** Like {@link #stored}, but a numeric field is a number: the first, if it has several. */
    public @Nullable Value typed(long number, Column column) {
        Field field = column.field();
        if (field == null
                || !column.isNumeric()
                || matches.distanceNames().contains(column.source())) {
            return stored(number, column);
        }
        Document.Slot slot = index.slot(document(number), number, field);
        if (slot == null) {
            Value text = fromKey(number, column);
            return text == null ? null : numberOrNull(text.number());
        }
        return slot.heads().isEmpty()
                ? null
                : numberOrNull(Heads.numberOf(Text.bytes(slot.heads().getFirst())));
    }

    /**
     * Like {@link #typed}, but in lower case if the column {@linkplain Column#ignoresCase ignores
     * case}.
     */
    public @Nullable Value sortable(long number, Column column) {
        Value value = typed(number, column);
        return value instanceof Value.Str(String text) && column.ignoresCase()
                ? new Value.Str(Words.lowerCase(text))
                : value;
    }

    /** Like {@link #stored}, but a path gives a JSON array of all its matches. */
    public @Nullable Value all(long number, Column column) {
        JsonPath path = column.path();
        if (path == null || matches.distanceNames().contains(column.source())) {
            return stored(number, column);
        }
        index.effort().spend(4 * Effort.ofBytes(item(number).size()));
        List<byte[]> found = path.matches(item(number), Integer.MAX_VALUE, _ -> {});
        return found.isEmpty()
                ? null
                : new Value.Str(
                        found.stream().map(Text::of).collect(Collectors.joining(",", "[", "]")));
    }

    /**
     * Adds a hash's fields, or a whole JSON document under the name {@code $}, and reserves their
     * memory.
     */
    public void addAll(long number, Map<String, Value> values) {
        Item whole = item(number);
        if (whole.type() == Type.JSON) {
            var text = new StringValue(whole);
            index.budget().reserve(2L * text.length());
            byte[] bytes = new byte[text.length()];
            text.read(0, bytes.length, bytes, 0);
            values.put("$", new Value.Str(Text.of(bytes)));
        } else {
            new HashValue(whole)
                    .forEach(entry -> {
                        var value = new Value.Str(Text.of(entry.value()));
                        index.effort().spend(2 + Effort.ofBytes(value.bytes()));
                        index.budget().reserve(value.bytes() + entry.member().length);
                        values.putIfAbsent(Text.of(entry.member()), value);
                    });
        }
    }

    /**
     * The index has a tag trimmed and in lower case. Its digest tells whether the key has it so
     * too.
     */
    private @Nullable Value tag(long number, Column column, Tagged tagged) {
        Optional<Value> known = tags.get(tagged);
        if (known != null) {
            return known.orElse(null);
        }
        List<String> heads = tagged.slot().heads();
        String word = heads.size() == 1 ? Heads.wordOf(heads.getFirst()) : null;
        boolean isVerbatim =
                word != null
                        && tagged.slot().digest()
                                == Document.Slot.digestOf(
                                        List.of(
                                                Text.bytes(
                                                        column.path() == null
                                                                ? word
                                                                : '"' + word + '"')));
        Value value = word != null && isVerbatim ? new Value.Str(word) : fromKey(number, column);
        long bytes =
                Value.bytesOf(value) + heads.stream().mapToLong(head -> head.length() + 8L).sum();
        if (tags.size() < TAGS_MAX && bytes <= Value.OVERHEAD_BYTES + 2 * TAG_BYTES_MAX) {
            tags.put(tagged, Optional.ofNullable(value));
        }
        return value;
    }

    private @Nullable Value fromKey(long number, Column column) {
        byte[] bytes;
        if (index.schema().type() == Type.HASH) {
            bytes =
                    new HashValue(item(number))
                            .get(
                                    Text.bytes(
                                            column.field() == null
                                                    ? column.source()
                                                    : column.field().identifier()));
        } else {
            bytes = column.path() == null ? null : fromJson(item(number), column.path());
        }
        index.effort().spend(Effort.GET + (bytes == null ? 0 : Effort.ofBytes(bytes.length)));
        return bytes == null ? null : new Value.Str(Text.of(bytes));
    }

    /** Returns a path's first match as Redis does: a string without quotes, and true as 1. */
    private byte @Nullable [] fromJson(Item whole, JsonPath path) {
        index.effort().spend(4 * Effort.ofBytes(whole.size()));
        long reserved = budget().reservedBytes();
        List<byte[]> found = path.matches(whole, 1, _ -> {});
        budget().unreserve(budget().reservedBytes() - reserved);
        byte[] json = found.isEmpty() ? null : found.getFirst();
        return json == null
                ? null
                : switch (json[0]) {
                    case 'n' -> null;
                    case 't' -> Text.bytes("1");
                    case 'f' -> Text.bytes("0");
                    case '"' -> JsonPath.unquote(json);
                    default -> json;
                };
    }

    private static @Nullable Value numberOrNull(double number) {
        return Double.isNaN(number) ? null : new Value.Num(number);
    }

    private Document document(long number) {
        if (document == null || number != current) {
            current = number;
            document = index.document(number);
            item = null;
        }
        return document;
    }

    private Item item(long number) {
        Document record = document(number);
        if (item == null) {
            item = index.database().peek(record.name());
            if (item.type() != index.schema().type()) {
                throw new IllegalStateException("an index has a key that does not exist");
            }
            index.effort().spend(2L * Effort.GET + Effort.ofBytes(item.size()));
        }
        return item;
    }
}
