package dev.logkv.cli.migrate.write;

import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.Writes;
import dev.logkv.cli.migrate.read.Documents;
import dev.logkv.server.resp.Text;
import java.util.Arrays;
import java.util.StringJoiner;
import tools.jackson.core.JsonParser;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * Writes a JSON document to the target. A document may have grown beyond the size of a request, so
 * a large array or object is created empty, and then filled in parts. The strings in this class
 * have one character for each byte of UTF-8.
 */
public final class DocumentWriter {
    /** The factor by which a server's memory for a command may exceed the size of its text. */
    private static final int WORK_FACTOR = 4;

    private static final long PART_BYTES_MAX = 2 << 20;

    private final byte[] key;
    private final byte[] text;
    private final Writes writes;
    private final long wholeBytesMax;
    private final long partBytes;

    public DocumentWriter(byte[] key, byte[] text, long requestBytesMax, Writes writes) {
        this.key = key;
        this.text = text;
        this.writes = writes;
        wholeBytesMax = requestBytesMax / WORK_FACTOR;
        partBytes = Math.min(PART_BYTES_MAX, wholeBytesMax / 4);
    }

    /** A range of the text that has one value. */
    private record Span(int from, int to) {
        int length() {
            return to - from;
        }
    }

    /** Queues the writes that create the document under an absent key. */
    public void run() {
        set("$", new Span(0, text.length));
    }

    private void set(String path, Span value) {
        if (!isSplit(value)) {
            writes.add(request("JSON.SET", path).add(bytes(value)));
            return;
        }
        boolean isArray = text[value.from()] == '[';
        writes.add(request("JSON.SET", path).add(isArray ? "[]" : "{}"));
        Documents.parse(
                text,
                value.from(),
                value.length(),
                parser -> {
                    if (isArray) {
                        addElements(path, value, parser);
                    } else {
                        addMembers(path, value, parser);
                    }
                });
    }

    private void addElements(String path, Span array, JsonParser parser) {
        Request append = request("JSON.ARRAPPEND", path);
        boolean isLast = parser.nextToken().isStructEnd();
        for (long index = 0; !isLast; index++) {
            Span element = skipValue(array, parser);
            isLast = parser.nextToken().isStructEnd();
            boolean isLarge = element.length() > partBytes;
            append.add(isLarge ? Text.bytes("null") : bytes(element));
            if (isLast || isLarge || append.bytes() >= partBytes) {
                writes.add(append);
                append = request("JSON.ARRAPPEND", path);
            }
            if (isLarge) {
                set(path + "[" + index + "]", element);
            }
        }
    }

    /** Adds members in merge patches. A patch would drop a null, so such a member is set singly. */
    private void addMembers(String path, Span object, JsonParser parser) {
        StringJoiner patch = newPatch();
        while (!parser.nextToken().isStructEnd()) {
            String name = quote(parser.currentName());
            parser.nextToken();
            Span member = skipValue(object, parser);
            String small = member.length() > partBytes ? null : Text.of(bytes(member));
            if (small == null || small.contains("null")) {
                patch = merge(path, patch);
                set(path + "[" + name + "]", member);
            } else if (patch.add(name + ":" + small).length() >= partBytes) {
                patch = merge(path, patch);
            }
        }
        merge(path, patch);
    }

    /** Queues a patch unless it is empty, and returns a new one. */
    private StringJoiner merge(String path, StringJoiner patch) {
        if (patch.length() > "{}".length()) {
            writes.add(request("JSON.MERGE", path).add(Text.bytes(patch.toString())));
        }
        return newPatch();
    }

    private boolean isSplit(Span value) {
        // A zero after the bracket would make the parser assume UTF-16. The target refuses it.
        return value.length() > wholeBytesMax
                && (text[value.from()] == '[' || text[value.from()] == '{')
                && text[value.from() + 1] != 0;
    }

    /** Moves the parser of a container to the end of the current child, and returns its range. */
    private static Span skipValue(Span container, JsonParser parser) {
        int from = container.from() + (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren().finishToken();
        return new Span(from, container.from() + (int) parser.currentLocation().getByteOffset());
    }

    private Request request(String command, String path) {
        return Request.of(command, key, Text.bytes(path));
    }

    private byte[] bytes(Span value) {
        return value.length() == text.length
                ? text
                : Arrays.copyOfRange(text, value.from(), value.to());
    }

    private static StringJoiner newPatch() {
        return new StringJoiner(",", "{", "}");
    }

    private static String quote(String name) {
        return '"' + Text.of(JsonStringEncoder.getInstance().quoteAsUTF8(name)) + '"';
    }
}
