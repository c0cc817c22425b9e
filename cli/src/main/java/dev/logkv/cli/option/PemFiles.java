package dev.logkv.cli.option;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.InputFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives problems with certificate, key and ACL files the exit code of bad input. */
public final class PemFiles {

    private PemFiles() {}

    /**
     * Checks that files exist, and returns what a reader makes of them.
     *
     * @param reader throws {@link IllegalArgumentException} for unusable content
     * @param files null for one that is not given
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
