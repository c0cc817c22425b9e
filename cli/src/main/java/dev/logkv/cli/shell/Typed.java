package dev.logkv.cli.shell;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed shell command.
 *
 * @param words its name and arguments; at least one
 * @param destination the redirection of its output
 */
record Typed(List<String> words, Destination destination) {

    /** Returns all words, treating redirection operators as ordinary text. */
    List<String> asText() {
        var text = new ArrayList<>(words);
        File file = null;
        if (destination instanceof Programs programs) {
            for (List<String> command : programs.commands()) {
                text.add("|");
                text.addAll(command);
            }
            file = programs.file();
        } else if (destination instanceof File target) {
            file = target;
        }
        if (file != null) {
            text.addAll(List.of(file.isAppended() ? ">>" : ">", file.name()));
        }
        return text;
    }

    /** Where the results of a command go. */
    sealed interface Destination {}

    /** Standard output. */
    record Output() implements Destination {}

    /** A file, which is overwritten or appended to. */
    record File(String name, boolean isAppended) implements Destination {}

    /**
     * A pipeline of external programs.
     *
     * @param commands the words of each program
     * @param file the output of the last program, or null for standard output
     */
    record Programs(List<List<String>> commands, @Nullable File file) implements Destination {}
}
