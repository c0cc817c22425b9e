package dev.logkv.engine.log;

import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Helpers for mmap writes that the file system may reject. A copy-on-write file system such as
 * btrfs needs new space whenever a page is modified after write-back, regardless of preallocation.
 * On a full disk the write has no effect, and the JVM throws an {@link InternalError}.
 *
 * <p>Compiled code keeps running after the failed write. The JVM throws at the thread's next
 * safepoint poll, which could come after the write was acknowledged. {@link MappedReads#settle}
 * provides such a poll.
 */
final class MappedStores {

    /** The smallest page size of any system. Larger pages are touched several times. */
    static final int PAGE_BYTES = 4 << 10;

    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    private MappedStores() {}

    /**
     * Writes one zero to each page of a range with write calls. If a page has rejected an mmap
     * write, the call throws an exception with the reason.
     */
    static void tryPages(StoreFile file, long from, long to) throws IOException {
        MemorySegment zero = MemorySegment.ofArray(new byte[1]);
        file.write(from, zero);
        for (long at = (from & -PAGE_BYTES) + PAGE_BYTES; at < to; at += PAGE_BYTES) {
            file.write(at, zero);
        }
    }

    /**
     * Zeros the range of a failed write, skipping pages that reject the zeros: they may have
     * rejected the original write too. The caller must check that no record remains.
     */
    static void clear(MemorySegment bytes, long from, long to) {
        for (long at = from; at < to; ) {
            long next = Math.min(to, (at & -PAGE_BYTES) + PAGE_BYTES);
            try {
                MemorySegment.copy(ZEROS, 0, bytes, ValueLayout.JAVA_BYTE, at, (int) (next - at));
                MappedReads.settle();
            } catch (InternalError e) {
                // the next page may accept the write
            }
            at = next;
        }
    }
}
