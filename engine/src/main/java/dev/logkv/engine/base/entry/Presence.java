package dev.logkv.engine.base.entry;

import java.lang.foreign.MemorySegment;
import java.util.function.Function;

/**
 * Marks the function of a read that only asks whether a key exists. The store reads no value for
 * it.
 */
public interface Presence {

    /** Returns the function whose result is true. */
    static Function<MemorySegment, Boolean> test() {
        return (Function<MemorySegment, Boolean> & Presence) _ -> true;
    }
}
