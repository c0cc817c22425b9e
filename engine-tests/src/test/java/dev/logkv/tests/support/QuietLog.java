package dev.logkv.tests.support;

import java.util.logging.Level;
import java.util.logging.Logger;

/** Keeps thousands of injected faults from the console; their events and figures are asserted. */
public final class QuietLog implements AutoCloseable {

    private static final Logger ENGINE = Logger.getLogger("dev.logkv");

    /** Whether this one turned the log off. Others, also on other threads, leave it as it is. */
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
