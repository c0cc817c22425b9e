package dev.logkv.cli.rows;

import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.RecordLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over JSON objects that are array elements or span several lines. A multi-line object is
 * compacted onto one line; others are returned unchanged.
 */
final class JsonObjects extends JsonLines {

    /** The characters that delimit JSON values. */
    private static final String PARTS = "{}[],:\"";

    private long line = 1;
    private boolean isInArray;

    /** The line that the current object begins in. */
    private long number;

    JsonObjects(InputStream in) {
        super(in);
    }

    @Override
    byte @Nullable [] nextLine() throws IOException, BadRecordException {
        int b = read();
        int skipped = 0;
        while (b >= 0 && (isSpace(b) || b == ',' || b == '[' || b == ']')) {
            number = line;
            skipped = b == '\n' ? 0 : skipped + 1;
            checkLength(skipped);
            isInArray = b == '[' || (isInArray && b != ']');
            b = read();
        }
        number = line;
        if (b < 0) {
            if (isInArray) {
                isInArray = false;
                throw BadRecordException.finalAt(place(), "not JSON: the end is missing");
            }
            return null;
        }
        return b == '{' ? object() : rest(b);
    }

    /** Returns an array element that is not an object, or the rest of the line. */
    private byte[] rest(int first) throws IOException, BadRecordException {
        var rest = new ByteArrayOutputStream();
        boolean isText = false;
        int b = first;
        while (b >= 0 && b != '\n' && (isText || !isInArray || (b != ',' && b != ']'))) {
            checkLength(rest.size());
            rest.write(b);
            if (isText && b == '\\') {
                rest.write(Math.max(' ', read()));
            } else if (b == '"') {
                isText = !isText;
            }
            b = read();
        }
        isInArray = isInArray && b != ']';
        return rest.toByteArray();
    }

    private byte[] object() throws IOException, BadRecordException {
        var object = new ByteArrayOutputStream(256);
        boolean isOnOneLine = true; // old Macs end lines with a carriage return alone
        int depth = 0;
        boolean isText = false;
        int b = '{';
        do {
            checkLength(object.size());
            if (b < 0) {
                isInArray = false;
                throw BadRecordException.finalAt(
                        place(), "not JSON: the end of the object is missing");
            }
            object.write(b);
            isOnOneLine = isOnOneLine && b != '\n' && b != '\r';
            if (isText && b == '\\') {
                object.write(Math.max(' ', read()));
            } else if (b == '"') {
                isText = !isText;
            } else if (!isText) {
                depth += b == '{' || b == '[' ? 1 : b == '}' || b == ']' ? -1 : 0;
            }
            b = depth == 0 ? b : read();
        } while (depth > 0);
        return isOnOneLine ? object.toByteArray() : onOneLine(object.toByteArray());
    }

    private void checkLength(int bytes) throws BadRecordException {
        if (bytes >= RecordLimits.TEXT_RECORD_BYTES_MAX) {
            throw BadRecordException.tooLong(place());
        }
    }

    @Override
    public String place() {
        return "line " + number;
    }

    private static byte[] onOneLine(byte[] object) {
        int length = 0;
        boolean isText = false;
        for (int i = 0; i < object.length; i++) {
            byte b = object[i];
            if (isText || !isSpace(b)) {
                object[length++] = b;
            } else if (!isSpace(object[i + 1])
                    && PARTS.indexOf(object[i + 1]) < 0
                    && PARTS.indexOf(object[length - 1]) < 0) {
                object[length++] = ' '; // two numbers with a comma missing must not become one
            }
            if (isText && b == '\\') {
                object[length++] = object[++i];
            } else if (b == '"') {
                isText = !isText;
            }
        }
        return Arrays.copyOf(object, length);
    }

    private static boolean isSpace(int b) {
        return b == ' ' || b == '\t' || b == '\r' || b == '\n';
    }

    @Override
    int read() throws IOException {
        int b = super.read();
        line += b == '\n' ? 1 : 0;
        return b;
    }
}
