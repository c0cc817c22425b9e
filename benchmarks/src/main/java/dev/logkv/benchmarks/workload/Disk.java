package dev.logkv.benchmarks.workload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Measures and syncs a directory with the Linux commands {@code du} and {@code sync}. */
public final class Disk {

    private Disk() {}

    /** Returns the allocated size of a directory's files, which excludes holes. */
    public static double usedBytes(Path directory) {
        String line = run(List.of("du", "-sk", directory.toString()));
        return Double.parseDouble(line.substring(0, line.indexOf('\t'))) * 1024;
    }

    /** Writes back the file system's dirty pages, so that the kernel's counters are complete. */
    public static void sync(Path directory) {
        run(List.of("sync", "-f", directory.toString()));
    }

    private static String run(List<String> command) {
        try {
            Process process = new ProcessBuilder(command).start();
            process.getOutputStream().close();
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int exit = process.waitFor();
            // du also exits with an error when a compaction deletes a file under it.
            if (exit != 0 && output.isEmpty()) {
                throw new IllegalStateException(command + " exited with code " + exit);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
