package dev.logkv.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Creates the files that operating systems, file servers and tools leave in directories. */
public final class Litter {
    /** Not valid UTF-8, like the AppleDouble header that it starts with. */
    private static final byte[] CONTENT = {0, 5, 22, 7, -1, -2};

    private static final List<String> NAMES =
            List.of(
                    ".DS_Store",
                    "Thumbs.db",
                    "Desktop.ini",
                    ".gitkeep",
                    ".nfs000000000012abcd00000001",
                    ".fuse_hidden0000000200000001",
                    "lost+found/#12",
                    "System Volume Information/tracking.log",
                    "$RECYCLE.BIN/desktop.ini",
                    ".snapshot/log_inprogress_0",
                    ".zfs/snapshot",
                    ".Trash-1000/thesis.tex",
                    "@eaDir/index",
                    "..data/token");

    private Litter() {}

    /**
     * Litters a directory, which need not exist, and all below it. Each entry gets an AppleDouble
     * twin. Returns the new files.
     */
    public static List<Path> scatter(Path root) throws IOException {
        List<Path> present;
        try (Stream<Path> paths = Files.walk(Files.createDirectories(root))) {
            present = paths.toList();
        }
        List<Path> files = new ArrayList<>();
        for (Path path : present) {
            if (!path.equals(root)) {
                files.add(path.resolveSibling("._" + path.getFileName()));
            }
            if (Files.isDirectory(path)) {
                NAMES.forEach(name -> files.add(path.resolve(name)));
            }
        }
        for (Path file : files) {
            Files.createDirectories(file.getParent());
            Files.write(file, CONTENT);
        }
        return files;
    }
}
