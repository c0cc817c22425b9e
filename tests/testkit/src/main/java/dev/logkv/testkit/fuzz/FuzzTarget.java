package dev.logkv.testkit.fuzz;

import java.util.List;
import java.util.function.Consumer;

/**
 * The fuzzing entry point for the parsers of one format.
 *
 * @param format the format's name; saved inputs are in {@code fuzz/<format>} on the class path
 * @param entry a class with the method {@code public static void fuzzerTestOneInput(byte[])}, which
 *     fuzzers find by name
 * @param check what that method checks; it returns normally if the input is accepted, or rejected
 *     in a documented way
 * @param seeds valid inputs to mutate
 * @param cost the time per input, relative to other formats
 */
public record FuzzTarget(
        String format, Class<?> entry, Consumer<byte[]> check, List<byte[]> seeds, int cost) {

    /** Creates a target with a cost of 1. */
    public FuzzTarget(String format, Class<?> entry, Consumer<byte[]> check, List<byte[]> seeds) {
        this(format, entry, check, seeds, 1);
    }

    public FuzzTarget {
        seeds = List.copyOf(seeds);
    }

    /** Returns the format, which names the test. */
    @Override
    public String toString() {
        return format;
    }
}
