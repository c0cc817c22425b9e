package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/** The size of a page in the page cache, which the JDK does not report. Thread-safe. */
public final class PageSize {

    private static final int SMALLEST_BYTES = 4 << 10;
    private static final int APPLE_SILICON_BYTES = 16 << 10;

    /** The type of the page size in Linux's auxiliary vector. */
    private static final long AT_PAGESZ = 6;

    /** The page size, or 0 before the first call. */
    private static volatile int known;

    private PageSize() {}

    /** Returns the page size in bytes, or 4 KiB if it is unknown. Any thread may call this. */
    public static int bytes() {
        if (known == 0) {
            known =
                    of(
                            System.getProperty("os.name"),
                            System.getProperty("os.arch"),
                            Path.of("/proc/self/auxv"));
        }
        return known;
    }

    /**
     * Returns the page size of a platform.
     *
     * @param vector a file with the auxiliary vector, which is read only on Linux, and not on x64
     */
    static int of(String system, String architecture, Path vector) {
        if (architecture.equals("amd64") || architecture.equals("x86_64")) {
            return SMALLEST_BYTES;
        }
        if (!system.equals("Linux")) {
            return system.startsWith("Mac") ? APPLE_SILICON_BYTES : SMALLEST_BYTES;
        }
        try {
            var pairs = ByteBuffer.wrap(Files.readAllBytes(vector)).order(ByteOrder.nativeOrder());
            while (pairs.remaining() >= 2 * Long.BYTES) {
                long type = pairs.getLong();
                long value = pairs.getLong();
                if (type == AT_PAGESZ) {
                    return Math.clamp(value, SMALLEST_BYTES, Integer.MAX_VALUE);
                }
            }
        } catch (IOException e) {
            // The size serves only for estimates.
        }
        return SMALLEST_BYTES;
    }
}
