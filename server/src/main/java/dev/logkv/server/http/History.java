package dev.logkv.server.http;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores the data points of the status page's charts in a fixed amount of memory. Each {@link
 * Range} has its own resolution. Coarse points are computed from merged histograms, so they are
 * true percentiles, not averages of percentiles. Not thread-safe.
 */
final class History {

    /** The time between two samples. */
    static final int SAMPLE_SECONDS = 2;

    /** The time span covered by {@link #recent}. */
    private static final int RECENT_SECONDS = 60;

    /** A time span that the charts can show, and the time between its points. */
    enum Range {
        MINUTES(600, SAMPLE_SECONDS),
        HOUR(3_600, 10),
        DAY(86_400, 240);

        final int seconds;
        final int stepSeconds;

        Range(int seconds, int stepSeconds) {
            this.seconds = seconds;
            this.stepSeconds = stepSeconds;
        }

        String parameter() {
            return "range=" + name().toLowerCase(Locale.ROOT);
        }
    }

    /** The values of all series in the interval that ends at a {@link System#nanoTime}. */
    static final class Point {
        final long nanos;
        private final float[] values = new float[Series.values().length];

        private Point(Interval interval) {
            nanos = interval.endNanos();
            Series[] all = Series.values();
            for (int i = 0; i < all.length; i++) {
                values[i] = (float) all[i].of(interval);
            }
        }

        @SuppressWarnings("EnumOrdinal") // an index into an array that is never stored
        float get(Series series) {
            return values[series.ordinal()];
        }
    }

    private static final class Track {
        private final Range range;
        private final ArrayDeque<Point> points = new ArrayDeque<>();
        private @Nullable Interval open;
        private int openSeconds;

        Track(Range range) {
            this.range = range;
        }

        void add(Interval next) {
            open = open == null ? next : open.plus(next);
            openSeconds += SAMPLE_SECONDS;
            if (openSeconds == range.stepSeconds) {
                append(points, new Point(open), range.seconds / range.stepSeconds);
                open = null;
                openSeconds = 0;
            }
        }
    }

    private final Map<Range, Track> tracks = new EnumMap<>(Range.class);
    private final ArrayDeque<Interval> recent = new ArrayDeque<>();
    private @Nullable Interval lastSample;

    History() {
        for (Range range : Range.values()) {
            tracks.put(range, new Track(range));
        }
    }

    void add(Interval sample) {
        if (lastSample != null) {
            Interval interval = sample.since(lastSample);
            tracks.values().forEach(track -> track.add(interval));
            append(recent, interval, RECENT_SECONDS / SAMPLE_SECONDS);
        }
        lastSample = sample;
    }

    /** Returns the points of a range, oldest first. */
    Collection<Point> points(Range range) {
        return Collections.unmodifiableCollection(Objects.requireNonNull(tracks.get(range)).points);
    }

    /** Returns the last minute; empty before the second sample. */
    Optional<Interval> recent() {
        return recent.stream().reduce(Interval::plus);
    }

    private static <T> void append(ArrayDeque<T> items, T item, int countMax) {
        if (items.size() == countMax) {
            items.removeFirst();
        }
        items.addLast(item);
    }
}
