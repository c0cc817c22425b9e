package dev.logkv.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.logkv.server.spi.ReplyReader;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/** Converts a command's RESP2 or RESP3 reply to a Lua value. */
final class ReplyToLua {
    /**
     * The length of the format prefix of a RESP3 verbatim string, such as {@code txt}, without the
     * colon after it.
     */
    static final int FORMAT_BYTES = 3;

    private final Stack lua;
    private final ReplyReader reply;

    ReplyToLua(Stack lua, ByteBuffer reply) {
        this.lua = lua;
        this.reply = new ReplyReader(reply);
    }

    /** Pushes the next value, and returns its type. */
    ReplyReader.Type push() {
        ReplyReader.Type type = reply.next();
        switch (type) {
            case INTEGER -> lua.push((double) reply.number());
            case BULK -> lua.push(content());
            case NIL -> lua.push(false);
            case NULL -> lua.pushNil();
            case ARRAY -> pushArray((int) reply.number());
            case STATUS -> pushLine("ok");
            case BIG_NUMBER -> pushLine("big_number");
            case MAP -> pushEntries(true, (int) reply.number());
            case SET -> pushEntries(false, (int) reply.number());
            case VERBATIM -> pushVerbatim(content());
            case BOOLEAN -> lua.push(reply.text(ISO_8859_1).equals("t"));
            case DOUBLE -> {
                String text = reply.text(ISO_8859_1);
                lua.pushTable(0, 1);
                lua.push(Double.parseDouble(text.replace("inf", "Infinity").replace("nan", "NaN")));
                lua.setField("double");
            }
            case ERROR -> {
                RedisLibrary.pushError(lua, reply.text(ISO_8859_1));
                lua.push(true);
                lua.setField("ignore_error_stats_update");
            }
        }
        return type;
    }

    private void pushArray(int length) {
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

    private void pushVerbatim(MemorySegment content) {
        lua.pushTable(0, 1);
        lua.pushTable(0, 0);
        lua.push(content.asSlice(FORMAT_BYTES + 1));
        lua.setField("string");
        lua.push(content.asSlice(0, FORMAT_BYTES));
        lua.setField("format");
        lua.setField("verbatim_string");
    }

    private void pushLine(String field) {
        lua.pushTable(0, 1);
        lua.push(content());
        lua.setField(field);
    }

    /** Reserves enough Lua stack slots for one nesting level of an array, map or set. */
    private void reserve() {
        if (!lua.reserve(8)) {
            throw new LuaError("reached lua stack limit");
        }
    }

    private MemorySegment content() {
        return MemorySegment.ofBuffer(reply.content());
    }
}
