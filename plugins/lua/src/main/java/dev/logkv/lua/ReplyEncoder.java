package dev.logkv.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.logkv.server.spi.Interpreter;
import java.lang.foreign.MemorySegment;

/** Converts the result of a script to the reply for its client. */
final class ReplyEncoder {
    private static final String END = "\r\n";

    private final Stack lua;
    private final Output out;
    private final boolean isResp3;
    private final boolean hasBooleans;

    /**
     * Creates an encoder for one reply.
     *
     * @param isResp3 whether the client uses RESP3
     * @param hasBooleans whether the script has selected RESP3, so that Lua's false is encoded as a
     *     boolean or 0 instead of as null
     */
    ReplyEncoder(Stack lua, Interpreter.Limits limits, boolean isResp3, boolean hasBooleans) {
        this.lua = lua;
        this.isResp3 = isResp3;
        this.hasBooleans = hasBooleans;
        int bytesMax = limits.transferBytes();
        out =
                new Output(
                        bytesMax,
                        () -> Guard.exceeded("limit of " + bytesMax + " bytes for a reply"));
    }

    /** Encodes the value on top of the stack. */
    byte[] ofValue() {
        value(0);
        return out.toArray();
    }

    byte[] ofError(String message) {
        line('-', oneLine(message));
        return out.toArray();
    }

    static String oneLine(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }

    static String trimLineBreaks(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && END.indexOf(text.charAt(from)) >= 0) {
            from++;
        }
        while (from < to && END.indexOf(text.charAt(to - 1)) >= 0) {
            to--;
        }
        return text.substring(from, to);
    }

    /** Pops a value and encodes it. */
    private void value(int depth) {
        switch (lua.type(-1)) {
            case STRING -> bulk('$', "", lua.toSegment(-1));
            case NUMBER -> line(':', Long.toString(Numbers.truncate(lua.toNumber(-1))));
            case BOOLEAN -> bool(lua.toBoolean(-1));
            case TABLE -> {
                int size = lua.size();
                table(depth);
                lua.resize(size);
            }
            default -> nothing();
        }
        lua.pop(1);
    }

    private void table(int depth) {
        lua.guard().check();
        if (depth == Stack.DEPTH_MAX || !lua.reserve(8)) {
            line('-', "ERR reached lua stack limit");
        } else if (has("err", Type.STRING)) {
            out.put(oneLine(trimLineBreaks("-" + lua.toText(-1)))).put(END);
        } else if (has("ok", Type.STRING)) {
            line('+', oneLine(lua.toText(-1)));
        } else if (has("double", Type.NUMBER)) {
            number(',', Numbers.toText(lua.toNumber(-1), Numbers.EXACT_DIGITS));
        } else if (has("big_number", Type.STRING)) {
            number('(', oneLine(new String(lua.toBytes(-1), ISO_8859_1)));
        } else if (!verbatim()) {
            aggregate(depth + 1);
        }
    }

    private boolean verbatim() {
        int size = lua.size();
        if (has("verbatim_string", Type.TABLE) && has("format", Type.STRING)) {
            String format = (lua.toText(-1) + "   ").substring(0, ReplyToLua.FORMAT_BYTES);
            lua.pop(1);
            if (has("string", Type.STRING)) {
                bulk(isResp3 ? '=' : '$', isResp3 ? format + ":" : "", lua.toSegment(-1));
                return true;
            }
        }
        lua.resize(size);
        return false;
    }

    private void aggregate(int depth) {
        int start = out.size();
        int count = 0;
        char marker = '*';
        if (has("map", Type.TABLE)) {
            marker = '%';
            for (lua.pushNil(); lua.next(); count += isResp3 ? 1 : 2) {
                lua.pushCopy(-2);
                value(depth);
                value(depth);
            }
        } else if (has("set", Type.TABLE)) {
            marker = '~';
            for (lua.pushNil(); lua.next(); count++) {
                lua.pop(1);
                lua.pushCopy(-1);
                value(depth);
            }
        } else {
            for (; lua.getElement(-1, count + 1) != Type.NIL; count++) {
                value(depth);
            }
        }
        lua.guard().check();
        out.insert(start, (isResp3 ? marker : '*') + Integer.toString(count) + END);
    }

    /**
     * Returns whether the table on top of the stack has a field of the given type. If so, leaves
     * the field's value on the stack.
     */
    private boolean has(String field, Type type) {
        if (lua.getField(field) == type) {
            return true;
        }
        lua.pop(1);
        return false;
    }

    private void bool(boolean value) {
        if (hasBooleans && isResp3) {
            line('#', value ? "t" : "f");
        } else if (hasBooleans || value) {
            line(':', value ? "1" : "0");
        } else {
            nothing();
        }
    }

    private void nothing() {
        out.put(isResp3 ? "_\r\n" : "$-1\r\n");
    }

    /**
     * Writes a double or a big number: with its type marker in RESP3, and as a bulk string in
     * RESP2.
     */
    private void number(char marker, String text) {
        if (isResp3) {
            line(marker, text);
        } else {
            bulk('$', "", MemorySegment.ofArray(text.getBytes(ISO_8859_1)));
        }
    }

    private void bulk(char marker, String prefix, MemorySegment content) {
        line(marker, Long.toString(prefix.length() + content.byteSize()));
        out.reserve(prefix.length() + content.byteSize() + END.length());
        out.put(prefix).put(content).put(END);
    }

    private void line(char marker, String text) {
        out.put(marker).put(text).put(END);
    }
}
