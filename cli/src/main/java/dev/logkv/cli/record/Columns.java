package dev.logkv.cli.record;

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
record Columns(List<String> names, List<String> values) {

    /** The CSV marker for a column that a row lacks. */
    static final String ABSENT = "\\N";

    /** Returns the stored form of a row. */
    static byte[] encode(List<String> names, List<String> values) {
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
    static @Nullable Columns decode(byte[] bytes) {
        var row = new Columns(new ArrayList<>(), new ArrayList<>());
        try {
            FlatJson.members(bytes)
                    .forEach(
                            (name, text) -> {
                                row.names.add(name);
                                row.values.add(text == null ? ABSENT : text);
                            });
        } catch (IllegalArgumentException e) {
            return null;
        }
        return Arrays.equals(encode(row.names, row.values), bytes) ? row : null;
    }
}
