package dev.logkv.cli.record;

import dev.logkv.cli.console.KeyText;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Iterates over a UTF-8 file with one JSON object per line, skipping empty lines. Starts before the
 * first line. Not thread-safe.
 */
class JsonLines implements Closeable {

    /** Receives the members of an object in order. */
    @FunctionalInterface
    interface Members {

        /**
         * Receives one member.
         *
         * @param type the type of the member's value
         * @param text the value as text; for an object or an array, its JSON
         */
        void take(String name, JsonToken type, String text) throws BadRecordException;
    }

    private final LineInput in;
    private byte[] line = {};

    JsonLines(InputStream in) throws IOException {
        this.in = new LineInput(in);
    }

    /** Moves to the next line; false when there is none left. */
    boolean next() throws IOException, BadRecordException {
        byte[] next;
        do {
            next = nextLine();
            if (next == null) {
                return false;
            }
        } while (next.length == 0);
        line = next;
        return true;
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

    /** Returns the bytes of the current line, which the caller may keep. */
    byte[] line() {
        return line;
    }

    /** Passes each member of the current object to a callback. */
    void members(Members members) throws BadRecordException {
        if (isUtf16()) {
            throw bad("UTF-16 text; save the file as UTF-8");
        }
        if (line[0] != '{' && place().equals("line 1")) {
            BinaryFiles.refuseKnown(line);
        }
        String text = KeyText.utf8(line);
        if (text == null) {
            throw BadRecordException.notText(place());
        }
        try (JsonParser json = Json.parser(text)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw bad("not a JSON object");
            }
            for (String name = json.nextName(); name != null; name = json.nextName()) {
                JsonToken type = json.nextToken();
                members.take(
                        name, type, type.isStructStart() ? source(json, text) : json.getString());
            }
            if (json.nextToken() != null) {
                throw bad("more than one JSON object");
            }
        } catch (JacksonException e) {
            throw bad(Json.problem(e));
        }
    }

    private static String source(JsonParser json, String text) {
        int start = (int) json.currentTokenLocation().getCharOffset();
        return text.substring(start, (int) json.skipChildren().currentLocation().getCharOffset());
    }

    /** Whether the line starts with a UTF-16 byte order mark or looks like UTF-16 text. */
    private boolean isUtf16() {
        int first = Byte.toUnsignedInt(line[0]);
        int second = line.length == 1 ? '\n' : Byte.toUnsignedInt(line[1]);
        return (first == 0) != (second == 0)
                || (first == 0xfe && second == 0xff)
                || (first == 0xff && second == 0xfe);
    }

    /** Encodes a string from the current line as UTF-8, and rejects unpaired surrogates. */
    byte[] bytes(String text) throws BadRecordException {
        byte[] bytes = KeyText.bytes(text);
        if (bytes == null) {
            throw bad("an unpaired surrogate, which is not valid text");
        }
        return bytes;
    }

    /** Decodes a hexadecimal member of the current line. */
    byte[] hexBytes(String name, String digits) throws BadRecordException {
        try {
            return HexFormat.of().parseHex(digits);
        } catch (IllegalArgumentException e) {
            throw bad(name + " is not hexadecimal: " + e.getMessage());
        }
    }

    /** Parses an expiry time of the current line. */
    Instant expiry(String name, String text) throws BadRecordException {
        try {
            Instant expiry = Instant.parse(text);
            // A store keeps times as milliseconds since 1970, which cannot represent every instant.
            return expiry.toEpochMilli() < 0 ? Instant.EPOCH : expiry;
        } catch (DateTimeException | ArithmeticException e) {
            throw bad("'" + name + "' is not a time; use one like 2030-12-01T10:15:00Z");
        }
    }

    /** Returns a skippable failure for the current line. */
    BadRecordException bad(String problem) {
        return BadRecordException.at(place(), problem);
    }

    /** Returns the position of the current line, for messages. */
    String place() {
        return in.place();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
