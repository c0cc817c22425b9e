package dev.logkv.tests.cost;

import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.InstantSource;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The dirty pages of one file, and the bytes that their writeback has sent to the disk, as on
 * Linux.
 *
 * <p>A write call dirties its pages, even with the bytes that they already have. A write through a
 * mapping dirties a whole folio. Such a write cannot be intercepted, so it is found by comparing
 * the mapping with a copy. Pages are written back by an fsync, or once the file has been dirty for
 * 30 seconds. The other dirty pages of a deleted file never reach the disk.
 *
 * <p>Not thread-safe.
 */
final class DirtyPages {

    static final int PAGE_BYTES = 4 << 10;

    /** The default of Linux's {@code vm.dirty_expire_centisecs}. */
    static final long EXPIRY_MILLIS = 30_000;

    /** A mapping of its own, which outlives the engine's, and the content that was last seen. */
    private record Watch(Arena arena, MemorySegment mapping, MemorySegment seen) {}

    private final InstantSource clock;
    private final BitSet dirty = new BitSet();
    private long dirtySinceMillis;
    private long writtenBytes;
    private @Nullable Watch watch;

    DirtyPages(InstantSource clock) {
        this.clock = clock;
    }

    /** Starts to look for writes through a mapping of the file's first bytes. */
    @SuppressWarnings("MustBeClosedChecker") // its owner closes the arena
    void watch(StoreFile file, long bytes) throws IOException {
        unwatch();
        Arena arena = Arena.ofConfined();
        MemorySegment mapping = file.map(bytes, false, arena);
        watch = new Watch(arena, mapping, arena.allocate(bytes).copyFrom(mapping));
    }

    void unwatch() {
        if (watch != null) {
            findMappedWrites(0, Long.MAX_VALUE);
            watch.arena().close();
            watch = null;
        }
    }

    /** Returns the offset of the start of a mapping's slice in the file. */
    long offsetOf(MemorySegment slice) {
        // All mappings of a simulated file have the same address.
        return watch == null ? 0 : slice.address() - watch.mapping().address();
    }

    /** Dirties the folios of a range that were written through the mapping. */
    void findMappedWrites(long from, long to) {
        if (watch == null) {
            return;
        }
        long size = watch.mapping().byteSize();
        long end = Math.min(to, size);
        for (long at = from; at < end; ) {
            long same = MemorySegment.mismatch(watch.mapping(), at, end, watch.seen(), at, end);
            if (same < 0) {
                return;
            }
            long folio = (at + same) / StoreFile.FOLIO_BYTES * StoreFile.FOLIO_BYTES;
            at = Math.min(folio + StoreFile.FOLIO_BYTES, size);
            dirty(folio, at);
        }
    }

    /** Dirties the pages of a range that has just been written. */
    void dirty(long from, long to) {
        writeBackIfExpired();
        if (dirty.isEmpty()) {
            dirtySinceMillis = clock.millis();
        }
        dirty.set(page(from), pageAfter(to));
        if (watch != null && from < watch.seen().byteSize()) {
            long bytes = Math.min(to, watch.seen().byteSize()) - from;
            MemorySegment.copy(watch.mapping(), from, watch.seen(), from, bytes);
        }
    }

    /** Writes back the dirty pages of a range. */
    void writeBack(long from, long to) {
        writtenBytes += (long) dirty.get(page(from), pageAfter(to)).cardinality() * PAGE_BYTES;
        dirty.clear(page(from), pageAfter(to));
    }

    void writeBack() {
        writeBack(0, (long) dirty.length() * PAGE_BYTES);
    }

    /** Discards the dirty pages of a deleted file. */
    void discard() {
        unwatch();
        writeBackIfExpired();
        dirty.clear();
    }

    long writtenBytes() {
        return writtenBytes;
    }

    private void writeBackIfExpired() {
        if (clock.millis() - dirtySinceMillis >= EXPIRY_MILLIS) {
            writeBack();
        }
    }

    private static int page(long offset) {
        return Math.toIntExact(offset / PAGE_BYTES);
    }

    private static int pageAfter(long end) {
        return page(end + PAGE_BYTES - 1);
    }
}
