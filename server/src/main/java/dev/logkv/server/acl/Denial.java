package dev.logkv.server.acl;

import java.util.Locale;

/**
 * Why a user may not do something.
 *
 * @param object what was denied: a command name, a database number, or the possibly truncated name
 *     of a key, bucket or channel
 * @param index the position of the denied key, bucket or channel in the request
 */
public record Denial(Reason reason, String object, int index) {

    /**
     * The kind of denial. If all of a user's selectors deny a request, the reason that is declared
     * last here is reported.
     */
    public enum Reason {
        COMMAND,
        DATABASE,
        KEY,
        BUCKET,
        CHANNEL,
        AUTH;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the reply of {@code ACL DRYRUN}. */
    public String explanation() {
        return "This user has no permissions to %s the '%s' %s"
                .formatted(reason == Reason.COMMAND ? "run" : "access", object, reason.label());
    }

    /** Returns the error for a request. */
    public String reply() {
        if (reason == Reason.DATABASE) {
            return "NOPERM No permissions to access database";
        }
        return "NOPERM this user has no permissions to "
                + (reason == Reason.COMMAND
                        ? "run the '" + object + "' command"
                        : "access one of the " + reason.label() + "s used as arguments");
    }

    /** Returns the error for a command that was allowed when queued, but is denied at EXEC. */
    public String replyInTransaction() {
        return "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. This command is no longer allowed for the following reason: no permission to "
                + switch (reason) {
                    case COMMAND, AUTH -> "execute the command or subcommand";
                    case DATABASE -> "access the database";
                    case KEY, BUCKET -> "touch the specified " + reason.label() + "s";
                    case CHANNEL -> "access one of the channels used as arguments";
                };
    }

    /** Returns the error for a script's call. */
    public String replyInScript() {
        return "ERR The user executing the script can't "
                + switch (reason) {
                    case COMMAND, AUTH -> "run this command or subcommand";
                    case DATABASE -> "access this database";
                    case KEY, BUCKET ->
                            "access at least one of the "
                                    + reason.label()
                                    + "s mentioned in the command arguments";
                    case CHANNEL -> "publish to the channel mentioned in the command";
                };
    }

    boolean isMoreSpecificThan(Denial other) {
        return reason == other.reason ? index > other.index : reason.compareTo(other.reason) > 0;
    }
}
