package dev.logkv.server.resp;

import java.util.Locale;

/** An error reply. Throwing it undoes everything that the command has done. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String reply;
    private final boolean abortsTransaction;

    /**
     * Creates an error that undoes one command.
     *
     * @param reply the error code and the message, such as {@code ERR syntax error}
     */
    public CommandException(String reply) {
        this(reply, false);
    }

    private CommandException(String reply, boolean abortsTransaction) {
        super(reply, null, false, false);
        this.reply = reply;
        this.abortsTransaction = abortsTransaction;
    }

    /** Returns an error that also undoes the enclosing transaction: a limit or a store failure. */
    public static CommandException abort(String reply) {
        return new CommandException(reply, true);
    }

    /** Returns an {@link #abort} error that says that {@code subject} exceeds its size limit. */
    public static CommandException tooLarge(String subject, long bytesMax) {
        return abort(
                String.format(
                        Locale.ROOT,
                        "OOM %s exceeds the limit of %,d bytes; nothing was changed. Work in smaller parts, or give the server a larger heap",
                        subject,
                        bytesMax));
    }

    public static CommandException syntax() {
        return new CommandException("ERR syntax error");
    }

    public static CommandException wrongType() {
        return new CommandException(
                "WRONGTYPE Operation against a key holding the wrong kind of value");
    }

    public static CommandException wrongArity(String command) {
        return new CommandException("ERR wrong number of arguments for '" + command + "' command");
    }

    /** Returns the error for a subcommand with too many arguments. */
    public static CommandException subcommandSyntax(byte[][] request) {
        return new CommandException(
                "ERR unknown subcommand or wrong number of arguments for '"
                        + Text.excerpt(request[1])
                        + "'. Try "
                        + Text.excerpt(request[0]).toUpperCase(Locale.ROOT)
                        + " HELP.");
    }

    public static CommandException crossSlot() {
        return new CommandException("CROSSSLOT Keys in request don't hash to the same slot");
    }

    public static CommandException notInTransaction() {
        return new CommandException("ERR Command not allowed inside a transaction");
    }

    public static CommandException noSuchKey() {
        return new CommandException("ERR no such key");
    }

    public String reply() {
        return reply;
    }

    public boolean abortsTransaction() {
        return abortsTransaction;
    }
}
