package dev.logkv.benchmarks.record;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The Git checkout in the working directory. */
final class Checkout {

    private Checkout() {}

    static String commit() throws IOException, InterruptedException {
        return git("rev-parse", "--short=8", "HEAD").getFirst();
    }

    /** Returns the changed and new files that could make the build differ from a commit's. */
    static List<String> changesSince(String commit, Path record)
            throws IOException, InterruptedException {
        return Stream.concat(
                        git("diff", "--name-only", "--no-renames", commit, "--").stream(),
                        git("ls-files", "--others", "--exclude-standard").stream())
                .filter(file -> affectsBuild(file, record))
                .toList();
    }

    /** Documents and the record itself do not, so they can be edited and committed meanwhile. */
    static boolean affectsBuild(String file, Path record) {
        return !file.endsWith(".md")
                && !file.startsWith("docs/")
                && !Path.of(file).toAbsolutePath().startsWith(record.toAbsolutePath().normalize());
    }

    private static List<String> git(String... arguments) throws IOException, InterruptedException {
        return Programs.output(Stream.concat(Stream.of("git"), Stream.of(arguments)).toList());
    }
}
