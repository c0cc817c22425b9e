package dev.logkv.cli.migrate.report;

/** A failure that concerns one command or key, so that the migration can continue with others. */
public final class Refusal extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final boolean isAboutSize;

    public Refusal(String reason) {
        this(reason, false);
    }

    public Refusal(String reason, boolean isAboutSize) {
        super(reason, null, false, false);
        this.isAboutSize = isAboutSize;
    }

    /** Returns whether a smaller request may succeed. */
    public boolean isAboutSize() {
        return isAboutSize;
    }

    /** Returns whether the server lacks the command. */
    public boolean isUnknownCommand() {
        return reason().contains("unknown command") || reason().contains("unknown subcommand");
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
