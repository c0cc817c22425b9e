package dev.logkv.server.spi;

/**
 * Thrown to undo a request and run it again later, without the restrictions of the current attempt.
 * A request runs with reduced memory limits on a shard thread, ahead of its client's earlier
 * replies, or while output memory is scarce. It is postponed if it exceeds those limits, or needs
 * state that only the event loop may use. Like a {@link dev.logkv.CacheMiss}, this exception must
 * propagate through handlers and scripts.
 */
public final class Postponed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Postponed() {
        super(null, null, false, false);
    }
}
