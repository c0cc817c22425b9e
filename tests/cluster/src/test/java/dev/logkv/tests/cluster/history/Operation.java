package dev.logkv.tests.cluster.history;

import java.util.Locale;

/**
 * A request and its result. Times are from {@link System#nanoTime} of the clients' JVM, since the
 * start of the run.
 *
 * @param node to which it was sent
 * @param reply as text, such as {@code :3}, {@code [a, b]} or {@code nil}
 */
public record Operation(
        Request request,
        String node,
        Outcome outcome,
        String reply,
        long startNanos,
        long endNanos) {

    /** Returns whether this operation took effect before another one started. */
    boolean precedes(Operation other) {
        return outcome == Outcome.ACKNOWLEDGED && endNanos < other.startNanos;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%.4f to %.4f s, %s: %s: %s %s",
                startNanos / 1e9,
                endNanos / 1e9,
                node,
                request,
                outcome,
                reply);
    }
}
