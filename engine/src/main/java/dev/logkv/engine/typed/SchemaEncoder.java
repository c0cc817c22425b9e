package dev.logkv.engine.typed;

import dev.logkv.KeyCodec;
import dev.logkv.TupleCodec;
import java.io.ByteArrayOutputStream;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes keys and values by their {@link Schema}, to the bytes that the program's codec writes.
 * The input is a tree of lists, maps and scalars, as {@link SchemaCodec} or a JSON parser returns
 * it. Input that does not fit causes an {@link IllegalArgumentException} that names the component.
 * Not thread-safe; an instance serves one value.
 */
public final class SchemaEncoder {

    /** The name that precedes a component of a key, if the input has names. */
    private record Label(Object name) {}

    /** The schemas that enclose the one being encoded, innermost first. */
    private final List<Schema> enclosing = new ArrayList<>();

    private final boolean checksConstants;
    private final boolean checksQuotes;

    /**
     * Creates an encoder.
     *
     * @param checksConstants whether to refuse a name that an enum lacks
     * @param checksQuotes whether to refuse a string for a number or boolean in a record or
     *     collection, and the reverse
     */
    public SchemaEncoder(boolean checksConstants, boolean checksQuotes) {
        this.checksConstants = checksConstants;
        this.checksQuotes = checksQuotes;
    }

    /**
     * Encodes a key or a value.
     *
     * @throws IllegalStateException if it has a named record whose tags were not recorded
     */
    public byte[] encode(Schema schema, Object tree) {
        return write(schema, tree, false);
    }

    /** Encodes a bound: a key, or the leading components of a composite one. */
    public byte[] encodeBound(Schema schema, Object tree) {
        KeyCodec<Object> codec = SchemaCodec.keyCodec(schema);
        var order = new KeyOrder<>(codec);
        List<@Nullable Object> rest = flatten(tree, new ArrayList<>());
        KeyOrder.Bound bound;
        if (codec instanceof TupleCodec<?>) {
            var parts = new ArrayList<@Nullable Object>();
            while (!rest.isEmpty() && parts.size() < schema.parts().size()) {
                parts.add(keyPart(schema.parts().get(parts.size()), rest));
            }
            bound = order.atPrefix(parts.toArray());
        } else {
            bound = order.atKey(present(keyPart(schema, rest)));
        }
        check(rest.isEmpty(), "there are too many components");
        check(
                bound.inexact() == null,
                "a time with an offset or a zone compares by its instant; end the bound at that time");
        return bound.bytes();
    }

    private byte[] write(Schema schema, Object tree, boolean isQuoteChecked) {
        if (schema.kind().startsWith(Schema.UP)) {
            int levels = Integer.parseInt(schema.kind().substring(Schema.UP.length()));
            var outer = new SchemaEncoder(checksConstants, checksQuotes);
            outer.enclosing.addAll(enclosing.subList(levels, enclosing.size()));
            return outer.encode(enclosing.get(levels - 1), tree);
        }
        Schemas.Scalar scalar = Schemas.scalar(schema.kind());
        if (scalar != null) {
            return Types.encode(
                    Frame.of(scalar.codec(), false).codec(), scalar(schema, tree, isQuoteChecked));
        }
        var target = new ByteArrayOutputStream();
        enclosing.addFirst(schema);
        switch (schema.kind()) {
            case Schema.LIST ->
                    elements(tree)
                            .forEach(
                                    each ->
                                            target.writeBytes(
                                                    frame(
                                                            schema.parts().getFirst(),
                                                            each,
                                                            checksQuotes)));
            case Schema.SET, Schema.MAP -> writeSorted(schema, tree, target);
            case Schema.RECORD, Schema.NAMED -> writeRecord(schema, tree, target);
            case Schema.SEALED -> {
                check(
                        members(tree).size() == 1,
                        "expected an object with one member, the name of a record");
                Map.Entry<?, ?> only = members(tree).entrySet().iterator().next();
                Schema part = part(schema, only.getKey());
                NamedRecordCodec.TEXT.write(part.label(), target);
                target.writeBytes(encode(part, present(only.getValue())));
            }
            default -> {
                List<@Nullable Object> rest = flatten(tree, new ArrayList<>());
                target.writeBytes(
                        SchemaCodec.keyCodec(schema)
                                .encode(present(keyPart(schema.labeled(""), rest))));
                check(rest.isEmpty(), "there are too many components");
            }
        }
        enclosing.removeFirst();
        return target.toByteArray();
    }

    /** Writes a set or a map. A map is an object, or an array of pairs. */
    private void writeSorted(Schema schema, Object tree, ByteArrayOutputStream target) {
        boolean isMap = schema.kind().equals(Schema.MAP);
        boolean isObject = isMap && tree instanceof Map;
        List<?> entries =
                isObject
                        ? members(tree).entrySet().stream()
                                .map(each -> Arrays.asList(each.getKey(), each.getValue()))
                                .toList()
                        : elements(tree);
        // No frame is a prefix of another, so the keys alone give the order of the pairs.
        var sorted = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
        for (Object entry : entries) {
            List<?> parts = isMap ? elements(entry) : Collections.singletonList(entry);
            check(parts.size() == schema.parts().size(), "expected pairs of a key and a value");
            byte[] key =
                    frame(schema.parts().getFirst(), parts.getFirst(), checksQuotes && !isObject);
            byte[] value =
                    isMap
                            ? frame(schema.parts().getLast(), parts.getLast(), checksQuotes)
                            : new byte[0];
            check(
                    sorted.put(key, value) == null,
                    isMap ? "a key is repeated" : "an element is repeated");
        }
        sorted.forEach(
                (key, value) -> {
                    target.writeBytes(key);
                    target.writeBytes(value);
                });
    }

    private void writeRecord(Schema schema, Object tree, ByteArrayOutputStream target) {
        var frames = new TreeMap<String, byte[]>();
        members(tree)
                .forEach(
                        (name, value) -> {
                            Schema part = part(schema, name);
                            check(
                                    frames.put(part.label(), frame(part, value, checksQuotes))
                                            == null,
                                    part.label() + " is repeated under a former name");
                        });
        if (schema.kind().equals(Schema.RECORD)) {
            target.write(frames.size());
            for (Schema part : schema.parts().subList(0, frames.size())) {
                byte[] frame = frames.get(part.label());
                if (frame == null) {
                    throw new IllegalArgumentException(
                            part.label()
                                    + " is missing; only the last components of this record can be omitted");
                }
                target.writeBytes(frame);
            }
            return;
        }
        target.writeBytes(
                new byte[] {
                    (byte) NamedRecordCodec.MARKER, NamedRecordCodec.VERSION, (byte) frames.size()
                });
        frames.forEach(
                (name, frame) -> {
                    String tag = part(schema, name).tag();
                    if (tag == null) {
                        throw new IllegalStateException(
                                "an earlier release recorded this bucket's codecs without the type tags of their components; open the bucket once with its program on this release");
                    }
                    NamedRecordCodec.TEXT.write(name, target);
                    NamedRecordCodec.TEXT.write(tag, target);
                    target.writeBytes(frame);
                });
    }

    private byte[] frame(Schema schema, @Nullable Object given, boolean isQuoteChecked) {
        boolean isText =
                schema.constants().isEmpty() && List.of("string", "bytes").contains(schema.kind());
        Object tree = !checksQuotes && !isText && "".equals(given) ? null : given; // an empty cell
        var target = new ByteArrayOutputStream();
        try {
            check(tree != null || !schema.isRequired(), "must not be null");
            Frame.RAW.write(tree == null ? null : write(schema, tree, isQuoteChecked), target);
        } catch (IllegalArgumentException e) {
            throw schema.label().isEmpty() ? e : Malformed.at(schema.label(), e);
        }
        return target.toByteArray();
    }

    /** Lists the labels and scalars of a key in order, so that its nesting is optional. */
    private static List<@Nullable Object> flatten(
            @Nullable Object tree, List<@Nullable Object> flat) {
        if (tree instanceof List<?> list) {
            list.forEach(each -> flatten(each, flat));
        } else if (tree instanceof Map<?, ?> map) {
            map.forEach(
                    (name, each) -> {
                        flat.add(new Label(name));
                        flatten(each, flat);
                    });
        } else {
            flat.add(tree);
        }
        return flat;
    }

    /** Consumes the scalars of one part of a key. */
    private @Nullable Object keyPart(Schema schema, List<@Nullable Object> rest) {
        if (!rest.isEmpty() && new Label(schema.label()).equals(rest.getFirst())) {
            rest.removeFirst();
        }
        if (rest.isEmpty()) {
            throw new IllegalArgumentException("the component " + schema.plain() + " is missing");
        }
        if (schema.kind().equals(Schema.NULLABLE) && rest.getFirst() == null) {
            return rest.removeFirst();
        }
        return switch (schema.kind()) {
            case Schema.REVERSED, Schema.NULLABLE -> keyPart(schema.parts().getFirst(), rest);
            case Schema.KEY -> schema.parts().stream().map(part -> keyPart(part, rest)).toList();
            default -> {
                check(
                        !(rest.getFirst() instanceof Label),
                        "an object needs its components in order");
                yield scalar(schema, present(rest.removeFirst()), false);
            }
        };
    }

    private Object scalar(Schema schema, Object tree, boolean isQuoteChecked) {
        if (tree instanceof List || tree instanceof Map) {
            throw new IllegalArgumentException(
                    "expected " + schema.kind() + ", found an array or object");
        }
        String text =
                tree instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : tree.toString();
        Schemas.Scalar scalar = Schemas.scalar(schema.kind());
        Object value;
        try {
            value = scalar == null ? HexFormat.of().parseHex(text) : scalar.parser().apply(text);
            check(
                    isFinite(value) || text.endsWith("Infinity") || text.equals("NaN"),
                    "out of range");
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a value for " + schema.plain(), e);
        }
        if (isQuoteChecked && isFinite(value) && isUnquoted(tree) != isUnquoted(value)) {
            throw new IllegalArgumentException(
                    "expected %s %s quotes, found %s"
                            .formatted(schema.kind(), isUnquoted(value) ? "without" : "in", text));
        }
        if (checksConstants
                && !schema.constants().isEmpty()
                && !schema.constants().contains(text)) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not one of " + schema.constants());
        }
        return value;
    }

    private static boolean isFinite(Object value) {
        return !(value instanceof Double || value instanceof Float)
                || Double.isFinite(((Number) value).doubleValue());
    }

    private static boolean isUnquoted(Object value) {
        return value instanceof Number || value instanceof Boolean;
    }

    private static Schema part(Schema schema, @Nullable Object name) {
        Schema part = schema.part(String.valueOf(name));
        if (part == null || part.kind().equals(Schema.REMOVED)) {
            throw new IllegalArgumentException("there is no component '" + name + "'");
        }
        return part;
    }

    private static List<?> elements(@Nullable Object tree) {
        if (tree instanceof List<?> list) {
            return list;
        }
        throw new IllegalArgumentException("expected a JSON array");
    }

    private static Map<?, ?> members(Object tree) {
        if (tree instanceof Map<?, ?> map) {
            return map;
        }
        throw new IllegalArgumentException("expected a JSON object");
    }

    private static Object present(@Nullable Object tree) {
        if (tree == null) {
            throw new IllegalArgumentException("a component must not be null");
        }
        return tree;
    }

    private static void check(boolean isValid, String problem) {
        if (!isValid) {
            throw new IllegalArgumentException(problem);
        }
    }
}
