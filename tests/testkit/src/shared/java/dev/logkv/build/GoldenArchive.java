package dev.logkv.build;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** A directory tree that a release wrote, as a ZIP file among a module's test resources. */
public final class GoldenArchive {

    static final Path DIRECTORY = Path.of("src/test/resources/golden");

    private GoldenArchive() {}

    /** Packs the directory of the first argument into the archive of the second. */
    public static void main(String[] args) throws IOException {
        pack(Path.of(args[0]), Path.of(args[1]));
    }

    /** Unpacks {@code golden/NAME} of the module under test into a directory. */
    public static void unpack(String name, Path directory) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(DIRECTORY.resolve(name))) {
            copy(zip.getPath("/"), directory);
        }
    }

    /** Packs a directory into a new archive. */
    public static void pack(Path directory, Path archive) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(archive, Map.of("create", true))) {
            copy(directory, zip.getPath("/"));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path source : tree.sorted().toList()) {
                Path target = to.resolve(from.relativize(source).toString());
                if (Files.isDirectory(source)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(source, target);
                }
            }
        }
    }
}
