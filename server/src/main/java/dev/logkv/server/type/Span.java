package dev.logkv.server.type;

/**
 * A range of positions, resolved from Redis's inclusive start and end indexes. A negative index
 * counts from the end.
 */
public record Span(long from, long count) {
    private static final Span EMPTY = new Span(0, 0);

    /** Resolves indexes into a list or a sorted set. */
    public static Span of(long start, long end, long size) {
        long from = start < 0 ? Math.max(0, size + start) : start;
        long last = end < 0 ? size + end : Math.min(end, size - 1);
        return from > last ? EMPTY : new Span(from, last - from + 1);
    }

    /**
     * Resolves indexes into a string. As in Redis, an end index before the string's beginning is
     * clamped to 0.
     */
    public static Span ofString(long start, long end, long size) {
        return start < 0 && end < 0 && start > end ? EMPTY : of(start, end < -size ? 0 : end, size);
    }

    /** Returns the position after the last one. */
    public long to() {
        return from + count;
    }
}
