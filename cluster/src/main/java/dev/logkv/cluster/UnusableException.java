package dev.logkv.cluster;

/** A replica's files cannot be used, so it needs a snapshot. */
final class UnusableException extends Exception {
    private static final long serialVersionUID = 1;

    UnusableException(String reason) {
        super(reason);
    }
}
