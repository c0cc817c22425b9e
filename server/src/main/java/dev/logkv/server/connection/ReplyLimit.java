package dev.logkv.server.connection;

/**
 * The reply size above which a request is undone, to run again later.
 *
 * @param bytes the limit; no reply fits into 0 bytes, so such a request does not begin
 * @param isLate whether the request's turn has passed its bound. A request that exceeds the limit
 *     then begins the client's next turn; otherwise it waits in the {@link OutputQueue}
 */
public record ReplyLimit(long bytes, boolean isLate) {
    public static final ReplyLimit NONE = ofMemory(Long.MAX_VALUE);

    static ReplyLimit ofMemory(long bytes) {
        return new ReplyLimit(bytes, false);
    }

    static ReplyLimit ofLateReply(long bytes) {
        return new ReplyLimit(bytes, true);
    }
}
