package dev.logkv.tests.support;

import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Turns off the engine's logger until closed, so that injected faults do not flood the console.
 * Tests assert their events and metrics instead.
 */
public final class QuietLog implements AutoCloseable {

    private static final Logger ENGINE = Logger.getLogger("dev.logkv");

    /**
     * Whether this instance turned logging off. Nested or concurrent ones do not turn it back on.
     */
    private final boolean isOutermost;

    public QuietLog() {
        synchronized (ENGINE) {
            isOutermost = ENGINE.getLevel() == null;
            ENGINE.setLevel(Level.OFF);
        }
    }

    @Override
    public void close() {
        synchronized (ENGINE) {
            if (isOutermost) {
                ENGINE.setLevel(null);
            }
        }
    }
}
