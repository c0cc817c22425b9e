package dev.logkv.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * A table row, stored as a JSON object of strings: {@code
 * {"symbol":"xrp-eth","price":"0.00141342"}}. Strings preserve every digit. A column that the row
 * lacks has no member; in CSV it is {@link #ABSENT}, as in database dumps, to distinguish it from
 * an empty one.
 *
 * @param names the column names, in order
 * @param values one for each name
 */
public record Columns(List<String> names, List<String> values) {

    /** The CSV marker for a column that a row lacks. */
    public static final String ABSENT = "\\N";

    /** The default separator between the columns of a key. */
    public static final String KEY_SEPARATOR = "/";

    /** Returns the stored form of a row. */
    public static byte[] encode(List<String> names, List<String> values) {
        var bytes = new ByteArrayOutputStream(256);
        try (JsonGenerator json = Json.generator(bytes)) {
            json.writeStartObject();
            for (int i = 0; i < names.size(); i++) {
                if (!values.get(i).equals(ABSENT)) {
                    json.writeStringProperty(names.get(i), values.get(i));
                }
            }
            json.writeEndObject();
        }
        return bytes.toByteArray();
    }

    /** Returns the row, or null unless the bytes are exactly what {@link #encode} writes. */
    public static @Nullable Columns decode(byte[] bytes) {
        var row = new Columns(new ArrayList<>(), new ArrayList<>());
        try {
            FlatJson.members(bytes)
                    .forEach((name, text) -> {
                        row.names.add(name);
                        row.values.add(text == null ? ABSENT : text);
                    });
        } catch (IllegalArgumentException e) {
            return null;
        }
        return row.isPlain(new String(bytes, UTF_8))
                        || Arrays.equals(encode(row.names, row.values), bytes)
                ? row
                : null;
    }

    /**
     * Returns whether the JSON that this row was parsed from has only strings, without escapes or
     * white space. That saves encoding the row again to compare it.
     */
    private boolean isPlain(String json) {
        int length = 1;
        for (int i = 0; i < names.size(); i++) {
            length += names.get(i).length() + values.get(i).length() + "\"\":\"\",".length();
        }
        int quotes = 0;
        for (int i = 0; i < json.length(); i++) {
            quotes += json.charAt(i) == '"' ? 1 : 0;
        }
        return json.length() == length && quotes == 4 * names.size() && json.indexOf('\\') < 0;
    }
}
