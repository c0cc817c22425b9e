package dev.logkv.cli.command;

import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The input of a command: a file or standard input.
 *
 * @param path the file, or {@value #STANDARD_INPUT}
 */
public record InputFile(Path path) {

    private static final String STANDARD_INPUT = "-";

    /**
     * Returns the size in bytes, or {@link ProgressBar#UNKNOWN}.
     *
     * @throws CommandFailure if there is no such file
     */
    public long bytes() throws IOException {
        if (isStandardInput()) {
            return ProgressBar.UNKNOWN;
        }
        long size;
        try {
            size = Files.size(path);
        } catch (AccessDeniedException _) {
            throw CommandFailure.badInput("cannot read " + path + ": permission denied");
        } catch (FileSystemException _) {
            throw CommandFailure.badInput("there is no file " + path);
        }
        if (Files.isDirectory(path)) {
            throw CommandFailure.badInput(path + " is a directory");
        }
        return size;
    }

    /** Opens the input. */
    public InputStream open(Streams streams) throws IOException {
        return isStandardInput() ? streams.in() : Files.newInputStream(path);
    }

    /** Returns whether this is a regular file, which unlike a pipe can be read more than once. */
    public boolean isReadableAgain() {
        return !isStandardInput() && Files.isRegularFile(path);
    }

    /**
     * Expands a glob like {@code *.csv} that the shell did not expand, in name order. Returns this
     * file alone if it is no glob or nothing matches.
     */
    public List<InputFile> expand() throws IOException {
        Path name = path.getFileName();
        if (isStandardInput() || name == null || Files.exists(path) || !isPattern(name)) {
            return List.of(this);
        }
        Path directory = path.getParent() == null ? Path.of("") : path.getParent();
        if (!Files.isDirectory(directory)) {
            return List.of(this);
        }
        var found = new ArrayList<InputFile>();
        try (var files = Files.newDirectoryStream(directory, name.toString())) {
            files.forEach(file -> found.add(new InputFile(file)));
        }
        found.sort(Comparator.comparing(InputFile::path));
        return found.isEmpty() ? List.of(this) : found;
    }

    private static boolean isPattern(Path name) {
        return name.toString().matches(".*[*?].*");
    }

    private boolean isStandardInput() {
        return path.toString().equals(STANDARD_INPUT);
    }

    /** Returns the name to use in messages. */
    @Override
    public String toString() {
        return isStandardInput() ? "standard input" : path.toString();
    }
}
