package dev.logkv.engine.base.encoding;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Reusable arrays to decompress or checksum blocks in. A new array would be outside the CPU cache,
 * and would have to be zeroed. They are striped by thread rather than thread-local, so that virtual
 * threads reuse them too. All stores share them, and they take at most 512 KiB. Thread-safe.
 */
public final class ScratchArrays {
    private static final int BYTES = 8 << 10;

    private static final AtomicReferenceArray<byte @Nullable []> FREE =
            new AtomicReferenceArray<>(ThreadStripes.length(ThreadStripes.INTS));

    private ScratchArrays() {}

    /** Returns an array with arbitrary content, for the caller's exclusive use. */
    public static byte[] take() {
        byte[] free = FREE.getAndSet(stripe(), null);
        return free != null ? free : new byte[BYTES];
    }

    /** Takes an array back. The caller must not use it any more. */
    public static void give(byte[] array) {
        FREE.setRelease(stripe(), array);
    }

    private static int stripe() {
        return ThreadStripes.start(ThreadStripes.own(), ThreadStripes.INTS);
    }
}
