package dev.logkv.cluster.base;

/** A replica's files cannot be used, so it needs a snapshot. */
public final class UnusableException extends Exception {
    private static final long serialVersionUID = 1;

    public UnusableException(String reason) {
        super(reason);
    }
}
