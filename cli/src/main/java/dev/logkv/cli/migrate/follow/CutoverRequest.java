package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Streams;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** How the user asks for the cutover: by creating a file, or else by a line on standard input. */
public final class CutoverRequest {
    private static final String WORD = "cutover";

    private final @Nullable Path file;
    private volatile boolean isTyped;
    private volatile boolean isImpossible;

    public CutoverRequest(@Nullable Path file, Streams streams) {
        this.file = file;
        if (file == null) {
            Thread.ofPlatform().name("logkv-cutover").daemon().start(() -> listen(streams));
        } else if (Files.exists(file)) {
            throw CommandFailure.usage(
                    file + " exists already; create it only to request the cutover");
        }
    }

    String instruction() {
        return file == null ? "type '" + WORD + "' and Enter" : "create the file " + file;
    }

    boolean isMade() {
        checkPossible();
        return file == null ? isTyped : Files.exists(file);
    }

    void checkPossible() {
        if (isImpossible) {
            throw CommandFailure.usage(
                    "standard input has ended, so the cutover cannot be requested; use --cutover-file");
        }
    }

    private void listen(Streams streams) {
        try {
            var lines =
                    new BufferedReader(new InputStreamReader(streams.in(), StandardCharsets.UTF_8));
            isTyped = lines.lines().anyMatch(line -> line.strip().equalsIgnoreCase(WORD));
        } catch (UncheckedIOException | CommandFailure _) {
            // Treat a read error as the end of the input.
        }
        isImpossible = !isTyped;
    }
}
