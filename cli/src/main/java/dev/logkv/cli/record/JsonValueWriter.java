package dev.logkv.cli.record;

import dev.logkv.cli.console.KeyText;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Writes JSON object values unchanged, one per line, without their keys. An import with {@code
 * --key} reads them back.
 */
public final class JsonValueWriter implements RecordWriter {

    private final OutputStream out;

    /** Creates a writer, which takes ownership of the stream. */
    public JsonValueWriter(OutputStream out) {
        this.out = new BufferedOutputStream(out, 64 << 10);
    }

    /**
     * Writes the value of a record.
     *
     * @throws IOException also if the value is not a JSON object that would read back unchanged
     */
    @Override
    public void write(byte[] key, byte[] value) throws IOException {
        if (!isObjectOnALine(KeyText.utf8(value))) {
            throw new IOException(
                    "the value of '%s' is not a JSON object on one line; export it without --values"
                            .formatted(KeyText.show(key, false)));
        }
        out.write(value);
        out.write('\n');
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

    @Override
    public void close() throws IOException {
        out.close();
    }
}
