package dev.logkv.server.search;

import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Document;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Heads;
import dev.logkv.server.search.match.Effort;
import dev.logkv.server.search.match.IndexReader;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.type.hash.HashValue;
import dev.logkv.server.type.json.JsonPath;
import dev.logkv.server.type.string.StringValue;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the {@linkplain Column columns} of one matching document, and its key only if needed. */
final class Source {
    private final Database database;
    private final Matches matches;
    private final IndexReader index;
    private final long number;
    private @Nullable Document document;
    private @Nullable Item item;

    Source(Database database, Matches matches, long number) {
        this.database = database;
        this.matches = matches;
        index = matches.reader();
        this.number = number;
    }

    byte[] key() {
        return document().name();
    }

    /** Returns a column as it is stored, or null if the document lacks it. */
    @Nullable Value stored(Column column) {
        if (matches.distanceNames().contains(column.source())) {
            return Value.of(matches.distance(column.source(), number));
        }
        if (column.source().equals("__key")) {
            return new Value.Str(Text.of(key()));
        }
        byte[] bytes;
        if (index.schema().type() == Type.HASH) {
            bytes =
                    new HashValue(item())
                            .get(
                                    Text.bytes(
                                            column.field() == null
                                                    ? column.source()
                                                    : column.field().identifier()));
        } else {
            bytes = column.path() == null ? null : fromJson(column.path());
        }
        index.effort().spend(Effort.GET + (bytes == null ? 0 : Effort.ofBytes(bytes.length)));
        return bytes == null ? null : new Value.Str(Text.of(bytes));
    }

    /** Like {@link #stored}, but a numeric field is a number: the first, if it has several. */
    @Nullable Value typed(Column column) {
        Field field = column.field();
        if (field == null
                || !column.isNumeric()
                || matches.distanceNames().contains(column.source())) {
            return stored(column);
        }
        if (field.has(Field.Option.NOINDEX)) {
            Value text = stored(column);
            return text == null ? null : Value.of(text.number());
        }
        List<String> heads = document().heads(field);
        return heads.isEmpty() ? null : Value.of(Heads.numberOf(heads.getFirst()));
    }

    /** Adds a hash's fields, or a whole JSON document under the name {@code $}. */
    void addAll(Map<String, Value> values) {
        Item whole = item();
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

    /** Returns a path's first match as Redis does: a string without quotes, and true as 1. */
    private byte @Nullable [] fromJson(JsonPath path) {
        Item whole = item();
        index.effort().spend(4 * Effort.ofBytes(whole.size()));
        List<byte[]> found = path.matches(whole, 1, _ -> {});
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

    private Document document() {
        if (document == null) {
            document = index.document(number);
        }
        return document;
    }

    private Item item() {
        if (item == null) {
            item = database.peek(key());
            if (item.type() != index.schema().type()) {
                throw new IllegalStateException("an index has a key that does not exist");
            }
            index.effort().spend(2L * Effort.GET + Effort.ofBytes(item.size()));
        }
        return item;
    }
}
