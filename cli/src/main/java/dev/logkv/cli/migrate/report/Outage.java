package dev.logkv.cli.migrate.report;

import org.jspecify.annotations.Nullable;

/**
 * A transient failure, such as a broken connection or an election. Any write of the failed pipeline
 * may or may not have been applied.
 */
public final class Outage extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public Outage(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
