package dev.logkv.server.type.generic;

import static dev.logkv.server.rdb.RdbException.require;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.rdb.PayloadWriter;
import dev.logkv.server.rdb.RdbElements;
import dev.logkv.server.rdb.RdbElements.Element;
import dev.logkv.server.rdb.RdbElements.Shape;
import dev.logkv.server.rdb.RdbValue;
import dev.logkv.server.type.hash.HashValue;
import dev.logkv.server.type.list.ListEnd;
import dev.logkv.server.type.list.ListValue;
import dev.logkv.server.type.set.SetValue;
import dev.logkv.server.type.stream.StreamPayloads;
import dev.logkv.server.type.string.StringValue;
import dev.logkv.server.type.zset.SortedSetValue;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Converts between stored values and their form in {@code DUMP} and {@code RESTORE}. */
public final class ValuePayloads {
    private static final String REPEATED = "a member is repeated";

    private ValuePayloads() {}

    /** Writes the value of an existing key. */
    public static void dump(Item item, PayloadWriter out) {
        switch (item.type()) {
            case NONE -> throw new IllegalArgumentException("the key is absent");
            case STRING -> {
                out.begin(Shape.STRING, item.size());
                dumpText(new StringValue(item), out);
            }
            case LIST -> {
                out.begin(Shape.LIST, item.size());
                new ListValue(item)
                        .forEach(
                                0,
                                item.size(),
                                ListEnd.LEFT,
                                (array, from, length) ->
                                        out.string(Arrays.copyOfRange(array, from, from + length)));
            }
            case SET -> {
                out.begin(Shape.SET, item.size());
                new SetValue(item).forEach(entry -> out.string(entry.member()));
            }
            case ZSET -> {
                out.begin(Shape.ZSET, item.size());
                new SortedSetValue(item)
                        .forEach(
                                entry -> out.scored(entry.member(), SortedSetValue.scoreOf(entry)));
            }
            case HASH -> dumpHash(new HashValue(item), out);
            case STREAM -> StreamPayloads.dump(item, out);
            case JSON -> {
                out.beginDocument(item.size());
                dumpText(new StringValue(item), out);
                out.endDocument();
            }
        }
    }

    /**
     * Restores a value into an absent key, which the caller then saves. The key stays absent if the
     * value is a hash whose fields have all expired.
     */
    public static void restore(Item item, RdbElements value) {
        require(!value.isVoid(), "a collection is empty");
        value.forEach(adder(item, value.shape()));
    }

    private static void dumpText(StringValue string, PayloadWriter out) {
        for (int from = 0; from < string.length(); from += StringValue.PAGE_BYTES) {
            out.raw(string.read(from, Math.min(StringValue.PAGE_BYTES, string.length() - from)));
        }
    }

    private static void dumpHash(HashValue hash, PayloadWriter out) {
        long earliest = hash.earliestDeadline();
        if (earliest == Item.NO_DEADLINE) {
            out.begin(Shape.HASH, hash.size());
        } else {
            out.beginExpiringHash(hash.size(), earliest);
        }
        hash.forEach(entry -> {
            long deadline = hash.deadline(entry.member());
            out.field(
                    entry.member(),
                    entry.value(),
                    deadline == Item.NO_DEADLINE ? RdbValue.NO_DEADLINE : deadline);
        });
    }

    private static Consumer<Element> adder(Item item, Shape shape) {
        return switch (shape) {
            case STRING -> part -> new StringValue(item).write(item.size(), part.member());
            case LIST -> {
                var list = new ListValue(item);
                yield element -> list.push(ListEnd.RIGHT, List.of(element.member()));
            }
            case SET -> element -> require(new SetValue(item).add(element.member()), REPEATED);
            case ZSET -> {
                var set = new SortedSetValue(item);
                yield element -> {
                    require(!set.contains(element.member()), REPEATED);
                    set.add(element.member(), element.score());
                };
            }
            case HASH -> field -> addField(new HashValue(item), field);
        };
    }

    private static void addField(HashValue hash, Element field) {
        boolean expires = field.deadline() != RdbValue.NO_DEADLINE;
        if (expires && field.deadline() <= hash.item().keyspace().now()) {
            return;
        }
        require(hash.put(field.member(), field.value()), REPEATED);
        if (expires) {
            hash.setDeadline(field.member(), Math.min(field.deadline(), HashValue.DEADLINE_MAX));
        }
    }
}
