package dev.logkv.engine.base.cache;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.PositionalReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ServiceConfigurationError;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The file descriptor for the positional reads of one file. The first read opens it, and it stays
 * open. Only a share of the process's descriptor limit is used this way; once that share is
 * exhausted, each read opens and closes its own descriptor. Thread-safe.
 */
final class Descriptor {
    private final boolean isDirect;

    private volatile @Nullable PositionalReader kept;
    private volatile boolean fillsPageCache;
    private volatile boolean isClosed;

    /**
     * @param isDirect whether its reads bypass the page cache
     */
    Descriptor(boolean isDirect) {
        this.isDirect = isDirect;
    }

    /** Fills an array from an offset. Returns false if that has failed, or the file is closed. */
    boolean read(Directory directory, String name, long offset, byte[] target) {
        try {
            PositionalReader reader = kept;
            if (reader != null) {
                return reader.read(offset, target);
            }
            if (isClosed) {
                return false;
            }
            reader = directory.openReader(name, isDirect);
            fillsPageCache = reader.fillsPageCache();
            boolean isKept = false;
            try {
                isKept = keep(reader);
                return reader.read(offset, target);
            } finally {
                if (!isKept) {
                    reader.close();
                }
            }
        } catch (IOException ignored) {
            return false;
        }
    }

    /** Returns whether the reads so far are known to have gone through the page cache. */
    boolean fillsPageCache() {
        return fillsPageCache;
    }

    private synchronized boolean keep(PositionalReader reader) {
        if (isClosed || kept != null || !Share.free().tryAcquire()) {
            return false;
        }
        kept = reader;
        return true;
    }

    void close() {
        PositionalReader reader;
        synchronized (this) {
            isClosed = true;
            reader = kept;
            kept = null;
        }
        if (reader != null) {
            Share.free().release();
            reader.close();
        }
    }

    /**
     * The JVM-wide quota of descriptors that may stay open. It is computed on first use, because
     * the management beans take milliseconds to load. A static initializer is avoided, because it
     * would not be retried after an {@link OutOfMemoryError}.
     */
    private static final class Share {
        private static final int DESCRIPTORS_MIN = 64;
        private static final int DESCRIPTORS_MAX = 8192;

        /**
         * The number of descriptors reserved for sockets. The quota exceeds its minimum only if the
         * process's limit is higher than this.
         */
        private static final int LEFT_TO_OTHERS = 16_384;

        private static @Nullable Semaphore free;

        static synchronized Semaphore free() {
            if (free == null) {
                free = new Semaphore(size());
            }
            return free;
        }

        private static int size() {
            Object system;
            try {
                system = ManagementFactory.getOperatingSystemMXBean();
            } catch (LinkageError | ServiceConfigurationError e) {
                return 0; // a heap shortage has broken the initialization of the management beans
            }
            if (!(system instanceof UnixOperatingSystemMXBean unix)) {
                return 0; // Keep no descriptors on Windows, where an open file cannot be renamed.
            }
            long spare = unix.getMaxFileDescriptorCount() - LEFT_TO_OTHERS;
            return Math.clamp(spare / 4, DESCRIPTORS_MIN, DESCRIPTORS_MAX);
        }
    }
}
