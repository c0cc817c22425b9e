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
import java.util.function.Supplier;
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
     * Encodes a key or a value. A record takes its omitted components from the stored value, and so
     * do its nested records. A collection, or another record of a sealed interface, takes nothing.
     *
     * @param stored supplies the decoded value that this one overwrites, or null. It is called only
     *     if a component is omitted
     * @throws IllegalStateException if it has a named record whose tags were not recorded
     */
    public byte[] encode(Schema schema, Object tree, Supplier<@Nullable Object> stored) {
        return write(schema, tree, false, stored);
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
        sorted.forEach(
                (key, value) -> {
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

    /** Adds the frames of the stored components that the input omits. */
    private void keepOmitted(Schema schema, @Nullable Object stored, Map<String, byte[]> frames) {
        // A stored component may have another release's enum constant, and is never an empty cell.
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
        // The program would reject such a record as possibly renamed; see Resolution.
        check(
                missing == null || !hasUndeclared,
                missing
                        + " is missing; a record with a component of another release needs all those of the current one");
    }

    private static Supplier<@Nullable Object> component(
            Supplier<@Nullable Object> stored, Schema part) {
        return () -> stored.get() instanceof Map<?, ?> record ? record.get(part.label()) : null;
    }

    private byte[] frame(
            Schema schema,
            @Nullable Object given,
            boolean isQuoteChecked,
            Supplier<@Nullable Object> stored) {
        boolean isText =
                schema.constants().isEmpty() && List.of("string", "bytes").contains(schema.kind());
        Object tree = !checksQuotes && !isText && "".equals(given) ? null : given; // an empty cell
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
