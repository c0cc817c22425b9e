package dev.logkv.cli.migrate;

/** A failure that concerns one command or key, so that the migration can continue with others. */
final class Refusal extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final boolean isAboutSize;

    Refusal(String reason) {
        this(reason, false);
    }

    Refusal(String reason, boolean isAboutSize) {
        super(reason, null, false, false);
        this.isAboutSize = isAboutSize;
    }

    /** Returns whether a smaller request may succeed. */
    boolean isAboutSize() {
        return isAboutSize;
    }

    /** Returns whether the server lacks the command. */
    boolean isUnknownCommand() {
        return reason().contains("unknown command") || reason().contains("unknown subcommand");
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
