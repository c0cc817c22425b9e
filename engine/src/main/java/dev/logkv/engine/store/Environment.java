package dev.logkv.engine.store;

import dev.logkv.Options;
import dev.logkv.engine.base.cache.ReadResources;
import dev.logkv.engine.base.fs.Entropy;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.memtable.MemoryAllocator;
import java.time.Instant;
import java.time.InstantSource;
import java.util.random.RandomGenerator;

/**
 * The external dependencies of a store. Tests replace them with simulations, which makes a run
 * deterministic for a given seed.
 *
 * @param fileSystem the file system
 * @param scheduler runs the background work
 * @param clock the system clock, by default also for expiry and the timestamps of the log
 * @param random the source of store ids and hash seeds
 * @param memory the allocator for memtables
 * @param reads the block cache and the threads for parallel reads
 */
public record Environment(
        FileSystem fileSystem,
        Scheduler scheduler,
        InstantSource clock,
        RandomGenerator random,
        MemoryAllocator memory,
        ReadResources reads) {

    /** Creates an environment with its own block cache, in which no read uses another thread. */
    public Environment(
            FileSystem fileSystem,
            Scheduler scheduler,
            InstantSource clock,
            RandomGenerator random,
            MemoryAllocator memory) {
        this(fileSystem, scheduler, clock, random, memory, new ReadResources(Long.MAX_VALUE, 0));
    }

    /**
     * Returns the production environment.
     *
     * @param name the store's name, used in thread names
     * @param options the store's options, which supply the threads and memory shared with other
     *     stores
     */
    public static Environment real(FileSystem fileSystem, String name, Options options) {
        StoreResources shared = StoreResources.of(options.resources());
        return new Environment(
                fileSystem,
                new ThreadScheduler(
                        "logkv-" + name + "-", shared.threads(), options.stallTimeout().toMillis()),
                InstantSource.system(),
                Entropy::nextLong,
                shared.memory(),
                shared.reads());
    }

    /**
     * Returns the clock by which entries expire. This is the options' expiry clock, except that the
     * system clock is replaced by {@link #clock}, which tests can simulate.
     */
    InstantSource expiryClock(Options options) {
        return options.expiryClock().equals(InstantSource.system()) ? clock : options.expiryClock();
    }

    /**
     * Returns the clock that dates the log's records: the {@linkplain Options.Builder#logClock log
     * clock} of the options, or {@link #clock} by default. A reading of 0 is replaced by the
     * timestamp of the log's last record.
     */
    InstantSource logClock(Options options, Log log) {
        InstantSource chosen = options.logClock();
        if (chosen.equals(InstantSource.system())) {
            return clock;
        }
        return () -> {
            long millis = chosen.millis();
            return Instant.ofEpochMilli(millis == 0 ? log.presentEnd().millis() : millis);
        };
    }
}
