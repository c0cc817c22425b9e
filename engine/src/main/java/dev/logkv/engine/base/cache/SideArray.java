package dev.logkv.engine.base.cache;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An optional array in which readers keep a result for each part of a file. Without it, they repeat
 * the work. It is allocated on first use, if the memory budget has room, and counts until the file
 * is closed. Thread-safe.
 *
 * @param <T> an array whose elements need no synchronization
 */
public final class SideArray<T> {

    /** The number of calls of {@link #get} after which a refused allocation is retried. */
    private static final int RETRY_CALLS = 1 << 14;

    private final BooleanSupplier reserve;
    private final Supplier<T> factory;
    private @Nullable T array;

    /** The number of calls of {@link #get} that found no array. Races may lose updates. */
    private int misses;

    /**
     * @param isLarge whether it saves little work for its size, and must leave room for the others
     */
    public SideArray(CachedFile file, long bytes, boolean isLarge, Supplier<T> factory) {
        this.reserve = () -> file.reserve(bytes, isLarge);
        this.factory = factory;
    }

    /** Returns the array, or null while there is no memory for it. */
    public @Nullable T get() {
        return array == null && misses++ % RETRY_CALLS == 0 ? allocate() : array;
    }

    /** Returns the array, or null if {@link #get} has not provided one. */
    public @Nullable T known() {
        return array;
    }

    private synchronized @Nullable T allocate() {
        if (array == null && reserve.getAsBoolean()) {
            array = factory.get();
        }
        return array;
    }
}
