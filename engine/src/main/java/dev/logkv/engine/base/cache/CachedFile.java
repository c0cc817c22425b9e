package dev.logkv.engine.base.cache;

import dev.logkv.engine.base.cache.BlockCache.Use;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor.Dictionary;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.fs.PageSize;
import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.engine.serving.CacheOnly;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads parts of an immutable, mapped file into memory: either into the block cache, or into the
 * page cache for use through the mapping. Thread-safe. Methods that would wait for the disk throw
 * {@link CacheMiss} inside {@link CacheOnly}.
 */
public final class CachedFile {

    /** The longest range for {@link #read} and {@link #copy}. */
    public static final int READ_BYTES_MAX = BlockCache.SMALL_ENTRY_BYTES_MAX;

    /** The unit in which {@link #copy} reads and caches a file. */
    private static final int PAGE_BYTES = 4 << 10;

    private static final int PIECE_BYTES = 64 << 10;
    private static final AtomicLong IDS = new AtomicLong();

    /**
     * The file's id in the block cache. Ids are never reused, so the entries of a closed file need
     * no invalidation.
     */
    private final long id = IDS.incrementAndGet();

    private final @Nullable Residency residency;
    private final String name;
    private final MemorySegment mapping;
    private final Descriptor buffered = new Descriptor(false);
    private final Descriptor direct = new Descriptor(true);
    private volatile boolean hasDictionaries;
    private volatile boolean isClosed;

    /** The size of the file's {@link SideArray}s. Guarded by this. */
    private long sideBytes;

    /**
     * @param residency the cache state of the file's store, or null to cache nothing and rely on
     *     page faults
     * @param mapping the mapping of the whole file
     */
    public CachedFile(@Nullable Residency residency, String name, MemorySegment mapping) {
        this.residency = residency;
        this.name = name;
        this.mapping = mapping;
    }

    public String name() {
        return name;
    }

    public MemorySegment mapping() {
        return mapping;
    }

    public boolean isScarce() {
        return residency != null && residency.isScarce();
    }

    /**
     * Returns a copy of a range, verified against its checksum, without touching the mapping.
     *
     * @return null if the range is too long, unreadable or does not match the checksum. The caller
     *     must then read through the mapping
     */
    public byte @Nullable [] read(long offset, int length, int checksum) {
        Residency store = residency;
        if (store == null || length > READ_BYTES_MAX) {
            return null;
        }
        CacheEntry cached = store.shared.blocks.find(id, offset);
        CacheEntry copy = cached == null || cached.bytes() != length ? null : cached.stable();
        if (copy != null) {
            return copy.array();
        }
        return fetch(store, offset, length, length, read -> StoredChecksum.of(read) == checksum);
    }

    /**
     * Copies a range without touching the mapping. Its pages pass through the block cache, and are
     * not verified.
     *
     * @return false if the range is too long or unreadable
     */
    public boolean copy(long offset, byte[] target, int to, int count) {
        Residency store = residency;
        if (store == null || count > READ_BYTES_MAX) {
            return false;
        }
        for (int done = 0; done < count; ) {
            long page = (offset + done) & -PAGE_BYTES;
            int from = (int) (offset + done - page);
            int wanted = Math.min(count - done, PAGE_BYTES - from);
            CacheEntry cached = store.shared.blocks.find(id, page);
            if (cached == null || !cached.copy(from, target, to + done, wanted)) {
                long end = (offset + count + PAGE_BYTES - 1) & -PAGE_BYTES;
                int length = (int) (Math.min(end, mapping.byteSize()) - page);
                byte[] pages = fetch(store, page, length, PAGE_BYTES, _ -> true);
                if (pages != null) {
                    System.arraycopy(pages, from, target, to + done, count - done);
                }
                return pages != null;
            }
            done += wanted;
        }
        return true;
    }

    /**
     * Reads a range that the block cache lacks, and caches it in entries of some length. Returns
     * null if it is unreadable or not intact.
     */
    private byte @Nullable [] fetch(
            Residency store, long offset, int length, int entryBytes, Predicate<byte[]> isIntact) {
        store.shared.misses.increment();
        boolean isResident = isResident(offset, length);
        Function<Use, byte @Nullable []> read =
                use -> {
                    byte[] bytes = new byte[length];
                    boolean isRead =
                            isResident
                                    ? buffered.read(store.directory, name, offset, bytes)
                                    : readFromDisk(store, offset, bytes, true);
                    if (!isRead || !isIntact.test(bytes)) {
                        return null;
                    }
                    for (int at = 0; at < length; at += entryBytes) {
                        int end = Math.min(at + entryBytes, length);
                        byte[] part =
                                end - at == length ? bytes : Arrays.copyOfRange(bytes, at, end);
                        store.shared.blocks.put(id, offset + at, part, use);
                    }
                    return bytes;
                };
        if (!isResident && CacheOnly.isActive()) {
            throw new CacheMiss(() -> {
                var _ = read.apply(Use.PREFETCHED);
            });
        }
        return read.apply(Use.COPIED);
    }

    private boolean readFromDisk(Residency store, long offset, byte[] bytes, boolean isCopied) {
        boolean triesDirect = isCopied && store.shared.bypassesPageCache(id, offset);
        long startNanos = store.shared.beginRead();
        boolean isDirect = false;
        try {
            isDirect = triesDirect && direct.read(store.directory, name, offset, bytes);
            return isDirect || buffered.read(store.directory, name, offset, bytes);
        } finally {
            // On average, the pages of a range exceed it by one page.
            boolean isCached = !isDirect || direct.fillsPageCache();
            store.shared.endRead(startNanos, isCached ? bytes.length + PageSize.bytes() : 0);
        }
    }

    /** Returns the decoded form of a part of the file, which never changes, or null. */
    public @Nullable CacheEntry decoded(long key) {
        CacheEntry entry = residency == null ? null : residency.shared.blocks.find(id, ~key);
        return entry == null ? null : entry.stable();
    }

    /**
     * Counts a miss of {@link #decoded}, and caches the decoded form if the cache {@linkplain
     * BlockCache#admits admits} it. Readers share it in place, unless memory is scarce: the
     * turnover is then so high that the cache must reuse its arrays.
     */
    public void missed(long key, int bytes, int parts, boolean isCostly, Supplier<byte[]> decoder) {
        if (residency != null) {
            residency.shared.misses.add(isScarce() ? 0 : 1); // the read of the stored bytes counts
            BlockCache blocks = residency.shared.blocks;
            if (blocks.admits(id, key, bytes, parts, isCostly)) {
                blocks.put(id, ~key, decoder.get(), isScarce() ? Use.COPIED : Use.SHARED);
            }
        }
    }

    /** Returns a new reference to the dictionary at an offset, or null if it is not loaded. */
    public @Nullable SharedDictionary dictionary(long offset) {
        return dictionaries(false).find(id, offset);
    }

    /** Like {@link #dictionary}, for one that has no native memory and so needs no release. */
    public @Nullable BlockCompressor heapDictionary(long offset) {
        return dictionaries(true).peek(id, offset);
    }

    /** Like {@link #dictionary}, but loads it if necessary. The loader should not block. */
    public SharedDictionary loadDictionary(
            long offset, boolean isOnHeap, Supplier<Dictionary> loader) {
        hasDictionaries = true;
        DictionaryCache cache = dictionaries(isOnHeap);
        // The load and the removal share one acquisition of the cache's monitor. Otherwise a
        // reader could wait for the monitor between them, and its reference would keep the
        // dictionary in native memory. Many waiting readers would exceed the cache's limit.
        synchronized (cache) {
            SharedDictionary dictionary = cache.load(id, offset, loader);
            if (isClosed) {
                cache.remove(id);
            }
            return dictionary;
        }
    }

    /** Takes back a reference to a native dictionary. */
    public void release(SharedDictionary dictionary) {
        dictionaries(false).release(dictionary);
    }

    private DictionaryCache dictionaries(boolean isOnHeap) {
        return residency == null
                ? CompressorMemory.UNOWNED
                : residency.shared.dictionaries(isOnHeap);
    }

    /**
     * Loads a range into the page cache, unless it is resident.
     *
     * @throws IllegalStateException if the mapping was closed
     */
    public void load(long offset, long bytes) {
        Residency store = residency;
        if (store == null || bytes == 0) {
            return;
        }
        if (!CacheOnly.isActive()) {
            if (store.directory.load(name, mapping, offset, bytes)) {
                store.shared.evictions.displaced(bytes);
            }
        } else if (!isResident(offset, bytes)) {
            throw missOf(offset, bytes);
        }
    }

    boolean isResident(long offset, long bytes) {
        return residency == null || residency.directory.isResident(name, mapping, offset, bytes);
    }

    /** Returns a miss that loads a range into the page cache, by reading it. */
    CacheMiss missOf(long offset, long bytes) {
        return new CacheMiss(() -> {
            byte[] piece = new byte[(int) Math.min(bytes, PIECE_BYTES)];
            for (long done = 0; done < bytes; done += piece.length) {
                long from = offset + Math.min(done, bytes - piece.length);
                if (residency == null || !readFromDisk(residency, from, piece, false)) {
                    return;
                }
            }
        });
    }

    /** See {@link EvictionClock}. */
    int epoch() {
        return residency == null ? 0 : residency.shared.evictions.epoch();
    }

    /**
     * Returns whether a recently used page is still in the page cache, and reports the result to
     * the {@link EvictionClock}.
     */
    boolean sample(long offset, long bytes) {
        boolean isResident = isResident(offset, bytes);
        if (residency != null) {
            residency.shared.evictions.sampled(isResident);
        }
        return isResident;
    }

    /** Counts a {@link SideArray} against the memory budget, unless it has no room. */
    synchronized boolean reserve(long bytes, boolean isLarge) {
        boolean hasRoom =
                residency == null || (!isClosed && residency.shared.reserve(bytes, isLarge));
        sideBytes += hasRoom ? bytes : 0;
        return hasRoom;
    }

    /**
     * Releases the file's descriptors and memory. Must be called when the mapping is closed.
     * Idempotent.
     */
    public synchronized void close() {
        buffered.close();
        direct.close();
        if (residency != null && !isClosed) {
            residency.shared.release(sideBytes);
        }
        isClosed = true;
        if (hasDictionaries) {
            dictionaries(false).remove(id);
            dictionaries(true).remove(id);
        }
    }
}
