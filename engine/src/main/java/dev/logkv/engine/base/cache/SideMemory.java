package dev.logkv.engine.base.cache;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap that the {@link SideArray}s of a group of stores take. An array counts until its
 * file is closed or it is collected. Thread-safe.
 */
final class SideMemory {

    /**
     * A quarter of the limit is reserved for arrays that are not marked as {@linkplain
     * SideArray#large large}.
     */
    private static final int RESERVED_PART = 4;

    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    // Guarded by this.
    private final Map<Long, List<Charge>> byFile = new HashMap<>();
    private long bytesMax;
    private long bytes;

    private final class Charge extends WeakReference<Object> {
        private final long file;
        private final long arrayBytes;

        Charge(Object array, long file, long arrayBytes) {
            super(array, collected);
            this.file = file;
            this.arrayBytes = arrayBytes;
        }
    }

    synchronized void limit(long limitBytes) {
        bytesMax = limitBytes;
    }

    /** Returns a new array for a file, or null if that would exceed the limit. */
    synchronized <T> @Nullable T allocate(
            long file, long arrayBytes, boolean isLarge, Supplier<T> factory) {
        for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
            release(((Charge) gone).file, gone::equals);
        }
        if (bytes + arrayBytes > bytesMax - (isLarge ? bytesMax / RESERVED_PART : 0)) {
            return null;
        }
        T array = factory.get();
        Charge charge = new Charge(array, file, arrayBytes);
        byFile.computeIfAbsent(file, ignored -> new ArrayList<>()).add(charge);
        bytes += arrayBytes;
        return array;
    }

    /**
     * Stops counting the selected arrays of a file against the limit, without waiting for garbage
     * collection, which may take long.
     */
    synchronized void release(long file, Predicate<Reference<Object>> which) {
        List<Charge> charges = byFile.getOrDefault(file, List.of());
        for (int i = charges.size() - 1; i >= 0; i--) {
            if (which.test(charges.get(i))) {
                bytes -= charges.remove(i).arrayBytes;
            }
        }
        byFile.remove(file, List.of());
    }
}
