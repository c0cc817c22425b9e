package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An ext4 file system on a loop device, which counts the bytes that one program writes to its disk.
 * The kernel's counter for a process does not serve: it charges a whole folio for a write call of
 * which only one page reaches the disk. Needs root.
 *
 * @param statistics the kernel's file with the counters of the device
 */
record LoopDisk(Path directory, Path statistics) implements AutoCloseable {

    private static final int SECTOR_BYTES = 512;

    /** Without the options of mkfs, the kernel would initialize the disk in the background. */
    private static final String MOUNT =
            """
            truncate -s 4G "$0.img" &&
                mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$0.img" &&
                mount -o loop "$0.img" "$0" &&
                mountpoint -d "$0"
            status=$?
            rm -f "$0.img"
            exit $status
            """;

    /** Mounts a new file system on an empty directory. */
    static LoopDisk mount(Path directory) throws IOException {
        String device = run(MOUNT, directory).lines().toList().getLast();
        return new LoopDisk(directory, Path.of("/sys/dev/block", device, "stat"));
    }

    /** Returns the bytes that the disk has received so far. */
    long writtenBytes() throws IOException {
        return Long.parseLong(Files.readString(statistics).strip().split(" +")[6]) * SECTOR_BYTES;
    }

    @Override
    public void close() throws IOException {
        run("umount --lazy \"$0\"", directory);
    }

    private static String run(String script, Path directory) throws IOException {
        Process shell =
                new ProcessBuilder("sh", "-c", script, directory.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (shell.onExit().join().exitValue() != 0) {
            throw new IOException("cannot use a loop device: " + output.strip());
        }
        return output.strip();
    }
}
