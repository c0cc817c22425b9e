package dev.logkv.server.testing;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.build.ColdStore;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.testkit.fs.SlowDisk;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/**
 * Opens the stores of the comparisons with Redis. With {@code -Dlogkv.misses}, their file system
 * reports random misses and they are flushed continuously, so that most data is in tables. Reads of
 * the newest data miss too, through {@link ColdStore}.
 */
public final class MissingDisk {
    private static final long FLUSH_INTERVAL_NANOS = 20_000_000;

    /** In memory, because the fsyncs of so many flushes would take most of the time. */
    private final SlowDisk disk = new SlowDisk(SimulatedFileSystem.inMemory());

    public MissingDisk() {
        disk.missAtRandom(1, ColdStore.SHARE);
    }

    public static boolean isEnabled() {
        return ColdStore.SHARE > 0;
    }

    public LogKV open(Path directory, Options options) {
        if (!isEnabled()) {
            return LogKV.open(directory, options);
        }
        LogKV store = disk.open(Path.of("/" + directory.getFileName()), options);
        Thread.ofPlatform().daemon().name("flusher").start(() -> flushUntilClosed(store));
        return ColdStore.ifEnabled(store);
    }

    /** Prints how often the file system has missed, if it does. */
    public void report() {
        if (isEnabled()) {
            System.out.println("random misses: " + disk.diskReads() + " disk reads");
        }
    }

    private static void flushUntilClosed(LogKV store) {
        try {
            while (true) {
                store.flush();
                LockSupport.parkNanos(FLUSH_INTERVAL_NANOS);
            }
        } catch (IllegalStateException _) {
            // The store is closed.
        }
    }
}
