package dev.logkv.server.spi;

import java.io.Serial;

/** A script does not compile, or has exceeded a limit. It has no effects. */
public final class ScriptException extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;

    /**
     * Creates an exception.
     *
     * @param reply the error reply, starting with its code; each character stands for one byte
     */
    public ScriptException(String reply) {
        super(reply, null, false, false);
    }
}
