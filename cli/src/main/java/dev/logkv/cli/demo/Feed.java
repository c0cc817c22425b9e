package dev.logkv.cli.demo;

import java.util.List;

/**
 * An endless, deterministic sequence of trades: two processes that start the same feed see the same
 * trades. Not thread-safe.
 */
public interface Feed {

    /** Returns the next trade. */
    Trade next();

    /** Returns all symbols that occur. */
    List<String> symbols();

    /** Skips trades. */
    default void skip(long trades) {
        for (long i = 0; i < trades; i++) {
            next();
        }
    }
}
