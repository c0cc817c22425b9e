package dev.logkv.cli.config;

import dev.logkv.cli.command.CommandFailure;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.PatternSyntaxException;

/** Expands the patterns of Redis's {@code include}, which are those of C's {@code glob}. */
final class Glob {
    private Glob() {}

    static boolean isPattern(String name) {
        return name.matches("(?s).*[*?\\[].*");
    }

    /** Returns the matches, sorted by name. Each part of the path may have wildcards. */
    static List<Path> expand(Path directory, String pattern) throws IOException {
        List<Path> found = List.of(pattern.startsWith("/") ? Path.of("/") : directory);
        for (String part : pattern.split("/", -1)) {
            var next = new ArrayList<Path>();
            for (Path parent : found) {
                if (!Files.isRegularFile(parent)) {
                    next.addAll(
                            isPattern(part)
                                    ? matches(parent, part)
                                    : List.of(parent.resolve(part)));
                }
            }
            // Drop only paths that certainly do not exist. An unreadable file might contain the
            // password setting, so it must cause an error later instead of being skipped.
            found = next.stream().filter(file -> !Files.notExists(file)).sorted().toList();
        }
        return found;
    }

    private static List<Path> matches(Path directory, String part) throws IOException {
        // Translate to Java's glob syntax, which treats braces as groups, negates only with '!',
        // and lacks named classes such as [:digit:].
        String glob = part.replaceAll("(?<!\\\\)[{}]", "\\\\$0").replace("[^", "[!");
        if (glob.contains("[:")) {
            throw CommandFailure.usage("cannot expand " + part + ": write a range, such as [0-9]");
        }
        var files = new ArrayList<Path>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            entries.forEach(files::add);
        } catch (PatternSyntaxException e) {
            throw CommandFailure.usage("cannot expand " + part + ": " + e.getDescription());
        }
        files.removeIf(file -> file.toFile().getName().startsWith(".") && !part.startsWith("."));
        return files;
    }
}
