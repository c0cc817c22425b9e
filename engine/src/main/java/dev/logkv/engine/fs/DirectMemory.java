package dev.logkv.engine.fs;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;

/**
 * The JVM's limit on the memory of arenas. Java 21 counts all of it against {@code
 * -XX:MaxDirectMemorySize}, whose default is the size of the heap. Later versions have no limit.
 */
public final class DirectMemory {

    /**
     * The minimum direct memory that a writable store needs. The buffers of a flush and a
     * compaction take about half of it.
     */
    private static final long BYTES_MIN = 24 << 20;

    private static final long BYTES = Runtime.version().feature() == 21 ? limit() : Long.MAX_VALUE;

    private DirectMemory() {}

    /** Returns the largest memory budget that leaves room for buffers and for the application. */
    public static long budgetMax() {
        return BYTES == Long.MAX_VALUE ? BYTES : Math.max(BYTES, BYTES_MIN) / 2;
    }

    /**
     * Throws {@link IllegalStateException} if the JVM allows so little direct memory that a store
     * would stall at its first compaction.
     */
    public static void checkForWriting() {
        if (BYTES < BYTES_MIN) {
            throw new IllegalStateException(
                    ("on Java 21, a store needs at least %s MiB of direct memory, but this JVM allows %s MiB;"
                                    + " start it with -XX:MaxDirectMemorySize=512m, or use Java 22 or later")
                            .formatted(BYTES_MIN >> 20, BYTES >> 20));
        }
    }

    /**
     * Returns zeroed memory that does not count against the direct memory limit. It is a private
     * mapping of an empty temporary file, which backs each page until that page is first written.
     */
    public static MemorySegment mapZeros(Arena arena, long bytes) throws IOException {
        try (FileChannel file =
                FileChannel.open(
                        Files.createTempFile("logkv-", ".memtable"),
                        READ,
                        WRITE,
                        DELETE_ON_CLOSE)) {
            return file.map(FileChannel.MapMode.PRIVATE, 0, bytes, arena);
        }
    }

    private static long limit() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        try {
            var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            long bytes = Long.parseLong(jvm.getVMOption("MaxDirectMemorySize").getValue());
            return bytes > 0 ? bytes : heapBytes;
        } catch (RuntimeException | LinkageError e) {
            return heapBytes; // not a HotSpot JVM
        }
    }
}
