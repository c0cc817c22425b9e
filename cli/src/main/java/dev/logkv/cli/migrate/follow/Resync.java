package dev.logkv.cli.migrate.follow;

/** Thrown when following cannot continue, but can start again from a new snapshot. */
final class Resync extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Resync(String reason) {
        super(reason);
    }
}
