package dev.logkv.engine.base.cache;

import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An optional array in which readers cache a result for each part of a file. Without the array,
 * they repeat the work. It is allocated on first use, if the {@link SideMemory} has room.
 * Thread-safe.
 *
 * @param <T> an array whose elements need no synchronization
 */
public final class SideArray<T> {

    /** The number of calls of {@link #get} after which a refused allocation is retried. */
    private static final int RETRY_CALLS = 1 << 14;

    private final CachedFile file;
    private final long length;
    private final int elementBytes;
    private final IntFunction<T> factory;
    private final boolean isLarge;

    /** The array, or null if it is not allocated. Racing threads may each allocate an array. */
    private @Nullable T array;

    /** The number of calls of {@link #get} that found no array. Races may lose updates. */
    private int misses;

    private SideArray(
            CachedFile file,
            long length,
            int elementBytes,
            IntFunction<T> factory,
            boolean isLarge) {
        this.file = file;
        this.length = length;
        this.elementBytes = elementBytes;
        this.factory = factory;
        this.isLarge = isLarge;
    }

    public static SideArray<byte[]> ofBytes(CachedFile file, long length) {
        return new SideArray<>(file, length, 1, byte[]::new, false);
    }

    public static SideArray<int[]> ofInts(CachedFile file, long length) {
        return new SideArray<>(file, length, Integer.BYTES, int[]::new, false);
    }

    /**
     * Returns an array of objects of about some size. It saves little work for its size, so it
     * cannot use the memory that {@link SideMemory} reserves for other arrays.
     */
    public static <T> SideArray<T> large(
            CachedFile file, long length, int elementBytes, IntFunction<T> factory) {
        return new SideArray<>(file, length, elementBytes, factory, true);
    }

    /** Returns the array, or null while there is no memory for it. */
    public @Nullable T get() {
        T known = array;
        return known != null ? known : request();
    }

    /** Returns the array, or null if {@link #get} has not provided one. */
    public @Nullable T known() {
        return array;
    }

    private @Nullable T request() {
        if (misses++ % RETRY_CALLS != 0) {
            return null;
        }
        T made =
                file.allocate(
                        length * elementBytes,
                        isLarge,
                        () -> factory.apply(Math.toIntExact(length)));
        array = made;
        return made;
    }
}
