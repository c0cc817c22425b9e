package dev.logkv.cli.shell;

import dev.logkv.cli.command.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The shell's history file: {@code logkv/shell_history} in {@code $XDG_STATE_HOME}, {@code
 * ~/.local/state} or, on Windows, {@code %LOCALAPPDATA%}. Only the owner may read it, because it
 * contains keys and values.
 */
final class HistoryFile {

    private HistoryFile() {}

    /** Creates the file if necessary. Returns empty if that fails; no history is saved then. */
    static Optional<Path> prepare(Map<String, String> environment) {
        Path directory = stateDirectory(environment).resolve("logkv");
        Path file = directory.resolve("shell_history");
        try {
            Files.createDirectories(directory, PrivateFiles.attributes(directory, "rwx------"));
            PrivateFiles.create(file);
        } catch (FileAlreadyExistsException e) {
            return Optional.of(file);
        } catch (IOException e) {
            return Optional.empty();
        }
        return Optional.of(file);
    }

    static Path stateDirectory(Map<String, String> environment) {
        String given = environment.getOrDefault("XDG_STATE_HOME", "");
        if (Path.of(given).isAbsolute()) { // the XDG specification ignores relative paths
            return Path.of(given);
        }
        String windows = environment.get("LOCALAPPDATA");
        return windows != null
                ? Path.of(windows)
                : Path.of(System.getProperty("user.home"), ".local", "state");
    }
}
