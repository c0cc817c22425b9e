package dev.logkv.lua;

import org.jspecify.annotations.Nullable;

/** An error that a library function raises in the script, which may catch it. */
final class LuaError extends RuntimeException {
    @java.io.Serial private static final long serialVersionUID = 1;

    /** Raises a message, to which the caller's position is prefixed. */
    LuaError(@Nullable String message) {
        super(message, null, false, false);
    }

    /** Raises the value on top of the stack. */
    static LuaError ofTop() {
        return new LuaError(null);
    }
}
