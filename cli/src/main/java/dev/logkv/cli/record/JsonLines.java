package dev.logkv.cli.record;

import dev.logkv.cli.console.KeyText;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Walks over the lines of a file that has a JSON object on each, in UTF-8. Empty lines are passed
 * over. Starts before the first line. For one thread.
 */
class JsonLines implements Closeable {

    /** Takes the members of an object, one after the other. */
    @FunctionalInterface
    interface Members {

        /**
         * Takes a member.
         *
         * @param type of its value
         * @param text of its value, if that is neither an object nor an array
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

    /** Returns the bytes of the current line; the caller's to keep. */
    byte[] line() {
        return line;
    }

    /** Hands out the members of the object on the current line. */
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
                members.take(name, type, json.getString());
                json.skipChildren();
            }
            if (json.nextToken() != null) {
                throw bad("more than one JSON object");
            }
        } catch (JacksonException e) {
            throw bad(Json.problem(e));
        }
    }

    /** Whether the line begins with the mark of UTF-16, or with half a character of it. */
    private boolean isUtf16() {
        int first = Byte.toUnsignedInt(line[0]);
        int second = line.length == 1 ? '\n' : Byte.toUnsignedInt(line[1]);
        return (first == 0) != (second == 0)
                || (first == 0xfe && second == 0xff)
                || (first == 0xff && second == 0xfe);
    }

    /** Returns the bytes of text on the current line. */
    byte[] bytes(String text) throws BadRecordException {
        byte[] bytes = KeyText.bytes(text);
        if (bytes == null) {
            throw bad("an unpaired surrogate, which is not valid text");
        }
        return bytes;
    }

    /** Returns the bytes that a member of the current line has as hexadecimal digits. */
    byte[] hexBytes(String name, String digits) throws BadRecordException {
        try {
            return HexFormat.of().parseHex(digits);
        } catch (IllegalArgumentException e) {
            throw bad(name + " is not hexadecimal: " + e.getMessage());
        }
    }

    /** Returns the failure that the current line causes. */
    BadRecordException bad(String problem) {
        return BadRecordException.at(place(), problem);
    }

    /** Returns where the current line is in the file, in words. */
    String place() {
        return in.place();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
