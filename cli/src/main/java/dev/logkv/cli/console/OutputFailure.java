package dev.logkv.cli.console;

import java.io.IOException;

/** Thrown when standard output cannot be written. */
public final class OutputFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final boolean isBrokenPipe;

    OutputFailure(IOException cause) {
        super("cannot write the output: " + cause.getMessage(), cause);
        isBrokenPipe = String.valueOf(cause.getMessage()).contains("Broken pipe");
    }

    /**
     * Returns whether the reader closed the pipe, as {@code head} does. Java exposes this only
     * through the message of the exception.
     */
    public boolean isBrokenPipe() {
        return isBrokenPipe;
    }
}
