package dev.logkv;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of {@link LogKV#verify(java.nio.file.Path)}. This record and its nested records are
 * immutable and thread-safe.
 *
 * @param files the number of files read
 * @param bytes their total size, in bytes
 * @param operations the number of intact operations in the tables and the log, including those in
 *     corrupt files; range tombstones in tables are not counted
 * @param problems all corruption, in the order in which it was found; empty if there is none
 * @param notes findings that are not corruption: a torn tail, which the next open truncates; files
 *     that the next open deletes; and files that do not belong to the store
 */
public record Verification(
        long files, long bytes, long operations, List<Problem> problems, List<Note> notes) {

    public Verification {
        problems = List.copyOf(problems);
        notes = List.copyOf(notes);
    }

    /** Returns whether the store is free of corruption. */
    public boolean isSound() {
        return problems.isEmpty();
    }

    /**
     * A corrupt part of a file, or a missing file.
     *
     * @param file the name of the corrupt or missing file
     * @param offset the byte offset at which the corruption starts
     * @param problem what was expected at that offset and what was found
     * @param operations the number of operations that are unreadable as a result, if known
     * @param keys a human-readable description of the affected key range, if known
     */
    public record Problem(
            String file,
            long offset,
            String problem,
            OptionalLong operations,
            Optional<String> keys) {
        /** Returns a one-line, human-readable description. */
        public String message() {
            String damage = file + " is corrupt at offset " + offset + ": " + problem;
            return operations.orElse(0) == 0
                    ? damage
                    : damage
                            + String.format(
                                    Locale.ROOT,
                                    "; operations that cannot be read: %,d",
                                    operations.getAsLong())
                            + keys.map(words -> ", on keys " + words).orElse("");
        }
    }

    /**
     * A finding about a file that is not corruption.
     *
     * @param file the file name
     * @param text a description of the finding
     */
    public record Note(String file, String text) {

        /** Returns a one-line, human-readable description. */
        public String message() {
            return file + ": " + text;
        }
    }
}
