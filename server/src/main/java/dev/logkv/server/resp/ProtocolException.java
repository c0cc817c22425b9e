package dev.logkv.server.resp;

/** Input that is not a valid request. The connection cannot continue after it. */
public final class ProtocolException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String reply;

    ProtocolException(String problem) {
        super(problem, null, false, false);
        this.reply = "ERR Protocol error: " + problem;
    }

    /** Returns the error reply to send before the connection is closed. */
    public String reply() {
        return reply;
    }
}
