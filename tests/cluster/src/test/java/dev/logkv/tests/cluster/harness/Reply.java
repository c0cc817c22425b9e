package dev.logkv.tests.cluster.harness;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * A RESP2 reply. {@link #toString} keeps the type: {@code +OK}, {@code -ERR ...}, {@code :1}, a
 * bulk string as it is, {@code nil}, or {@code [a, b]}. Strings have one character per byte.
 *
 * @param type the protocol's type byte, or {@code _} for null
 * @param text empty for an array or null
 */
public record Reply(char type, String text, List<Reply> elements) {
    private static final Reply NIL = new Reply('_', "", List.of());

    static Reply read(DataInputStream in) throws IOException {
        char type = (char) in.readUnsignedByte();
        var line = new StringBuilder();
        for (int next; (next = in.readUnsignedByte()) != '\n'; ) {
            line.append((char) next);
        }
        String header = line.substring(0, line.length() - 1);
        if (type != '$' && type != '*') {
            return new Reply(type, header, List.of());
        }
        int length = Integer.parseInt(header);
        if (length < 0) {
            return NIL;
        }
        if (type == '$') {
            byte[] bytes = new byte[length + 2];
            in.readFully(bytes);
            return new Reply(type, new String(bytes, 0, length, ISO_8859_1), List.of());
        }
        var elements = new ArrayList<Reply>();
        while (elements.size() < length) {
            elements.add(read(in));
        }
        return new Reply(type, "", elements);
    }

    public boolean isNil() {
        return type == '_';
    }

    public boolean isError() {
        return type == '-';
    }

    /** Returns the first word of an error, or an empty string for any other reply. */
    public String errorCode() {
        return isError() ? text.split(" ", 2)[0] : "";
    }

    /** Returns the address that a {@code MOVED} error names. */
    public InetSocketAddress movedTo() {
        int colon = text.lastIndexOf(':');
        return new InetSocketAddress(
                text.substring(text.lastIndexOf(' ') + 1, colon),
                Integer.parseInt(text.substring(colon + 1)));
    }

    public long integer() {
        assertThat(type).as("the type of %s", this).isEqualTo(':');
        return Long.parseLong(text);
    }

    /** Returns the texts of an array's elements. */
    public List<String> texts() {
        assertThat(type).as("the type of %s", this).isEqualTo('*');
        return elements.stream().map(Reply::text).toList();
    }

    @Override
    public String toString() {
        return switch (type) {
            case '_' -> "nil";
            case '$' -> text;
            case '*' -> elements.toString();
            default -> type + text;
        };
    }
}
