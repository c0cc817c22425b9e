package dev.logkv.cli.option;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.record.Json;
import dev.logkv.engine.tool.StoredCodecs;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Writes the JSON form of the keys and values of a typed bucket. Thread-safe. */
public final class TypedJson {

    /**
     * The most decimal places that are written in plain notation. A decimal with more gets an
     * exponent, so that its text stays short.
     */
    private static final int PLAIN_SCALE_MAX = 64;

    private final StoredCodecs codecs;

    public TypedJson(StoredCodecs codecs) {
        this.codecs = codecs;
    }

    /** Returns a key as JSON. */
    public String key(byte[] key) {
        return text(key, () -> codecs.keys().decode(key));
    }

    /** Returns the value of an entry as JSON. */
    public String value(byte[] key, byte[] value) {
        return text(key, () -> codecs.values().decode(value));
    }

    /**
     * Returns an entry as a JSON object.
     *
     * @param isExport whether to add {@code "merge": false} if the record lacks a component, as one
     *     written by an older program may. An import then restores the record exactly, instead of
     *     keeping the overwritten record's value for that component
     */
    public String entry(byte[] key, byte[] value, @Nullable Instant expiry, boolean isExport) {
        return text(
                key,
                () -> {
                    var entry = new LinkedHashMap<String, Object>();
                    entry.put("key", codecs.keys().decode(key));
                    Runnable onPartial = isExport ? () -> entry.put("merge", false) : () -> {};
                    entry.put("value", codecs.values().decode(value, onPartial));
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
