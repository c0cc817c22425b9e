package dev.logkv.tests.cluster.history;

import java.util.Locale;

/**
 * A request and its result. Times are from {@link System#nanoTime} of the clients' JVM, since the
 * start of the run.
 *
 * @param node to which it was sent. A node that has lost data gets another name
 * @param reply as text, such as {@code :3}, {@code [a, b]} or {@code nil}
 */
public record Operation(
        Request request,
        String node,
        Guarantee guarantee,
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
                "%.4f to %.4f s, %s%s: %s: %s %s",
                startNanos / 1e9,
                endNanos / 1e9,
                node,
                guarantee == Guarantee.LEADER ? "" : " (READONLY, " + guarantee + ")",
                request,
                outcome,
                reply);
    }
}
