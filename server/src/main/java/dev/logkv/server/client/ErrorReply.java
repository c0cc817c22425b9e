package dev.logkv.server.client;

/** Thrown when a server answers with an error. The connection remains usable. */
public final class ErrorReply extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final String reply;

    ErrorReply(Endpoint server, String reply) {
        super(server + " replied: " + reply);
        this.reply = reply;
    }

    /** Returns the reply's first word, such as {@code MOVED}. */
    public String code() {
        return reply.split(" ", 2)[0];
    }

    /** Returns whether a password is missing, wrong, or not expected. */
    public boolean isAboutPassword() {
        return code().matches("NOAUTH|WRONGPASS") || detail().startsWith("AUTH");
    }

    /** Returns the reply without its code. */
    public String detail() {
        return reply.substring(code().length()).strip();
    }
}
