package dev.logkv.cli.transfer;

import dev.logkv.cli.Cli;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Imports files into a store in a test's directory, and reads the store. */
record Imports(Path directory) {

    Path store() {
        return directory.resolve("store");
    }

    Cli.Result run(String text, String... options) {
        return run(text.getBytes(StandardCharsets.UTF_8), options);
    }

    Cli.Result run(byte[] content, String... options) {
        try {
            Path file = Files.write(directory.resolve("input"), content);
            return Cli.run(
                    Stream.concat(Stream.of("import", store(), file), Stream.of(options))
                            .toArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the entries, with a space between key and value and single quotes for double. */
    List<String> scan(String... options) {
        return Cli.run(Stream.concat(Stream.of("scan", store()), Stream.of(options)).toArray())
                .out()
                .lines()
                .map(line -> line.replace('\t', ' ').replace('"', '\''))
                .toList();
    }
}
