package dev.logkv.cli.console;

/** Thrown to end a command after the user has pressed Ctrl-C. */
public final class Interruption extends RuntimeException {

    private static final long serialVersionUID = 1L;

    Interruption() {
        super("interrupted");
    }
}
