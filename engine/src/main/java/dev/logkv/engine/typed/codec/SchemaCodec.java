package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes keys and values by their {@link Schema}, for tools that lack the application's classes. A
 * record becomes a map from component name to value, a list or set becomes a list, and the output
 * of a custom codec stays a byte array. Malformed input causes an {@link IllegalArgumentException}.
 */
public final class SchemaCodec {

    /**
     * The ancestors of the schema node being decoded, innermost first. They resolve the back
     * references of recursive types.
     */
    private final List<Schema> enclosing = new ArrayList<>();

    private final Runnable onPartial;

    private SchemaCodec(Runnable onPartial) {
        this.onPartial = onPartial;
    }

    /** Decodes a key or a value. */
    public static Object decode(Schema schema, byte[] bytes) {
        return decode(schema, bytes, () -> {});
    }

    /**
     * Decodes a value, and runs {@code onPartial} for each record in the value, at any depth, that
     * stores fewer components than its schema has.
     */
    public static Object decode(Schema schema, byte[] bytes, Runnable onPartial) {
        return new SchemaCodec(onPartial).read(schema, bytes);
    }

    /**
     * Builds a key codec from a schema. The codec represents a composite key as a list of its
     * parts.
     */
    // The cast is safe because SchemaEncoder parses its input to the type that the codec expects.
    @SuppressWarnings("unchecked")
    public static KeyCodec<Object> keyCodec(Schema schema) {
        List<KeyCodec<?>> parts =
                schema.parts().stream().<KeyCodec<?>>map(SchemaCodec::keyCodec).toList();
        Schemas.Scalar scalar = Schemas.scalar(schema.kind());
        KeyCodec<?> codec =
                switch (schema.kind()) {
                    case Schema.KEY -> KeyTuple.ofList(parts);
                    case Schema.NULLABLE -> parts.getFirst().nullable();
                    case Schema.REVERSED -> new ReversedCodec<>(parts.getFirst());
                    default ->
                            scalar != null && scalar.codec() instanceof KeyCodec<?> key
                                    ? key
                                    : custom(schema.kind());
                };
        return (KeyCodec<Object>) codec;
    }

    /**
     * Returns a stand-in for an application's custom codec, which passes bytes through and checks
     * only their length.
     */
    private static KeyCodec<byte[]> custom(String kind) {
        if (!kind.startsWith(Schema.CUSTOM)) {
            throw new IllegalArgumentException("this release does not know the codec " + kind);
        }
        int fixed = Integer.parseInt("0" + kind.substring(Schema.CUSTOM.length()));
        return new KeyCodec<>() {
            @Override
            public byte[] encode(byte[] value) {
                return decode(value);
            }

            @Override
            public byte[] decode(byte[] bytes) {
                if (fixed != 0 && bytes.length != fixed) {
                    throw Malformed.bytes(fixed + " bytes", bytes);
                }
                return bytes;
            }

            @Override
            public int fixedBytes() {
                return fixed;
            }
        };
    }

    /**
     * Converts a decoded key to its output form. A composite key with named components becomes a
     * map by name, and a key with unnamed parts stays a list.
     */
    private static Object labeled(Schema schema, Object key) {
        if (schema.kind().equals(Schema.REVERSED) || schema.kind().equals(Schema.NULLABLE)) {
            return labeled(schema.parts().getFirst(), key);
        }
        if (!(key instanceof List<?> parts)) {
            return printable(key);
        }
        var named = new LinkedHashMap<String, @Nullable Object>();
        for (int i = 0; i < parts.size(); i++) {
            Schema part = schema.parts().get(i);
            Object value = parts.get(i);
            named.put(
                    part.label().isEmpty() ? "" + i : part.label(),
                    value == null ? null : labeled(part, value));
        }
        return schema.parts().getFirst().label().isEmpty()
                ? new ArrayList<>(named.values())
                : named;
    }

    /** Replaces a scalar with its text, unless it is a number, a boolean or bytes. */
    private static Object printable(Object scalar) {
        return scalar instanceof Number || scalar instanceof Boolean || scalar instanceof byte[]
                ? scalar
                : Schemas.Scalar.text(scalar);
    }

    private Object read(Schema schema, byte[] bytes) {
        if (schema.kind().startsWith(Schema.UP)) {
            int levels = Integer.parseInt(schema.kind().substring(Schema.UP.length()));
            var outer = new SchemaCodec(onPartial);
            outer.enclosing.addAll(enclosing.subList(levels, enclosing.size()));
            return outer.read(enclosing.get(levels - 1), bytes);
        }
        Schemas.Scalar scalar = Schemas.scalar(schema.kind());
        if (scalar != null) {
            return printable(scalar.codec().decode(Resolution.widened(scalar.codec(), bytes)));
        }
        ByteBuffer source = ByteBuffer.wrap(bytes);
        enclosing.addFirst(schema);
        Object value =
                switch (schema.kind()) {
                    case Schema.LIST, Schema.SET ->
                            new ListCodec(frame(schema.parts().getFirst())).decode(bytes);
                    case Schema.MAP ->
                            CollectionCodec.ofMap(
                                            frame(schema.parts().getFirst()),
                                            frame(schema.parts().getLast()))
                                    .decode(bytes);
                    case Schema.RECORD -> readRecord(schema, source);
                    case Schema.NAMED -> readNamed(schema, source);
                    case Schema.SEALED -> {
                        Schema part = part(schema, NamedRecordCodec.readText(source));
                        byte[] rest = Arrays.copyOfRange(bytes, source.position(), bytes.length);
                        yield Map.of(part.label(), read(part, rest));
                    }
                    default -> labeled(schema, keyCodec(schema).decode(bytes));
                };
        enclosing.removeFirst();
        return value;
    }

    private Object readRecord(Schema schema, ByteBuffer source) {
        int count = source.hasRemaining() ? source.get() & 0xff : Integer.MAX_VALUE;
        if (count > schema.parts().size()) {
            throw Malformed.bytes("at most " + schema.parts().size() + " components", source);
        }
        var record = new LinkedHashMap<String, @Nullable Object>();
        for (Schema part : schema.parts().subList(0, count)) {
            record.put(part.label(), frame(part).read(source));
        }
        return complete(schema, record, source);
    }

    private Object readNamed(Schema schema, ByteBuffer source) {
        var stored = new LinkedHashMap<String, @Nullable Object>();
        for (int left = NamedRecordCodec.readHeader(source); left > 0; left--) {
            Schema part = part(schema, NamedRecordCodec.readText(source));
            String tag = NamedRecordCodec.readText(source);
            String declared = part.tag();
            if (part.kind().equals(Schema.REMOVED)) {
                Frame.RAW.read(source);
            } else if (declared != null && !TypeTags.reads(declared, tag)) {
                throw new IllegalArgumentException(
                        "%s is stored as %s, but declared as %s"
                                .formatted(
                                        part.label(),
                                        TypeTags.describe(tag),
                                        TypeTags.describe(declared)));
            } else {
                stored.put(part.label(), frame(part).read(source));
            }
        }
        var declared = new LinkedHashMap<String, @Nullable Object>();
        schema.parts().stream()
                .map(Schema::label)
                .filter(stored::containsKey)
                .forEach(name -> declared.put(name, stored.get(name)));
        return complete(schema, declared, source);
    }

    /**
     * Returns a decoded record, after rejecting trailing bytes and running {@link #onPartial} if
     * components are missing.
     */
    private Object complete(
            Schema schema, Map<String, @Nullable Object> record, ByteBuffer source) {
        if (source.hasRemaining()) {
            throw Malformed.bytes("nothing after the last component", source);
        }
        if (record.size() < schema.componentCount()) {
            onPartial.run();
        }
        return record;
    }

    private static Schema part(Schema schema, String name) {
        Schema part = schema.part(name);
        if (part == null) {
            throw new IllegalArgumentException("'" + name + "' is not part of " + schema);
        }
        return part;
    }

    /** Returns a decode-only {@link Frame} for a length-prefixed value with the given schema. */
    private Frame frame(Schema schema) {
        return Frame.of(
                Codec.<Object>of(ignored -> new byte[0], bytes -> read(schema, bytes)), false);
    }
}
