package dev.logkv.cli.option;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.InputFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads certificate, key and ACL files, and reports problems with the exit code for bad input. */
public final class PemFiles {

    private PemFiles() {}

    /**
     * Checks that the files exist, then calls the reader and returns its result.
     *
     * @param reader parses the files, and throws {@link IllegalArgumentException} for invalid
     *     content
     * @param files the files to check; null elements are skipped
     */
    public static <T> T read(Supplier<T> reader, @Nullable Path... files) throws IOException {
        for (Path file : files) {
            if (file != null) {
                new InputFile(file).bytes();
            }
        }
        try {
            return reader.get();
        } catch (IllegalArgumentException e) {
            throw CommandFailure.badInput(String.valueOf(e.getMessage()));
        }
    }
}
