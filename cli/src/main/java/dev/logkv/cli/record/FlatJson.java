package dev.logkv.cli.record;

import dev.logkv.cli.console.KeyText;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Reads a JSON object of strings, numbers, booleans and nulls as a row of a table. */
public final class FlatJson {

    private FlatJson() {}

    /**
     * Returns the members in their order: numbers as they are written, null for null.
     *
     * @throws IllegalArgumentException with the cause, if the value is not such an object
     */
    public static Map<String, @Nullable String> members(byte[] value) {
        String text = KeyText.utf8(value);
        if (text == null) {
            throw new IllegalArgumentException("it is not text");
        }
        try (JsonParser json = Json.parser(text)) {
            if (!text.stripLeading().startsWith("{")) {
                throw new IllegalArgumentException("it is not a JSON object");
            }
            json.nextToken();
            Map<String, @Nullable String> members = new LinkedHashMap<>();
            for (String name = json.nextName(); name != null; name = json.nextName()) {
                JsonToken type = json.nextToken();
                if (type.isStructStart()) {
                    throw new IllegalArgumentException(
                            "its member '%s' is an object or an array".formatted(Excerpt.of(name)));
                }
                members.put(name, type == JsonToken.VALUE_NULL ? null : json.getString());
            }
            // Valid UTF-8 can have an unpaired surrogate only as an escape.
            if (text.contains("\\u") && KeyText.bytes(members.toString()) == null) {
                throw new IllegalArgumentException("it has an unpaired surrogate");
            }
            if (json.nextToken() != null) {
                throw new IllegalArgumentException("it has more than one JSON value");
            }
            return members;
        } catch (JacksonException e) {
            throw new IllegalArgumentException("it is " + Json.problem(e), e);
        }
    }
}
