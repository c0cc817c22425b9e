package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * A call on Lua's call stack.
 *
 * @param name the name by which the function was called, or "?" if unknown
 * @param isNative whether the function is written in C or Java
 * @param source the name of the chunk that defines the function
 */
record Frame(String name, boolean isMethod, boolean isNative, String source, int line) {
    /** The size of a buffer that is large enough for the C struct {@code lua_Debug}. */
    static final int BYTES = 256;

    /** The chunk name of the Lua helper code in the built-in libraries. */
    static final String LIBRARY_SOURCE = "=library";

    // Offsets in a lua_Debug.
    private static final int NAME = 8;
    private static final int NAME_KIND = 16;
    private static final int KIND = 24;
    private static final int SOURCE = 32;
    private static final int LINE = 40;

    private static final MemorySegment FIELDS = Arena.global().allocateFrom("nSl");

    static @Nullable Frame read(long state, int level, MemorySegment debug) {
        if ((int) Native.call(Api.GETSTACK, state, level, debug.address()) == 0) {
            return null;
        }
        Native.call(Api.GETINFO, state, FIELDS.address(), debug.address());
        return new Frame(
                text(debug, NAME),
                text(debug, NAME_KIND).equals("method"),
                text(debug, KIND).equals("C"),
                text(debug, SOURCE),
                debug.get(JAVA_INT, LINE));
    }

    boolean isLibrary() {
        return isNative || source.equals(LIBRARY_SOURCE);
    }

    private static String text(MemorySegment debug, int offset) {
        long address = debug.get(JAVA_LONG, offset);
        return address == 0 ? "?" : Native.string(address);
    }
}
