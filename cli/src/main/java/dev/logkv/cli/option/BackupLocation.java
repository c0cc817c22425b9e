package dev.logkv.cli.option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The path or URL of a backup repository, as {@link PathConverter} has checked it. */
public record BackupLocation(String text) {

    static boolean isUrl(String text) {
        return text.contains("://");
    }

    /** Returns the absolute path, if this is a directory that does not exist. */
    public Optional<Path> missingDirectory() {
        return isUrl(text)
                ? Optional.empty()
                : Optional.of(Path.of(text).toAbsolutePath()).filter(Files::notExists);
    }
}
