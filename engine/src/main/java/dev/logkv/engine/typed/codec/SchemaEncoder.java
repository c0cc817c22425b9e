package dev.logkv.engine.typed.codec;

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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes keys and values by their {@link Schema}, for tools that lack the application's classes.
 * The result has the same bytes that the application's codec would write.
 *
 * <p>The input is a tree of lists, maps and scalars, as returned by {@link SchemaCodec} or a JSON
 * parser. Input that does not fit the schema causes an {@link IllegalArgumentException} that names
 * the component. Not thread-safe; use a new instance for each value.
 */
public final class SchemaEncoder {

    /**
     * A component name in the output of {@link #flatten}, wrapped to distinguish it from a string
     * value.
     */
    private record Label(Object name) {}

    /**
     * The ancestors of the schema node being encoded, innermost first. They resolve the back
     * references of recursive types.
     */
    private final List<Schema> enclosing = new ArrayList<>();

    private final boolean checksConstants;
    private final boolean checksQuotes;

    /**
     * Creates an encoder.
     *
     * @param checksConstants whether to reject an enum constant that the schema does not list
     * @param checksQuotes whether JSON types must match inside records and collections, so that
     *     {@code "5"} is rejected for a number and {@code 5} for a string. False for CSV input,
     *     where every cell is a string
     */
    public SchemaEncoder(boolean checksConstants, boolean checksQuotes) {
        this.checksConstants = checksConstants;
        this.checksQuotes = checksQuotes;
    }

    /**
     * Encodes a key or a value. Record components that the input omits are copied from the stored
     * value, in nested records too. Nothing is copied into the elements of a collection, or between
     * different record types of a sealed interface.
     *
     * @param stored supplies the decoded value that is being overwritten, or null if there is none.
     *     It is called only if a component is omitted
     * @throws IllegalStateException if the schema lacks the type tags that a named record needs
     */
    public byte[] encode(Schema schema, Object tree, Supplier<@Nullable Object> stored) {
        return write(schema, tree, false, stored);
    }

    /**
     * Encodes a range bound, which is a complete key or the leading components of a composite key.
     */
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

    /**
     * Checks the text of a scalar, and returns it as a node of a tree that {@link #encode} accepts.
     */
    public Object parse(Schema scalar, String text) {
        Object value = scalar(scalar, text, false);
        return isUnquoted(value) ? value : text;
    }

    /** Returns input of the form that a schema needs, for error messages. */
    public static String example(Schema schema) {
        Schemas.Scalar scalar = Schemas.scalar(schema.kind());
        if (scalar != null) {
            return schema.constants().isEmpty() ? scalar.example() : schema.constants().getFirst();
        }
        return switch (schema.kind()) {
            case Schema.LIST, Schema.SET, Schema.KEY -> "the JSON array [...]";
            default -> schema.kind().startsWith(Schema.CUSTOM) ? "00ff" : "the JSON object {...}";
        };
    }

    private byte[] write(
            Schema schema, Object tree, boolean isQuoteChecked, Supplier<@Nullable Object> stored) {
        if (schema.kind().startsWith(Schema.UP)) {
            int levels = Integer.parseInt(schema.kind().substring(Schema.UP.length()));
            var outer = new SchemaEncoder(checksConstants, checksQuotes);
            outer.enclosing.addAll(enclosing.subList(levels, enclosing.size()));
            return outer.encode(enclosing.get(levels - 1), tree, stored);
        }
        Schemas.Scalar scalar = Schemas.scalar(schema.kind());
        if (scalar != null) {
            return Types.encode(
                    Frame.of(scalar.codec(), false).codec(), scalar(schema, tree, isQuoteChecked));
        }
        var target = new ByteArrayOutputStream();
        enclosing.addFirst(schema);
        switch (schema.kind()) {
            case Schema.LIST -> {
                for (Object each : elements(tree)) {
                    target.writeBytes(
                            frame(schema.parts().getFirst(), each, checksQuotes, () -> null));
                }
            }
            case Schema.SET, Schema.MAP -> writeSorted(schema, tree, target);
            case Schema.RECORD, Schema.NAMED -> writeRecord(schema, tree, stored, target);
            case Schema.SEALED -> {
                check(
                        members(tree).size() == 1,
                        "expected an object with one member, the name of a record");
                Map.Entry<?, ?> only = members(tree).entrySet().iterator().next();
                Schema part = part(schema, only.getKey());
                NamedRecordCodec.TEXT.write(part.label(), target);
                target.writeBytes(encode(part, present(only.getValue()), component(stored, part)));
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

    /**
     * Writes a set or a map, sorted by encoded bytes. The input for a map is a JSON object, or an
     * array of key-value pairs.
     */
    private void writeSorted(Schema schema, Object tree, ByteArrayOutputStream target) {
        boolean isMap = schema.kind().equals(Schema.MAP);
        boolean isObject = isMap && tree instanceof Map;
        List<?> entries =
                isObject
                        ? members(tree).entrySet().stream()
                                .map(each -> Arrays.asList(each.getKey(), each.getValue()))
                                .toList()
                        : elements(tree);
        // Sorting by encoded key gives the same order as the codec's sorting by whole entry,
        // because no length-prefixed key is a prefix of another.
        var sorted = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
        for (Object entry : entries) {
            List<?> parts = isMap ? elements(entry) : Collections.singletonList(entry);
            check(parts.size() == schema.parts().size(), "expected pairs of a key and a value");
            byte[] key =
                    frame(
                            schema.parts().getFirst(),
                            parts.getFirst(),
                            checksQuotes && !isObject,
                            () -> null);
            byte[] value =
                    isMap
                            ? frame(
                                    schema.parts().getLast(),
                                    parts.getLast(),
                                    checksQuotes,
                                    () -> null)
                            : new byte[0];
            check(
                    sorted.put(key, value) == null,
                    isMap ? "a key is repeated" : "an element is repeated");
        }
        sorted.forEach((key, value) -> {
            target.writeBytes(key);
            target.writeBytes(value);
        });
    }

    private void writeRecord(
            Schema schema,
            Object tree,
            Supplier<@Nullable Object> stored,
            ByteArrayOutputStream target) {
        var frames = new TreeMap<String, byte[]>();
        for (Map.Entry<?, ?> member : members(tree).entrySet()) {
            Schema part = part(schema, member.getKey());
            byte[] frame = frame(part, member.getValue(), checksQuotes, component(stored, part));
            check(
                    frames.put(part.label(), frame) == null,
                    part.label() + " is repeated under a former name");
        }
        if (frames.size() < schema.componentCount()) {
            keepOmitted(schema, stored.get(), frames);
        }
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
        frames.forEach((name, frame) -> {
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

    /**
     * Encodes the components that the stored record has but the input omits, and adds them to
     * {@code frames}.
     */
    private void keepOmitted(Schema schema, @Nullable Object stored, Map<String, byte[]> frames) {
        // Copy stored components with an encoder that keeps them as they are: it accepts enum
        // constants of other application releases, and does not turn empty strings into null.
        var exact = new SchemaEncoder(false, true);
        exact.enclosing.addAll(enclosing);
        String missing = null;
        boolean hasUndeclared = false;
        for (Schema part : schema.parts()) {
            String name = part.label();
            if (stored instanceof Map<?, ?> old
                    && old.containsKey(name)
                    && !frames.containsKey(name)) {
                frames.put(name, exact.frame(part, old.get(name), false, () -> null));
            }
            if (part.notes().containsKey(Schema.EARLIER)) {
                hasUndeclared |= frames.containsKey(name);
            } else if (part.isComponent() && !frames.containsKey(name)) {
                missing = name;
            }
        }
        // Reject a record that lacks a current component but has a component of another schema. The
        // application would suspect a rename and refuse to read it; see Resolution.
        check(
                missing == null || !hasUndeclared,
                missing
                        + " is missing; a record with a component of another release needs all those of the current one");
    }

    /**
     * Returns a supplier of one component of the stored record, which yields null if the record or
     * the component is absent.
     */
    private static Supplier<@Nullable Object> component(
            Supplier<@Nullable Object> stored, Schema part) {
        return () -> stored.get() instanceof Map<?, ?> record ? record.get(part.label()) : null;
    }

    /** Encodes a record component or a collection element as a length-prefixed {@link Frame}. */
    private byte[] frame(
            Schema schema,
            @Nullable Object given,
            boolean isQuoteChecked,
            Supplier<@Nullable Object> stored) {
        boolean isText =
                schema.constants().isEmpty() && List.of("string", "bytes").contains(schema.kind());
        // An empty CSV cell means null, except for strings and byte arrays, which can be empty.
        Object tree = !checksQuotes && !isText && "".equals(given) ? null : given;
        var target = new ByteArrayOutputStream();
        try {
            check(tree != null || !schema.isRequired(), "must not be null");
            Frame.RAW.write(
                    tree == null ? null : write(schema, tree, isQuoteChecked, stored), target);
        } catch (IllegalArgumentException e) {
            throw schema.label().isEmpty() ? e : Malformed.at(schema.label(), e);
        }
        return target.toByteArray();
    }

    /**
     * Appends the component names and scalars of a key to {@code flat} in order, and returns that
     * list. Flattening lets a user write the nested key {@code [[1,2],3]} as {@code [1,2,3]}.
     */
    private static List<@Nullable Object> flatten(
            @Nullable Object tree, List<@Nullable Object> flat) {
        if (tree instanceof List<?> list) {
            list.forEach(each -> flatten(each, flat));
        } else if (tree instanceof Map<?, ?> map) {
            map.forEach((name, each) -> {
                flat.add(new Label(name));
                flatten(each, flat);
            });
        } else {
            flat.add(tree);
        }
        return flat;
    }

    /**
     * Removes one key part's items from the front of the flattened input {@code rest}, and returns
     * the part's parsed value.
     */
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

    /**
     * Parses a scalar to the Java type that its codec expects. Input for a custom codec is
     * hexadecimal.
     */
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
                    "'%s' is not a value for %s; write it like %s"
                            .formatted(text, schema.plain(), example(schema)),
                    e);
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
