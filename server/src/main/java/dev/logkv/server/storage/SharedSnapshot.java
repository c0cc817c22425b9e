package dev.logkv.server.storage;

import dev.logkv.Snapshot;
import java.util.concurrent.atomic.AtomicInteger;

/** A snapshot that is closed when its last user releases it. Thread-safe. */
final class SharedSnapshot implements AutoCloseable {
    private final Snapshot snapshot;
    private final AtomicInteger users = new AtomicInteger(1);

    SharedSnapshot(Snapshot snapshot) {
        this.snapshot = snapshot;
    }

    Snapshot get() {
        return snapshot;
    }

    /** Adds a user, and returns this object. */
    SharedSnapshot share() {
        users.incrementAndGet();
        return this;
    }

    /** Removes a user. */
    @Override
    public void close() {
        if (users.decrementAndGet() == 0) {
            snapshot.close();
        }
    }
}
