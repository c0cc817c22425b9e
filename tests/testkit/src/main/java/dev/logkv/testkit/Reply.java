package dev.logkv.testkit;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * A reply or message that a {@link RespClient} has read. {@link #toString} keeps the type: {@code
 * +OK}, {@code -ERR ...}, {@code :1}, a bulk string as it is, {@code nil} and {@code *nil}, {@code
 * [a, b]}, and for RESP3 {@code _}, {@code ,1.5}, {@code %[k, v]}, {@code ~[a]} and {@code
 * >[message, ...]}. Strings have one character per byte.
 *
 * @param type the protocol's type byte, but {@code _} for any null and {@code $} for any bulk
 *     string
 * @param text empty for an aggregate; for a null, one of the three forms above
 */
public record Reply(char type, String text, List<Reply> elements) {
    static final String AGGREGATE_TYPES = "*%~>";

    Reply(char type, String text) {
        this(type, text, List.of());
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
        checkType(':');
        return Long.parseLong(text);
    }

    /** Returns the texts of an array's elements. */
    public List<String> texts() {
        checkType('*');
        return elements.stream().map(Reply::text).toList();
    }

    @Override
    public String toString() {
        return tree().toString();
    }

    /** Returns this as a string or a {@link RespClient.Aggregate}. */
    Object tree() {
        if (AGGREGATE_TYPES.indexOf(type) >= 0) {
            return new RespClient.Aggregate(type, elements.stream().map(Reply::tree).toList());
        }
        return type == '$' || isNil() ? text : type + text;
    }

    private void checkType(char expected) {
        if (type != expected) {
            throw new AssertionError("expected a reply of type " + expected + ", but got " + this);
        }
    }
}
