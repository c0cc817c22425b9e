package dev.logkv.server.spi;

import java.io.Serial;

/** Thrown if a script does not compile, exceeds a limit or is killed. Its writes are undone. */
public final class ScriptException extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;

    private final boolean isOutOfMemory;

    /**
     * Creates an exception.
     *
     * @param reply the error reply, starting with its code; each character stands for one byte
     */
    public ScriptException(String reply) {
        this(reply, false);
    }

    /** Creates an exception that says whether the script has exceeded its memory limit. */
    public ScriptException(String reply, boolean isOutOfMemory) {
        super(reply, null, false, false);
        this.isOutOfMemory = isOutOfMemory;
    }

    /** Returns whether the script might succeed with a higher memory limit. */
    public boolean isOutOfMemory() {
        return isOutOfMemory;
    }
}
