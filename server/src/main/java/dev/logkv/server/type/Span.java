package dev.logkv.server.type;

/**
 * A run of positions, resolved from inclusive indexes of which negative ones count from the end.
 */
public record Span(long from, long count) {
    private static final Span EMPTY = new Span(0, 0);

    /** Resolves indexes into a list or a sorted set. */
    public static Span of(long start, long end, long size) {
        long from = start < 0 ? Math.max(0, size + start) : start;
        long last = end < 0 ? size + end : Math.min(end, size - 1);
        return from > last ? EMPTY : new Span(from, last - from + 1);
    }

    /** Resolves indexes into a string, where Redis moves an end before the start to position 0. */
    public static Span ofString(long start, long end, long size) {
        return start < 0 && end < 0 && start > end ? EMPTY : of(start, end < -size ? 0 : end, size);
    }

    /** Returns the position after the last one. */
    public long to() {
        return from + count;
    }
}
