package dev.logkv.engine.table.piece;

import java.util.function.IntPredicate;

/** Binary search over numbers. */
public final class Search {

    private Search() {}

    /** Returns the first number of a range that fails a test, which no later one passes. */
    public static int firstFailing(int from, int to, IntPredicate test) {
        int low = from;
        for (int high = to; low < high; ) {
            int middle = (low + high) >>> 1;
            if (test.test(middle)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
