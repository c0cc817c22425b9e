package dev.logkv.cli.rows;

import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.Json;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Reads a UTF-8 file with one JSON object per line, and skips empty lines. Not thread-safe. */
public class JsonLines implements Rows<JsonRow> {

    private final LineInput in;

    public JsonLines(InputStream in) {
        this.in = new LineInput(in);
    }

    @Override
    public @Nullable JsonRow next() throws IOException, BadRecordException {
        byte[] line;
        do {
            line = nextLine();
        } while (line != null && line.length == 0);
        return line == null ? null : new JsonRow(line, members(line));
    }

    /** Returns the next line without white space at its end, or null at the end of the file. */
    byte @Nullable [] nextLine() throws IOException, BadRecordException {
        byte[] bytes = in.next();
        if (bytes == null) {
            return null;
        }
        int length = bytes.length;
        while (length > 0 && isSpace(bytes[length - 1])) {
            length--;
        }
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }

    /** Returns the next byte of the file, or -1 at its end. */
    int read() throws IOException {
        return in.read();
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || b == '\t' || b == '\r';
    }

    private Map<String, JsonRow.Member> members(byte[] line) throws BadRecordException {
        String text = KeyText.utf8(line);
        if (text == null) {
            throw BadRecordException.notText(place(), line);
        }
        try (JsonParser json = Json.parser(text)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw bad("not a JSON object");
            }
            var members = new LinkedHashMap<String, JsonRow.Member>();
            for (String name = json.nextName(); name != null; name = json.nextName()) {
                JsonToken type = json.nextToken();
                String value = type.isStructStart() ? source(json, text) : json.getString();
                members.put(name, new JsonRow.Member(type, value));
            }
            if (json.nextToken() != null) {
                throw bad("more than one JSON object");
            }
            return members;
        } catch (JacksonException e) {
            throw bad(Json.problem(e));
        }
    }

    private static String source(JsonParser json, String text) {
        int start = (int) json.currentTokenLocation().getCharOffset();
        return text.substring(start, (int) json.skipChildren().currentLocation().getCharOffset());
    }

    private BadRecordException bad(String problem) {
        return BadRecordException.at(place(), problem);
    }

    @Override
    public String place() {
        return in.place();
    }
}
