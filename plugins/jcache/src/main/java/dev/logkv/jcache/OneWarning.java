package dev.logkv.jcache;

import java.util.concurrent.atomic.AtomicBoolean;

/** A warning that is logged once, however often its cause recurs. Thread-safe. */
final class OneWarning {

    private final AtomicBoolean isLogged = new AtomicBoolean();

    boolean isLogged() {
        return isLogged.get();
    }

    void log(String message) {
        if (!isLogged.getAndSet(true)) {
            Log.warn(message);
        }
    }
}
