package dev.logkv.server.http;

import dev.logkv.LogKV;
import dev.logkv.Stats;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Decides whether the server is healthy, without waiting for its event loop. Thread-safe. */
final class Health {

    /** How often the event loop calls {@link #beat}. */
    static final long BEAT_SECONDS = 1;

    /** An event loop that has not beaten for this long is stuck. */
    private static final long STUCK_SECONDS = 5;

    private final LogKV store;
    private final LongSupplier nanos;
    private volatile long beatNanos;
    private volatile boolean stopping;

    Health(LogKV store, LongSupplier nanos) {
        this.store = store;
        this.nanos = nanos;
        beatNanos = nanos.getAsLong();
    }

    void beat() {
        beatNanos = nanos.getAsLong();
    }

    void markStopping() {
        stopping = true;
    }

    /**
     * A full disk and corrupt files are reported with status 200: the server still serves reads and
     * deletes, and a restart would fix neither.
     */
    Page check() {
        if (stopping) {
            return unavailable("the server is stopping");
        }
        long silentSeconds = TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong() - beatNanos);
        if (silentSeconds >= STUCK_SECONDS) {
            return unavailable("the event loop has been stuck for " + silentSeconds + " seconds");
        }
        Stats stats = store.stats();
        if (stats.readOnlyReason().isPresent()) {
            return unavailable("the store is read-only: " + stats.readOnlyReason().get());
        }
        var text = new StringBuilder("ok");
        if (store.headroomBytes() == 0) {
            text.append("; the disk is full, so only reads and deletes work");
        }
        if (!stats.corruptFiles().isEmpty()) {
            text.append("; corrupt files: ").append(stats.corruptFiles().size());
        }
        return Page.text(HttpResponseStatus.OK, text.toString());
    }

    private static Page unavailable(String reason) {
        return Page.text(HttpResponseStatus.SERVICE_UNAVAILABLE, reason);
    }
}
