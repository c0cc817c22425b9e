package dev.logkv.server.spi;

/**
 * Thrown if the cluster has not confirmed the commit of a batch of commands. None of the batch's
 * replies may be sent.
 */
public final class NotCommittedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isUndecided;

    public NotCommittedException(String reason, boolean isUndecided) {
        super(reason, null, false, false);
        this.isUndecided = isUndecided;
    }

    /** Returns whether the effects may still be applied. If not, they never will be. */
    public boolean isUndecided() {
        return isUndecided;
    }
}
