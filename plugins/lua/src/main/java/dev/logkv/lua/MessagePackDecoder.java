package dev.logkv.lua;

import java.lang.foreign.MemorySegment;

/** Decodes MessagePack to Lua values. Like Redis's cmsgpack, it rejects the types bin and ext. */
final class MessagePackDecoder {
    private final Stack lua;
    private final MemorySegment input;
    private long position;

    MessagePackDecoder(Stack lua, MemorySegment input, long position) {
        this.lua = lua;
        this.input = input;
        this.position = position;
    }

    long position() {
        return position;
    }

    /** Pushes the next value. */
    void value(int depth) {
        int marker = (int) read(1);
        if (depth > Stack.DEPTH_MAX || !lua.reserve(2)) {
            throw new LuaError(
                    "stack overflow (too many return values at once;"
                            + " use unpack_one or unpack_limit instead.)");
        }
        switch (marker) {
            case 0xc0 -> lua.pushNil();
            case 0xc2, 0xc3 -> lua.push(marker == 0xc3);
            case 0xca -> lua.push(Float.intBitsToFloat((int) read(Float.BYTES)));
            case 0xcb -> lua.push(Double.longBitsToDouble(read(Double.BYTES)));
            // As in Redis, an unsigned integer of 2^63 or more becomes negative.
            case 0xcc, 0xcd, 0xce, 0xcf -> lua.push((double) read(1 << (marker - 0xcc)));
            case 0xd0, 0xd1, 0xd2, 0xd3 -> {
                int byteCount = 1 << (marker - 0xd0);
                lua.push((double) Numbers.signed(read(byteCount), byteCount));
            }
            case 0xd9, 0xda, 0xdb -> string(read(1 << (marker - 0xd9)));
            case 0xdc, 0xdd -> array(read(2 << (marker - 0xdc)), depth);
            case 0xde, 0xdf -> map(read(2 << (marker - 0xde)), depth);
            default -> shortValue(marker, depth);
        }
    }

    /** Pushes a value whose marker includes its content or length. */
    private void shortValue(int marker, int depth) {
        if (marker < 0x80 || marker >= 0xe0) {
            lua.push((byte) marker);
        } else if (marker < 0x90) {
            map(marker & 0xf, depth);
        } else if (marker < 0xa0) {
            array(marker & 0xf, depth);
        } else if (marker < 0xc0) {
            string(marker & 0x1f);
        } else {
            throw new LuaError("Bad data format in input.");
        }
    }

    private void string(long length) {
        lua.push(input.asSlice(advance(length), length));
    }

    private void array(long count, int depth) {
        // Do not presize the table. That would change the length that Lua reports for an array
        // which contains nil.
        lua.pushTable(0, 0);
        for (int i = 1; i <= count; i++) {
            value(depth + 1);
            lua.setElement(i);
        }
    }

    private void map(long count, int depth) {
        lua.pushTable(0, 0);
        for (long i = 0; i < count; i++) {
            value(depth + 1);
            value(depth + 1);
            lua.setEntry();
        }
    }

    private long read(int byteCount) {
        return Numbers.readInteger(input, advance(byteCount), byteCount, true);
    }

    /** Skips bytes, and returns their offset. */
    private long advance(long count) {
        if (count > input.byteSize() - position) {
            throw new LuaError("Missing bytes in input.");
        }
        position += count;
        return position - count;
    }
}
