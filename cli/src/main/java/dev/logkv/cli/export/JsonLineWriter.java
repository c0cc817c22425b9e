package dev.logkv.cli.export;

import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.BytesName;
import dev.logkv.cli.record.Json;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Writes records as JSON lines, in the forms that an import reads. Not thread-safe. */
final class JsonLineWriter implements Closeable {

    private final OutputStream out;

    /** Creates a writer, which takes ownership of the stream. */
    JsonLineWriter(OutputStream out) {
        this.out = new BufferedOutputStream(out, 64 << 10);
    }

    /**
     * Writes a record as an object with its key, value and expiry.
     *
     * @param isHex whether to use hexadecimal even for text
     */
    void pair(byte[] key, byte[] value, @Nullable Instant expiry, boolean isHex)
            throws IOException {
        try (JsonGenerator json = Json.generator(out)) {
            json.writeStartObject();
            member(json, BytesName.KEY, key, isHex);
            member(json, BytesName.VALUE, value, isHex);
            if (expiry != null) {
                json.writeStringProperty("expires", expiry.toString());
            }
            json.writeEndObject();
        }
        out.write('\n');
    }

    private static void member(JsonGenerator json, String name, byte[] bytes, boolean isHex) {
        String text = isHex ? null : KeyText.utf8(bytes);
        if (text != null) {
            json.writeStringProperty(name, text);
        } else {
            json.writeStringProperty(name + BytesName.SNAKE_HEX, HexFormat.of().formatHex(bytes));
        }
    }

    /**
     * Writes the value of a record unchanged. An import with {@code --key} reads it back.
     *
     * @throws IOException also if the value is not a JSON object that would read back unchanged
     */
    void value(byte[] key, byte[] value) throws IOException {
        if (!isObjectOnALine(KeyText.utf8(value))) {
            throw new IOException(
                    "the value of '%s' is not a JSON object on one line; export it without --values"
                            .formatted(KeyText.show(key, false)));
        }
        line(value);
    }

    private static boolean isObjectOnALine(@Nullable String text) {
        if (text == null || text.indexOf('\n') >= 0 || !text.endsWith("}")) {
            return false;
        }
        try (JsonParser json = Json.parser(text)) {
            return json.nextToken() == JsonToken.START_OBJECT
                    && json.skipChildren() != null
                    && json.nextToken() == null;
        } catch (JacksonException e) {
            return false;
        }
    }

    /** Writes JSON that is on one line. */
    void line(byte[] json) throws IOException {
        out.write(json);
        out.write('\n');
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
