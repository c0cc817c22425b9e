package dev.logkv.cli.option;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.record.Json;
import dev.logkv.engine.tool.StoredCodecs;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** The JSON form of the keys and values of a typed bucket. Thread-safe. */
public final class TypedJson {

    /** A decimal with more places is written with an exponent, so that its text stays short. */
    private static final int PLAIN_SCALE_MAX = 64;

    private final StoredCodecs codecs;

    public TypedJson(StoredCodecs codecs) {
        this.codecs = codecs;
    }

    /**
     * Parses a key: a JSON array or object with its components in order, or else the plain text of
     * one component.
     *
     * @param isPrefix whether leading components suffice
     */
    public byte[] parseKey(String text, boolean isPrefix) {
        try {
            boolean isJson = codecs.isComposite() && (text.startsWith("[") || text.startsWith("{"));
            return codecs.encodeKey(isJson ? scalars(text) : List.of(text), isPrefix);
        } catch (JacksonException e) {
            throw CommandFailure.usage("the key " + text + " is " + Json.problem(e));
        } catch (IllegalArgumentException e) {
            throw CommandFailure.usage(
                    "%s does not fit the keys of this bucket, %s: %s"
                            .formatted(text, codecs.keySchema(), e.getMessage()));
        }
    }

    private List<String> scalars(String json) {
        var texts = new ArrayList<String>();
        Iterator<String> names = codecs.keyNames().iterator();
        try (JsonParser parser = Json.parser(json)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.VALUE_NULL) {
                    throw new IllegalArgumentException("a component must not be null");
                }
                if (token == JsonToken.PROPERTY_NAME
                        && !(names.hasNext() && names.next().equals(parser.currentName()))) {
                    throw new IllegalArgumentException("an object needs its components in order");
                }
                if (token.isScalarValue()) {
                    texts.add(parser.getString());
                }
            }
        }
        return texts;
    }

    /** Returns a key as JSON. */
    public String key(byte[] key) {
        return text(key, () -> codecs.decodeKey(key));
    }

    /** Returns the value of an entry as JSON. */
    public String value(byte[] key, byte[] value) {
        return text(key, () -> codecs.decodeValue(value));
    }

    /** Returns an entry as a JSON object. */
    public String entry(byte[] key, byte[] value, @Nullable Instant expiry) {
        return text(
                key,
                () -> {
                    var entry = new LinkedHashMap<String, Object>();
                    entry.put("key", codecs.decodeKey(key));
                    entry.put("value", codecs.decodeValue(value));
                    if (expiry != null) {
                        entry.put("expiry", expiry);
                    }
                    return entry;
                });
    }

    private static String text(byte[] key, Supplier<Object> decoded) {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = Json.generator(bytes)) {
            write(json, decoded.get());
        } catch (IllegalArgumentException e) {
            throw CommandFailure.unusable(
                    "the entry with the key %s (in hexadecimal) was not written with the bucket's codecs: %s"
                            .formatted(HexFormat.of().formatHex(key), e.getMessage()));
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static void write(JsonGenerator json, @Nullable Object value) {
        switch (value) {
            case null -> json.writeNull();
            case Boolean truth -> json.writeBoolean(truth);
            case Double number when !Double.isFinite(number) -> json.writeString(text(number));
            case Float number when !Float.isFinite(number) -> json.writeString(text(number));
            case Number number -> json.writeNumber(text(number));
            case List<?> list -> {
                json.writeStartArray();
                list.forEach(element -> write(json, element));
                json.writeEndArray();
            }
            case Map<?, ?> map when map.keySet().stream().allMatch(TypedJson::isScalar) -> {
                json.writeStartObject();
                map.forEach((name, member) -> write(json.writeName(text(name)), member));
                json.writeEndObject();
            }
            case Map<?, ?> map -> {
                json.writeStartArray();
                map.forEach((name, member) -> write(json, Arrays.asList(name, member)));
                json.writeEndArray();
            }
            default -> json.writeString(text(value));
        }
    }

    private static boolean isScalar(@Nullable Object value) {
        return value != null && !(value instanceof Map) && !(value instanceof List);
    }

    private static String text(Object scalar) {
        return switch (scalar) {
            case byte[] bytes -> HexFormat.of().formatHex(bytes);
            case BigDecimal decimal
                    when decimal.scale() >= 0 && decimal.scale() <= PLAIN_SCALE_MAX ->
                    decimal.toPlainString();
            default -> scalar.toString();
        };
    }
}
