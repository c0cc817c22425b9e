package dev.logkv.cli.command;

import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * What a command takes into a store: a file, or standard input.
 *
 * @param path of the file, or {@value #STANDARD_INPUT}
 */
public record InputFile(Path path) {

    private static final String STANDARD_INPUT = "-";

    /**
     * Returns how much there is to read, or {@link ProgressBar#UNKNOWN}.
     *
     * @throws CommandFailure if there is no such file
     */
    public long bytes() throws IOException {
        if (isStandardInput()) {
            return ProgressBar.UNKNOWN;
        }
        if (!Files.exists(path)) {
            throw CommandFailure.badInput("there is no file " + path);
        }
        if (Files.isDirectory(path)) {
            throw CommandFailure.badInput(path + " is a directory");
        }
        return Files.size(path);
    }

    /** Begins to read. */
    public InputStream open(Streams streams) throws IOException {
        return isStandardInput() ? streams.in() : Files.newInputStream(path);
    }

    /** Whether it is a file that can be read several times, not a pipe. */
    public boolean isReadableAgain() {
        return !isStandardInput() && Files.isRegularFile(path);
    }

    /**
     * Returns the files that a pattern like {@code *.csv} names, in the order of their names, where
     * a shell has left that to the command; or this one if it is no pattern.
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

    /** Returns what messages call it. */
    @Override
    public String toString() {
        return isStandardInput() ? "standard input" : path.toString();
    }
}
