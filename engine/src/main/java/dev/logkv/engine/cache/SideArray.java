package dev.logkv.engine.cache;

import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An array with an element for each part of a file, which spares readers work that they can also
 * repeat. It is allocated on first use, if the {@link SideMemory} has room. Thread-safe.
 *
 * @param <T> an array of a primitive type
 */
public final class SideArray<T> {

    /** After a refusal, the array is requested again at this many calls of {@link #get}. */
    private static final int RETRY_CALLS = 1 << 14;

    private final CachedFile file;
    private final long length;
    private final int elementBytes;
    private final IntFunction<T> factory;
    private final boolean isLarge;

    /** Racing threads may each allocate one. */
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

    public static SideArray<long[]> ofLongs(CachedFile file, long length) {
        return new SideArray<>(file, length, Long.BYTES, long[]::new, false);
    }

    /** Returns such an array that gains little for its size, and so leaves room for the others. */
    public SideArray<T> large() {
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

    /** Leaves the array's memory to others. */
    public void release() {
        T known = array;
        if (known != null) {
            array = null;
            file.release(counted -> counted.refersTo(known));
        }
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
