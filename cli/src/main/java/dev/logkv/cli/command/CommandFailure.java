package dev.logkv.cli.command;

import dev.logkv.cli.record.BadRecordException;

/** Ends a command with a one-line message and one of {@link ExitCodes}. */
public final class CommandFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int exitCode;

    private CommandFailure(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** Returns a failure for invalid arguments. */
    public static CommandFailure usage(String message) {
        return new CommandFailure(ExitCodes.USAGE, message);
    }

    /** Returns a failure for a store, bucket or output that is missing or cannot be used. */
    public static CommandFailure unusable(String message) {
        return new CommandFailure(ExitCodes.UNUSABLE, message);
    }

    /** Returns a failure that wraps an error from a server or cluster, and has the same message. */
    public static CommandFailure unusable(IllegalStateException refusal) {
        CommandFailure failure = unusable(String.valueOf(refusal.getMessage()));
        failure.initCause(refusal);
        return failure;
    }

    /** Returns a failure for corruption that a server has reported. */
    public static CommandFailure corruption(String message) {
        return new CommandFailure(ExitCodes.DAMAGE, message);
    }

    /** Returns a failure for an input file that is missing or malformed. */
    public static CommandFailure badInput(String message) {
        return new CommandFailure(ExitCodes.BAD_INPUT, message);
    }

    public int exitCode() {
        return exitCode;
    }

    /** Returns the failure for an unreadable record: bad input, unless memory ran out. */
    public static CommandFailure of(BadRecordException cause, String message) {
        return cause.isMemoryShortage() ? unusable(message) : badInput(message);
    }
}
