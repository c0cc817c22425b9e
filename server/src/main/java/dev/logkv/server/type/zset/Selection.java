package dev.logkv.server.type.zset;

/**
 * A range of a sorted set. It takes the members between two bounds in ascending or reversed order,
 * skips {@code offset} of them, and includes at most {@code limit}.
 */
record Selection(Bound min, Bound max, boolean reversed, long offset, long limit) {

    static Selection all(boolean reversed) {
        return between(Bound.LOWEST, Bound.HIGHEST, reversed);
    }

    static Selection between(Bound min, Bound max, boolean reversed) {
        return new Selection(min, max, reversed, 0, Long.MAX_VALUE);
    }

    /** Selects the members from a bound to the end, in a direction. */
    static Selection from(Bound start, boolean reversed) {
        return reversed ? between(Bound.LOWEST, start, true) : between(start, Bound.HIGHEST, false);
    }

    Selection slice(long newOffset, long newLimit) {
        return new Selection(min, max, reversed, newOffset, newLimit);
    }

    /**
     * Returns whether the selection starts at the set's lowest member, or at its highest if
     * reversed, whatever the set contains.
     */
    boolean startsAtEnd() {
        return offset == 0 && start().equals(reversed ? Bound.HIGHEST : Bound.LOWEST);
    }

    Bound start() {
        return reversed ? max : min;
    }

    Bound end() {
        return reversed ? min : max;
    }
}
