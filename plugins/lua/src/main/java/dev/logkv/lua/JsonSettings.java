package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * The settings of a cjson instance. They are stored in a Lua userdata that the instance's functions
 * capture as an upvalue, so Lua counts their memory and garbage collects them.
 */
record JsonSettings(long address) {
    /** A setting, with its default. Switches are 0 or 1. */
    enum Setting {
        CONVERT_SPARSE(0),
        SPARSE_RATIO(2),
        SPARSE_SAFE(10),
        ENCODE_DEPTH(1000),
        DECODE_DEPTH(1000),
        PRECISION(14),
        KEEP_BUFFER(1),
        /** How to encode NaN and infinity: 0 for an error, 1 as in C, 2 as null. */
        ENCODE_INVALID(0),
        DECODE_INVALID(1);

        private final int initial;

        Setting(int initial) {
            this.initial = initial;
        }
    }

    private static final int[] DEFAULTS =
            Arrays.stream(Setting.values()).mapToInt(setting -> setting.initial).toArray();

    /** Pushes a userdata with the defaults. */
    static JsonSettings push(Stack lua) {
        long bytes = (long) Integer.BYTES * DEFAULTS.length;
        JsonSettings settings = new JsonSettings(Native.call(Api.NEWUSERDATA, lua.state(), bytes));
        settings.reset();
        return settings;
    }

    /** Returns the settings of the running function. */
    static JsonSettings of(Stack lua) {
        return new JsonSettings(lua.toPointer(Machine.UPVALUE));
    }

    int get(Setting setting) {
        return Native.MEMORY.get(JAVA_INT, addressOf(setting));
    }

    void set(Setting setting, int value) {
        Native.MEMORY.set(JAVA_INT, addressOf(setting), value);
    }

    void reset() {
        MemorySegment.copy(DEFAULTS, 0, Native.MEMORY, JAVA_INT, address, DEFAULTS.length);
    }

    @SuppressWarnings("EnumOrdinal") // the layout is never stored
    private long addressOf(Setting setting) {
        return address + (long) Integer.BYTES * setting.ordinal();
    }
}
