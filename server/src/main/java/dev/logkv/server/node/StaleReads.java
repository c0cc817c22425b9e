package dev.logkv.server.node;

/**
 * The setting {@code replica-serve-stale-data}: whether a follower serves reads while it cannot
 * prove that its data is current.
 */
public final class StaleReads {
    private boolean areAllowed = true;

    public boolean areAllowed() {
        return areAllowed;
    }

    public void setAllowed(boolean allowed) {
        areAllowed = allowed;
    }
}
