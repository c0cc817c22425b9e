package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/** Converts the server's reply to a command, in RESP2 or RESP3, to a Lua value. */
final class ReplyDecoder {
    /** The length of a verbatim string's format, which a colon follows. */
    static final int FORMAT_BYTES = 3;

    private final Stack lua;
    private final byte[] bytes;
    private int position;

    ReplyDecoder(Stack lua, ByteBuffer reply) {
        this.lua = lua;
        bytes = reply.array();
        position = reply.arrayOffset() + reply.position();
    }

    void push() {
        byte marker = bytes[position++];
        switch (marker) {
            case ':' -> lua.push((double) readInteger());
            case '$' -> pushBulk((int) readInteger());
            case '*' -> pushArray((int) readInteger());
            case '+' -> pushLine("ok");
            case '(' -> pushLine("big_number");
            case '%', '~' -> pushEntries(marker == '%', (int) readInteger());
            case '=' -> pushVerbatim((int) readInteger());
            case '#' -> lua.push(readText().equals("t"));
            case '_' -> {
                position += 2;
                lua.pushNil();
            }
            case ',' -> {
                lua.pushTable(0, 1);
                lua.push(
                        Double.parseDouble(
                                readText().replace("inf", "Infinity").replace("nan", "NaN")));
                lua.setField("double");
            }
            case '-' -> {
                RedisLibrary.pushError(lua, readText());
                lua.push(true);
                lua.setField("ignore_error_stats_update");
            }
            default -> throw new IllegalStateException("a reply starts with the byte " + marker);
        }
    }

    private void pushBulk(int length) {
        if (length < 0) {
            lua.push(false);
        } else {
            lua.push(take(length, 2));
        }
    }

    private void pushArray(int length) {
        if (length < 0) {
            lua.push(false);
            return;
        }
        reserve();
        lua.pushTable(length, 0);
        for (int i = 1; i <= length; i++) {
            push();
            lua.setElement(i);
        }
    }

    private void pushEntries(boolean isMap, int count) {
        reserve();
        lua.pushTable(0, 1);
        lua.pushTable(0, 0);
        for (int i = 0; i < count; i++) {
            push();
            if (isMap) {
                push();
            } else {
                lua.push(true);
            }
            lua.setEntry();
        }
        lua.setField(isMap ? "map" : "set");
    }

    private void pushVerbatim(int length) {
        MemorySegment format = take(FORMAT_BYTES, 1);
        lua.pushTable(0, 1);
        lua.pushTable(0, 0);
        lua.push(take(length - FORMAT_BYTES - 1, 2));
        lua.setField("string");
        lua.push(format);
        lua.setField("format");
        lua.setField("verbatim_string");
    }

    private void pushLine(String field) {
        lua.pushTable(0, 1);
        lua.push(take(lineLength(), 2));
        lua.setField(field);
    }

    /** Makes room for an aggregate, and any element that is not one. */
    private void reserve() {
        if (!lua.reserve(8)) {
            throw new LuaError("reached lua stack limit");
        }
    }

    private long readInteger() {
        boolean isNegative = bytes[position] == '-';
        long value = 0;
        for (position += isNegative ? 1 : 0; bytes[position] != '\r'; position++) {
            value = value * 10 + (bytes[position] - '0');
        }
        position += 2;
        return isNegative ? -value : value;
    }

    private String readText() {
        return new String(take(lineLength(), 2).toArray(JAVA_BYTE), ISO_8859_1);
    }

    private int lineLength() {
        int end = position;
        while (bytes[end] != '\r') {
            end++;
        }
        return end - position;
    }

    private MemorySegment take(int length, int delimiterLength) {
        MemorySegment taken = MemorySegment.ofArray(bytes).asSlice(position, length);
        position += length + delimiterLength;
        return taken;
    }
}
