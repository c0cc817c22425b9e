package dev.logkv.benchmarks.shape;

import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Predicate;

/** Runs a shape on LogKV and counts its work. Public, because it connects two class loaders. */
public interface WorkMeter {

    /**
     * What the steps of a run cost, without its setup and without background work.
     *
     * @param steps the steps that were completed
     * @param visits the entries that they visited
     * @param bytes the heap memory that they allocated
     */
    record Work(int steps, long visits, long bytes) {

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%,.1f visits and %,.0f bytes per step in %,d steps",
                    (double) visits / steps,
                    (double) bytes / steps,
                    steps);
        }
    }

    /**
     * Runs a shape on a new store. The same arguments give the same flushes and compactions.
     *
     * @param stop is asked every few steps whether to end the run early
     */
    Work run(String shape, int steps, Path directory, Predicate<Work> stop);
}
