package dev.logkv;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of a {@linkplain LogKV#repair(Path, Path) repair}: the new store and the data that was
 * lost. This record and its losses are immutable and thread-safe.
 *
 * @param store the directory of the repaired store
 * @param original the directory of the corrupt files; after an in-place repair, the one that they
 *     were moved to
 * @param operations the number of operations in the repaired store
 * @param losses the unreadable data that the repaired store lacks
 * @param doubts the reasons why the repaired store may contain stale, deleted or altered values;
 *     empty if there are none
 * @param notes other remarks
 */
public record Repair(
        Path store,
        Path original,
        long operations,
        List<Loss> losses,
        List<String> doubts,
        List<String> notes) {

    public Repair {
        losses = List.copyOf(losses);
        doubts = List.copyOf(doubts);
        notes = List.copyOf(notes);
    }

    /** Returns whether no operation was lost and there are no {@link #doubts}. */
    public boolean isComplete() {
        return doubts.isEmpty() && losses.stream().noneMatch(Loss::isFelt);
    }

    /**
     * An unreadable part of the corrupt store. Older values of the affected keys may reappear.
     *
     * @param file the name of the corrupt or missing file
     * @param offset the byte offset at which the corruption starts
     * @param problem what was expected at that offset and what was found
     * @param operations the number of lost operations, if known
     * @param keys a human-readable description of the affected key range, if known
     */
    public record Loss(
            String file,
            long offset,
            String problem,
            OptionalLong operations,
            Optional<String> keys) {

        /**
         * Returns whether operations were or may have been lost. If not, the corruption affects
         * only bytes that are not needed.
         */
        public boolean isFelt() {
            return operations.isEmpty() || operations.getAsLong() > 0;
        }

        /** Returns a one-line, human-readable description. */
        public String message() {
            String missing =
                    operations.isEmpty()
                            ? "an unknown number of operations were lost"
                            : isFelt()
                                    ? String.format(
                                            Locale.ROOT,
                                            "operations lost: %,d",
                                            operations.getAsLong())
                                    : "no operations were lost";
            return "%s is corrupt at offset %s: %s; %s%s"
                    .formatted(
                            file,
                            offset,
                            problem,
                            missing,
                            keys.map(words -> ", on keys " + words).orElse(""));
        }
    }
}
