package dev.logkv.engine.serving;

import java.util.Objects;

/**
 * Keeps a thread from waiting for the disk, so that an event loop can serve cached keys while other
 * threads read the rest.
 *
 * {@snippet :
 * try {
 *     CacheOnly.run(() -> reply(db.get(key)));
 * } catch (CacheMiss miss) {
 *     loaders.execute(() -> {
 *         miss.load();
 *         loop.execute(retry);
 *     });
 * }
 * }
 *
 * <p>This applies to the tables and large values of all stores. Reads of the unflushed log never
 * throw {@link CacheMiss}. Writes and commits wait as usual, but an atomic update such as {@link
 * dev.logkv.Bucket#add} may miss when it reads, before it has any effect. A read that finds its
 * data in memory costs nothing extra.
 */
public final class CacheOnly {
    private static final ScopedValue<Boolean> ACTIVE = ScopedValue.newInstance();

    private CacheOnly() {}

    /**
     * Runs an action on this thread. Each of its reads that would wait for the disk throws {@link
     * CacheMiss} instead. A cursor that has thrown it can only be closed.
     */
    public static void run(Runnable action) {
        ScopedValue.where(ACTIVE, true).run(Objects.requireNonNull(action, "action"));
    }

    /** Runs an action whose reads may wait for the disk, even inside {@link #run}. */
    public static void suspend(Runnable action) {
        ScopedValue.where(ACTIVE, false).run(Objects.requireNonNull(action, "action"));
    }

    /** Returns whether a read on this thread would throw rather than wait for the disk. */
    public static boolean isActive() {
        return ACTIVE.orElse(false);
    }
}
