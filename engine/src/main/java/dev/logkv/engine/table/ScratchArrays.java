package dev.logkv.engine.table;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Reusable arrays to decompress blocks into. A new array would be outside the CPU cache, and would
 * have to be zeroed. They are striped by thread rather than thread-local, so that virtual threads
 * reuse them too. All stores share them, and they take at most 512 KiB. Thread-safe.
 */
final class ScratchArrays {
    private static final int BYTES = 8 << 10;
    private static final int STRIPES = 64;

    /** The distance between two stripes, which gives each its own cache line. */
    private static final int SPACING = 16;

    private static final AtomicReferenceArray<byte @Nullable []> FREE =
            new AtomicReferenceArray<>(STRIPES * SPACING);

    private ScratchArrays() {}

    /** Returns an array with arbitrary content, for the caller's exclusive use. */
    static byte[] take() {
        byte[] free = FREE.getAndSet(stripe(), null);
        return free != null ? free : new byte[BYTES];
    }

    /** Takes an array back. The caller must not use it any more. */
    static void give(byte[] array) {
        FREE.setRelease(stripe(), array);
    }

    private static int stripe() {
        return (int) (Thread.currentThread().threadId() % STRIPES) * SPACING;
    }
}
