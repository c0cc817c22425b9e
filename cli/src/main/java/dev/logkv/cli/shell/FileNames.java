package dev.logkv.cli.shell;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jline.reader.Candidate;

/**
 * Completes file names. JLine's own completer is in a module that LogKV does not otherwise need.
 */
final class FileNames {

    private FileNames() {}

    /** Adds the entries of the directory that a partial path points into. */
    static void complete(String begun, List<Candidate> candidates) {
        String directory = begun.substring(0, begun.lastIndexOf('/') + 1);
        boolean showsHidden = begun.startsWith(".", directory.length());
        String place = directory.isEmpty() ? "." : HomeDirectory.expand(directory);
        try (Stream<Path> files = Files.list(Path.of(place))) {
            files.filter(file -> showsHidden || !name(file).startsWith("."))
                    .map(file -> candidate(directory, file))
                    .forEach(candidates::add);
        } catch (IOException | UncheckedIOException | InvalidPathException e) {
            // nothing to offer
        }
    }

    /**
     * Returns the completion for a file. No space follows a directory, so that the path can
     * continue.
     */
    private static Candidate candidate(String directory, Path file) {
        boolean isDirectory = Files.isDirectory(file);
        String value = directory + name(file) + (isDirectory ? "/" : "");
        return new Candidate(value, value, null, null, null, null, !isDirectory);
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
