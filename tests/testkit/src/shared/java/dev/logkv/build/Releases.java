package dev.logkv.build;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The releases that this build must stay compatible with, each named by its commit. */
public final class Releases {

    private Releases() {}

    /** Returns the last release, from the file {@code tests/last-release}. */
    public static String last() {
        try {
            return Files.readString(Path.of(System.getProperty("logkv.root"), "tests/last-release"))
                    .strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the names of the golden files {@code KIND-COMMIT.*} of the module under test.
     *
     * @throws IllegalStateException if the last release has none
     */
    public static List<String> goldenFiles(String kind) throws IOException {
        Pattern name = Pattern.compile(Pattern.quote(kind) + "-[0-9a-f]{7,}\\.[a-z]+");
        List<String> names;
        try (Stream<Path> files = Files.list(GoldenArchive.DIRECTORY)) {
            names =
                    files.map(file -> name.matcher(String.valueOf(file.getFileName())))
                            .filter(Matcher::matches)
                            .map(Matcher::group)
                            .sorted()
                            .toList();
        }
        String newest = kind + "-" + last();
        if (names.stream().noneMatch(file -> file.startsWith(newest + "."))) {
            throw new IllegalStateException(
                    "the golden file " + newest + " is missing: run tests/make-golden.sh");
        }
        return names;
    }
}
