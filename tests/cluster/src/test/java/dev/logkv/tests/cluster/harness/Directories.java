package dev.logkv.tests.cluster.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Operations on directory trees. */
public final class Directories {
    private Directories() {}

    /** Deletes a tree, if it exists. */
    public static void delete(Path root) {
        try {
            if (Files.exists(root)) {
                for (Path path : walk(root).reversed()) {
                    Files.delete(path);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies a tree to a path that does not exist. */
    public static void copy(Path root, Path target) {
        try {
            Files.createDirectories(target.getParent());
            for (Path path : walk(root)) {
                Files.copy(path, target.resolve(root.relativize(path)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Renames a tree to a path that does not exist. */
    public static void move(Path root, Path target) {
        try {
            Files.move(root, target);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all paths of a tree, sorted, so that a directory precedes its content. */
    public static List<Path> walk(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.sorted().toList();
        }
    }
}
