package dev.logkv.tests.space;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/**
 * A real file system of a few megabytes, mounted for one disk-full test. Requires root on Linux.
 */
final class SmallDevice implements AutoCloseable {

    private final Path root;

    /** The backing image file, or null for tmpfs. */
    private final @Nullable Path image;

    private SmallDevice(Path root, @Nullable Path image) {
        this.root = root;
        this.image = image;
    }

    /** Mounts a tmpfs, or skips the test if that fails. */
    static SmallDevice mount(long bytes) throws IOException {
        Path root = Files.createTempDirectory("logkv-small");
        if (!succeeds("mount", "-t", "tmpfs", "-o", "size=" + bytes, "tmpfs", root.toString())) {
            Files.delete(root);
            Assumptions.abort("cannot mount a small file system here; that takes root on Linux");
        }
        return new SmallDevice(root, null);
    }

    /** Mounts a btrfs (copy-on-write) image of at least 16 MiB, or skips the test if that fails. */
    static SmallDevice mountBtrfs(long bytes) throws IOException {
        Path root = Files.createTempDirectory("logkv-small");
        Path image = Files.createTempFile("logkv-small", ".btrfs");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(bytes);
        }
        if (!succeeds("mkfs.btrfs", "--quiet", "--mixed", image.toString())
                || !succeeds("mount", "-o", "loop", image.toString(), root.toString())) {
            Files.delete(root);
            Files.delete(image);
            Assumptions.abort("cannot mount btrfs here; that takes root and btrfs-progs on Linux");
        }
        return new SmallDevice(root, image);
    }

    private static boolean succeeds(String... command) {
        try {
            return run(command) == 0;
        } catch (IOException e) {
            return false; // not installed
        }
    }

    Path root() {
        return root;
    }

    /** Syncs the file system. Only then does btrfs reclaim the space of deleted files. */
    void sync() throws IOException {
        if (run("sync", "-f", root.toString()) != 0) {
            throw new IOException("cannot sync " + root);
        }
    }

    long freeBytes() throws IOException {
        return Files.getFileStore(root).getUsableSpace();
    }

    @Override
    public void close() throws IOException {
        // A lazy unmount works even if a failed test left a store open.
        int exit = run("umount", "-l", root.toString());
        if (exit != 0) {
            throw new IOException("cannot unmount " + root);
        }
        Files.delete(root);
        if (image != null) {
            Files.delete(image);
        }
    }

    private static int run(String... command) throws IOException {
        Process process =
                new ProcessBuilder(command)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        return process.onExit().join().exitValue();
    }
}
