package dev.logkv.cli.record;

import java.util.function.Predicate;

/** The values that follow an ambiguous one in a file, and that may settle its meaning. */
@FunctionalInterface
public interface LaterValues {

    /** No further values. */
    LaterValues NONE = _ -> false;

    /** Returns whether a value passes a test. The search is limited; see {@link ReadAhead}. */
    boolean anyMatch(Predicate<String> test);
}
