package dev.logkv.engine.table;

import dev.logkv.engine.codec.StoredChecksum;
import dev.logkv.engine.codec.ThreadStripes;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Reusable arrays to decompress or checksum blocks in. A new array would be outside the CPU cache,
 * and would have to be zeroed. They are striped by thread rather than thread-local, so that virtual
 * threads reuse them too. All stores share them, and they take at most 512 KiB. Thread-safe.
 */
final class ScratchArrays {
    private static final int BYTES = 8 << 10;

    private static final AtomicReferenceArray<byte @Nullable []> FREE =
            new AtomicReferenceArray<>(ThreadStripes.length(ThreadStripes.INTS));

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

    /** Returns the checksum of a range of a mapping, without allocating a buffer for it. */
    static int checksum(MemorySegment bytes, long from, long length) {
        byte[] scratch = take();
        int checksum = StoredChecksum.of(bytes, from, length, scratch);
        give(scratch);
        return checksum;
    }

    private static int stripe() {
        return ThreadStripes.start(ThreadStripes.own(), ThreadStripes.INTS);
    }
}
