package dev.logkv.lua;

import java.lang.foreign.MemorySegment;

/** Encodes Lua values in MessagePack's shortest forms, as Redis's cmsgpack does. */
final class MessagePackEncoder {
    /** A table at this depth is encoded as nil, which also ends cycles. */
    private static final int DEPTH_MAX = 16;

    /** The stack slots that the deepest value needs. */
    static final int SLOTS = 3 * DEPTH_MAX + 3;

    private static final int NIL = 0xc0;

    private final Stack lua;
    private final Output out;

    MessagePackEncoder(Stack lua, Output out) {
        this.lua = lua;
        this.out = out;
    }

    /** Pops a value and encodes it. */
    void value(int depth) {
        switch (lua.type(-1)) {
            case BOOLEAN -> out.put(lua.toBoolean(-1) ? 0xc3 : 0xc2);
            case NUMBER -> number(lua.toNumber(-1));
            case STRING -> string(lua.toSegment(-1));
            case TABLE -> table(depth);
            default -> out.put(NIL);
        }
        lua.pop(1);
    }

    private void number(double value) {
        long integer = Numbers.truncate(value);
        if ((double) integer == value) {
            integer(integer);
        } else if ((float) value == value) {
            put(0xca, Float.floatToRawIntBits((float) value), Float.BYTES);
        } else {
            put(0xcb, Double.doubleToRawLongBits(value), Double.BYTES);
        }
    }

    private void integer(long value) {
        if (value >= -32 && value <= 127) {
            out.put((int) value);
            return;
        }
        int bits = Long.SIZE - Long.numberOfLeadingZeros(value < 0 ? ~value << 1 : value);
        int order = bits <= 8 ? 0 : bits <= 16 ? 1 : bits <= 32 ? 2 : 3;
        put((value < 0 ? 0xd0 : 0xcc) + order, value, 1 << order);
    }

    private void string(MemorySegment text) {
        long length = text.byteSize();
        if (length < 32) {
            out.put(0xa0 | (int) length);
        } else if (length <= 0xff) {
            put(0xd9, length, 1);
        } else {
            longHeader(0xda, length);
        }
        out.put(text);
    }

    /**
     * Encodes the table on top of the stack: as an array if its keys are exactly 1 to n, and
     * otherwise as a map.
     */
    private void table(int depth) {
        if (depth == DEPTH_MAX) {
            out.put(NIL);
            return;
        }
        int count = 0;
        double last = 0;
        for (lua.pushNil(); lua.next(); lua.pop(1)) {
            double key = lua.type(-2) == Type.NUMBER ? lua.toNumber(-2) : 0;
            last = key >= 1 && key == Math.rint(key) ? Math.max(last, key) : Double.NaN;
            count++;
        }
        boolean isArray = last == count;
        if (count < 16) {
            out.put((isArray ? 0x90 : 0x80) | count);
        } else {
            longHeader(isArray ? 0xdc : 0xde, count);
        }
        if (isArray) {
            for (int i = 1; i <= count; i++) {
                lua.getElement(-1, i);
                value(depth + 1);
            }
        } else {
            for (lua.pushNil(); lua.next(); ) {
                lua.pushCopy(-2);
                value(depth + 1);
                value(depth + 1);
            }
        }
    }

    /**
     * Writes {@code marker} and a 16-bit length or, if the length does not fit, {@code marker + 1}
     * and a 32-bit length.
     */
    private void longHeader(int marker, long length) {
        if (length <= 0xffff) {
            put(marker, length, 2);
        } else {
            put(marker + 1, length, 4);
        }
    }

    private void put(int marker, long value, int byteCount) {
        out.put(marker).putInteger(value, byteCount, true);
    }
}
