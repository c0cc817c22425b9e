package dev.logkv.server.spi;

/**
 * Ends an attempt at a request that runs on a shard thread, ahead of earlier replies or while
 * output memory is scarce, and needs more than it may use there. The request is undone without a
 * trace and runs again later. Like a {@link dev.logkv.CacheMiss}, it must pass through handlers and
 * scripts.
 */
public final class Postponed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Postponed() {
        super(null, null, false, false);
    }
}
