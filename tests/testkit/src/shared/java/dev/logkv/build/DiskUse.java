package dev.logkv.build;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Samples the size of a directory tree that another thread or process changes. */
public final class DiskUse implements AutoCloseable {
    private static final long BLOCK_BYTES = 4096;
    private static final long INTERVAL_MILLIS = 50;

    private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong peak = new AtomicLong();
    private final Path directory;

    public DiskUse(Path directory) {
        this.directory = directory;
        var ignored =
                sampler.scheduleWithFixedDelay(
                        this::peakBytes, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Omits the files that were deleted meanwhile, whose space others may have taken. */
    public static long of(Path directory) {
        var lengths = new HashMap<File, Long>();
        collect(directory.toFile(), lengths);
        lengths.keySet().removeIf(file -> !file.exists());
        return lengths.values().stream().mapToLong(Long::longValue).sum();
    }

    public long peakBytes() {
        return peak.accumulateAndGet(of(directory), Math::max);
    }

    @Override
    public void close() {
        sampler.close();
    }

    private static void collect(File file, Map<File, Long> lengths) {
        lengths.put(file, Math.ceilDiv(file.length(), BLOCK_BYTES) * BLOCK_BYTES);
        File[] children = file.listFiles();
        if (children != null) {
            Arrays.stream(children).forEach(child -> collect(child, lengths));
        }
    }
}
