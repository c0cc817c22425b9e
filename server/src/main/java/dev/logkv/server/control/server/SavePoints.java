package dev.logkv.server.control.server;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The setting {@code save}: when a server writes its snapshot file by itself. Thread-safe. */
public final class SavePoints {
    /** A save is followed by a pause of this many times its duration. */
    private static final int PAUSE_FACTOR = 3;

    private static final long RETRY_MILLIS = 60_000;

    /** Pairs of seconds and writes. */
    private volatile List<Long> points = List.of();

    private volatile long pausedUntil;

    public boolean exist() {
        return !points.isEmpty();
    }

    Setting setting() {
        return new Setting(
                List.of("save"),
                () -> points.stream().map(String::valueOf).collect(Collectors.joining(" ")),
                text -> points = parse(text.strip()));
    }

    /** Returns whether a point has been reached since the last save. */
    boolean isReached(long seconds, long writes) {
        List<Long> pairs = points;
        return writes > 0
                && IntStream.range(0, pairs.size() / 2)
                        .anyMatch(
                                i -> seconds >= pairs.get(2 * i) && writes >= pairs.get(2 * i + 1));
    }

    boolean isPaused(long millis) {
        return millis < pausedUntil;
    }

    /** Begins the pause after a save, which bounds the share of the time that saves take. */
    void pause(long startMillis, long endMillis, boolean hasFailed) {
        pausedUntil =
                endMillis
                        + Math.max(
                                hasFailed ? RETRY_MILLIS : 0,
                                PAUSE_FACTOR * (endMillis - startMillis));
    }

    private static List<Long> parse(String text) {
        List<String> words = text.isEmpty() ? List.of() : List.of(text.split("\\s+"));
        if (words.size() % 2 != 0 || !words.stream().allMatch(word -> word.matches("\\d{1,18}"))) {
            throw new IllegalArgumentException("Invalid save parameters");
        }
        return words.stream().map(Long::valueOf).toList();
    }
}
