package dev.logkv.cli.command;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The operations on directories that {@link Files} lacks. */
public final class Directories {

    private Directories() {}

    /** Makes the entries of a directory durable. */
    public static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        } catch (AccessDeniedException _) {
            // Windows cannot open a directory.
        }
    }

    /** Deletes a file, or a directory with its content, if it exists. */
    public static void deleteTree(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> paths = Files.walk(tree)) {
                for (Path path : paths.toList().reversed()) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }
}
