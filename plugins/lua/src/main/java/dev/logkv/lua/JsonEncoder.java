package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.logkv.lua.JsonSettings.Setting;
import java.lang.foreign.MemorySegment;
import java.util.HexFormat;

/** Encodes Lua values as Redis's cjson does. Bytes above 127 are copied, valid UTF-8 or not. */
final class JsonEncoder {
    /** The characters that have a short escape sequence, and the letters of those sequences. */
    static final String ESCAPED = "\"\\/\b\t\n\f\r";

    static final String ESCAPE_LETTERS = "\"\\/btnfr";

    private final Stack lua;
    private final JsonSettings settings;
    private final Output out;

    JsonEncoder(Stack lua, JsonSettings settings, Output out) {
        this.lua = lua;
        this.settings = settings;
        this.out = out;
    }

    /** Pops a value and encodes it. */
    void value(int depth) {
        switch (lua.type(-1)) {
            case STRING -> string(lua.toSegment(-1));
            case NUMBER -> number(lua.toNumber(-1));
            case BOOLEAN -> out.put(lua.toBoolean(-1) ? "true" : "false");
            case NIL, LIGHT_USERDATA -> out.put("null");
            case TABLE -> table(depth + 1);
            default -> throw unsupported(lua.type(-1), "type not supported");
        }
        lua.pop(1);
    }

    private void table(int depth) {
        if (depth > Math.min(settings.get(Setting.ENCODE_DEPTH), Stack.DEPTH_MAX)
                || !lua.reserve(3)) {
            throw new LuaError("Cannot serialise, excessive nesting (" + depth + ")");
        }
        int length = arrayLength();
        if (length == 0) {
            object(depth);
            return;
        }
        for (int i = 0; i < length; i++) {
            out.put(i == 0 ? '[' : ',');
            lua.guard().check();
            lua.getElement(-1, i + 1);
            value(depth);
        }
        out.put(']');
    }

    /**
     * Returns the JSON array length of the table on top of the stack, which is its largest key.
     * Returns 0 if the table must be encoded as a JSON object.
     */
    private int arrayLength() {
        int length = 0;
        long count = 0;
        for (lua.pushNil(); lua.next(); lua.pop(1)) {
            double key = lua.type(-2) == Type.NUMBER ? lua.toNumber(-2) : 0;
            if (key < 1 || key > Integer.MAX_VALUE || key != Math.rint(key)) {
                lua.pop(2);
                return 0;
            }
            length = Math.max(length, (int) key);
            count++;
        }
        int ratio = settings.get(Setting.SPARSE_RATIO);
        if (ratio == 0 || length <= count * ratio || length <= settings.get(Setting.SPARSE_SAFE)) {
            return length;
        } else if (settings.get(Setting.CONVERT_SPARSE) == 0) {
            throw unsupported(Type.TABLE, "excessively sparse array");
        }
        return 0;
    }

    private void object(int depth) {
        out.put('{');
        lua.pushNil();
        for (boolean isFirst = true; lua.next(); isFirst = false) {
            out.put(isFirst ? "" : ",");
            switch (lua.type(-2)) {
                case STRING -> string(lua.toSegment(-2));
                case NUMBER -> {
                    out.put('"');
                    number(lua.toNumber(-2));
                    out.put('"');
                }
                default -> throw unsupported(lua.type(-2), "table key must be a number or string");
            }
            out.put(':');
            value(depth);
        }
        out.put('}');
    }

    private void number(double value) {
        if (!Double.isFinite(value)) {
            switch (settings.get(Setting.ENCODE_INVALID)) {
                case 0 -> throw unsupported(Type.NUMBER, "must not be NaN or Inf");
                case 1 -> out.put(Double.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf");
                default -> out.put("null");
            }
        } else {
            out.put(Numbers.toText(value, settings.get(Setting.PRECISION)));
        }
    }

    private void string(MemorySegment text) {
        out.put('"');
        long copied = 0;
        for (long i = 0; i < text.byteSize(); i++) {
            byte c = text.get(JAVA_BYTE, i);
            if ((c >= 0 && c < ' ') || c == '"' || c == '\\' || c == '/' || c == 0x7f) {
                out.put(text, copied, i).put('\\');
                copied = i + 1;
                int escape = ESCAPED.indexOf(c);
                if (escape >= 0) {
                    out.put(ESCAPE_LETTERS.charAt(escape));
                } else {
                    out.put("u00").put(HexFormat.of().toHexDigits(c));
                }
            }
        }
        out.put(text, copied, text.byteSize()).put('"');
    }

    private static LuaError unsupported(Type type, String reason) {
        return new LuaError("Cannot serialise " + type + ": " + reason);
    }
}
