package dev.logkv.benchmarks.workload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The memory and I/O counters of this process, from {@code /proc}. All zero on systems other than
 * Linux.
 *
 * @param anonymousBytes resident memory outside the page cache: heap, memtables and the JVM itself
 * @param writtenBytes bytes dirtied in the page cache, also through mappings, or written directly
 */
record ProcessFigures(long anonymousBytes, long writtenBytes) {

    private static final Path MEMORY = Path.of("/proc/self/smaps_rollup");
    private static final Path IO = Path.of("/proc/self/io");

    /** Returns the current counters. */
    static ProcessFigures now() {
        return new ProcessFigures(figure(MEMORY, "Anonymous:") * 1024, figure(IO, "write_bytes:"));
    }

    /** Returns the counters after the JVM has had three chances to release unused heap. */
    static ProcessFigures afterGarbageCollection() {
        for (int i = 0; i < 3; i++) {
            System.gc();
        }
        return now();
    }

    private static long figure(Path file, String name) {
        if (!Files.isReadable(file)) {
            return 0;
        }
        try {
            for (String line : Files.readAllLines(file)) {
                if (line.startsWith(name)) {
                    return Long.parseLong(line.replaceAll("[^0-9]", ""));
                }
            }
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
