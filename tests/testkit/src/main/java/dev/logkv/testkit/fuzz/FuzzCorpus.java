package dev.logkv.testkit.fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The saved inputs of a fuzz target, stored as test resources: inputs that once broke a parser, and
 * inputs that a coverage-guided fuzzer found to reach new paths.
 */
public final class FuzzCorpus {

    private FuzzCorpus() {}

    /** Returns the directory of a target's saved inputs, or null if there is none. */
    public static @Nullable Path directory(FuzzTarget target) {
        URL found = target.entry().getResource("/fuzz/" + target.format());
        try {
            return found == null ? null : Path.of(found.toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("not a directory: " + found, e);
        }
    }

    /** Returns a target's saved inputs by file name. */
    public static SortedMap<String, byte[]> of(FuzzTarget target) {
        Path directory = directory(target);
        if (directory == null) {
            return new TreeMap<>();
        }
        try (Stream<Path> files = Files.list(directory)) {
            SortedMap<String, byte[]> saved = new TreeMap<>();
            for (Path file : files.toList()) {
                saved.put(file.getFileName().toString(), Files.readAllBytes(file));
            }
            return saved;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
