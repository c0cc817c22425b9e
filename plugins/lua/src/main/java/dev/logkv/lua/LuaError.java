package dev.logkv.lua;

import org.jspecify.annotations.Nullable;

/** An error that a library function raises in the script, which may catch it. */
final class LuaError extends RuntimeException {
    @java.io.Serial private static final long serialVersionUID = 1;

    /**
     * Creates an error with a message. The script sees it prefixed with the source location of the
     * call.
     */
    LuaError(@Nullable String message) {
        super(message, null, false, false);
    }

    /** Returns an error that raises the value on top of the Lua stack. */
    static LuaError ofTop() {
        return new LuaError(null);
    }
}
