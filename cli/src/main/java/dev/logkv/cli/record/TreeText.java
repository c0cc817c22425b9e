package dev.logkv.cli.record;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Formats a decoded key or value of a typed bucket: a tree of lists, maps and scalars. */
public final class TreeText {
    /**
     * The most decimal places that are written in plain notation. A decimal with more gets an
     * exponent, so that its text stays short.
     */
    private static final int PLAIN_SCALE_MAX = 64;

    private TreeText() {}

    /** Returns a tree as JSON on one line. */
    public static String json(Object tree) {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = Json.generator(bytes)) {
            write(json, tree);
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /** Returns a scalar as plain text, and any other tree as JSON. */
    public static String cell(Object tree) {
        return isScalar(tree) ? text(tree) : json(tree);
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
            case Map<?, ?> map when map.keySet().stream().allMatch(TreeText::isScalar) -> {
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
