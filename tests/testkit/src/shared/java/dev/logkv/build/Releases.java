package dev.logkv.build;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

    /** Returns the {@link #tested} golden files {@code KIND-COMMIT.*} of the module under test. */
    public static List<String> goldenFiles(String kind) throws IOException {
        return names(tested(filesOf(kind)));
    }

    /**
     * Selects the last release's golden files, or all with {@code -Dlogkv.releases=all}. A new
     * release thus does not make CI slower.
     *
     * @throws IllegalStateException if the last release has none
     */
    public static List<Path> tested(List<Path> files) {
        boolean wantsAll = "all".equals(System.getProperty("logkv.releases"));
        return requireLast(files).stream().filter(file -> wantsAll || isOfLast(file)).toList();
    }

    private static List<Path> filesOf(String kind) throws IOException {
        Pattern name = Pattern.compile(Pattern.quote(kind) + "-[0-9a-f]{7,}\\.[a-z]+");
        try (Stream<Path> files = Files.list(GoldenArchive.DIRECTORY)) {
            return files.filter(file -> name.matcher(nameOf(file)).matches()).sorted().toList();
        }
    }

    private static List<Path> requireLast(List<Path> files) {
        if (files.stream().noneMatch(Releases::isOfLast)) {
            throw new IllegalStateException(
                    "none of " + names(files) + " is of " + last() + ": run tests/make-golden.sh");
        }
        return files;
    }

    private static boolean isOfLast(Path file) {
        return nameOf(file).contains("-" + last());
    }

    private static List<String> names(List<Path> files) {
        return files.stream().map(Releases::nameOf).toList();
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }
}
