package dev.logkv.engine.base.cache;

import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor.Dictionary;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.fs.PageSize;
import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.engine.serving.CacheOnly;
import java.io.Serial;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads parts of an immutable, mapped file into memory: either into the block cache, or into the
 * page cache for use through the mapping. Thread-safe. Methods that would wait for the disk throw
 * {@link CacheMiss} inside {@link CacheOnly}.
 */
public final class CachedFile {

    /** The longest range for {@link #read}. */
    public static final int READ_BYTES_MAX = BlockCache.SMALL_ENTRY_BYTES_MAX;

    /**
     * A full cache admits one decompressed block in this many. Hot blocks soon get in, and
     * uniformly random reads of a store that exceeds the cache seldom pay the cost of caching a
     * block.
     */
    private static final int ADMITTED_PART = 16;

    private static final int PIECE_BYTES = 64 << 10;
    private static final byte[] NO_SCRATCH = new byte[0];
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
        return read(offset, length, checksum, () -> {});
    }

    /** Like {@link #read(long, int, int)}, and runs an action if the caller waits for the disk. */
    public byte @Nullable [] read(long offset, int length, int checksum, Runnable onDiskRead) {
        Residency store = residency;
        if (store == null || length > READ_BYTES_MAX) {
            return null;
        }
        byte[] cached = store.shared().blocks().get(id, offset, NO_SCRATCH);
        if (cached != null && cached.length == length) {
            return cached;
        }
        store.shared().countMiss();
        if (isResident(offset, length)) {
            byte[] bytes = new byte[length];
            boolean isRead = buffered.read(store.directory(), name, offset, bytes);
            return isRead ? cacheIfIntact(store, offset, bytes, checksum, false) : null;
        }
        if (CacheOnly.isActive()) {
            throw new Miss(() -> fetch(store, offset, length, checksum, true));
        }
        onDiskRead.run();
        return fetch(store, offset, length, checksum, false);
    }

    private byte @Nullable [] fetch(
            Residency store, long offset, int length, int checksum, boolean isPrefetch) {
        byte[] bytes = new byte[length];
        boolean isDirect = store.shared().bypassesPageCache(id, offset);
        return readFromDisk(store, offset, bytes, isDirect)
                ? cacheIfIntact(store, offset, bytes, checksum, isPrefetch)
                : null;
    }

    private byte @Nullable [] cacheIfIntact(
            Residency store, long offset, byte[] bytes, int checksum, boolean isPrefetch) {
        if (StoredChecksum.of(bytes) != checksum) {
            return null;
        }
        store.shared().blocks().put(id, offset, bytes, isPrefetch);
        return bytes;
    }

    private boolean readFromDisk(Residency store, long offset, byte[] bytes, boolean triesDirect) {
        long startNanos = store.shared().beginRead();
        boolean isDirect = false;
        try {
            isDirect = triesDirect && direct.read(store.directory(), name, offset, bytes);
            return isDirect || buffered.read(store.directory(), name, offset, bytes);
        } finally {
            // On average, the pages of a range exceed it by one page.
            boolean isCached = !isDirect || direct.fillsPageCache();
            store.shared().endRead(startNanos, isCached ? bytes.length + PageSize.bytes() : 0);
        }
    }

    /**
     * Returns a copy of the decompressed form of the block at an offset, or null.
     *
     * @param scratch a buffer that is filled and returned if the block fits into it
     */
    public byte @Nullable [] decompressed(long offset, byte[] scratch) {
        Residency store = residency;
        if (store == null) {
            return null;
        }
        byte[] cached = store.shared().blocks().get(id, ~offset, scratch);
        // If memory is scarce, the following read of the compressed block counts the hit or miss.
        if (cached == null && !store.isScarce()) {
            store.shared().countMiss();
        }
        return cached;
    }

    /** Returns whether a block is worth decompressing completely, for {@link #keep}. */
    public boolean admits() {
        if (residency == null) {
            return false;
        }
        BlockCache cache = residency.shared().blocks();
        return !cache.isFull() || (cache.capacityBytes() > 0 && isOneIn(ADMITTED_PART));
    }

    /**
     * Like {@link #admits}, for a large value. Values that are seldom read must not displace the
     * hot small blocks: an admission can start a chain of evictions around the whole ring, in which
     * each hot block misses {@link #ADMITTED_PART} times.
     */
    public boolean admitsLarge(long offset, int bytes) {
        if (residency == null) {
            return false;
        }
        BlockCache cache = residency.shared().blocks();
        return bytes <= cache.entryBytesMax()
                && (cache.bytes() + bytes <= cache.capacityBytes() / 2
                        || cache.isHot(id, offset, bytes));
    }

    /**
     * Returns a block's <i>image</i>, which is its verified and decompressed form in the block
     * cache, or null. The image is not copied. The caller counts a miss with {@link #missImage}.
     */
    public @Nullable MemorySegment image(int block) {
        return residency == null ? null : residency.shared().blocks().shared(id, imageKey(block));
    }

    /**
     * Counts a miss of a block's {@link #image}, and caches one if the block keeps being read.
     *
     * @param bytes about the size of the image, which must be at most {@link #READ_BYTES_MAX}
     */
    public void missImage(int block, int bytes, Supplier<byte[]> image) {
        if (residency != null) {
            residency.shared().countMiss();
            BlockCache cache = residency.shared().blocks();
            if (bytes <= cache.entryBytesMax() && cache.isHotOrFits(id, imageKey(block), bytes)) {
                cache.share(id, imageKey(block), image.get());
            }
        }
    }

    /**
     * Returns the cache key of a block's image. Stored blocks use their file offset as the key, and
     * decompressed ones {@code ~offset}, so images use a range far below both.
     */
    private static long imageKey(int block) {
        return Long.MIN_VALUE + block;
    }

    private static boolean isOneIn(int count) {
        return ThreadLocalRandom.current().nextInt(count) == 0;
    }

    /** Caches the {@link #decompressed} form of the block at an offset. */
    public void keep(long offset, byte[] decompressed) {
        if (residency != null) {
            residency.shared().blocks().put(id, ~offset, decompressed, false);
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

    /**
     * Takes back a reference to a native dictionary from {@link #dictionary} or {@link
     * #loadDictionary}.
     */
    public void release(SharedDictionary dictionary) {
        dictionaries(false).release(dictionary);
    }

    private DictionaryCache dictionaries(boolean isOnHeap) {
        return residency == null
                ? CompressorMemory.UNOWNED
                : residency.shared().dictionaries(isOnHeap);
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
            if (store.directory().load(name, mapping, offset, bytes)) {
                store.shared().evictions().displaced(bytes);
            }
        } else if (!isResident(offset, bytes)) {
            throw missOf(offset, bytes);
        }
    }

    boolean isResident(long offset, long bytes) {
        return residency == null || residency.directory().isResident(name, mapping, offset, bytes);
    }

    /** Returns a miss that loads a range into the page cache. */
    CacheMiss missOf(long offset, long bytes) {
        return new Miss(() -> readAndDiscard(offset, bytes));
    }

    private void readAndDiscard(long offset, long bytes) {
        byte[] piece = new byte[(int) Math.min(bytes, PIECE_BYTES)];
        for (long done = 0; done < bytes; done += piece.length) {
            long from = offset + Math.min(done, bytes - piece.length);
            if (residency == null || !readFromDisk(residency, from, piece, false)) {
                return;
            }
        }
    }

    /** See {@link EvictionClock}. */
    int epoch() {
        return residency == null ? 0 : residency.shared().evictions().epoch();
    }

    /**
     * Returns whether a recently used page is still in the page cache, and reports the result to
     * the {@link EvictionClock}.
     */
    boolean sample(long offset, long bytes) {
        boolean isResident = isResident(offset, bytes);
        if (residency != null) {
            residency.shared().evictions().sampled(isResident);
        }
        return isResident;
    }

    /**
     * Allocates the array for a {@link SideArray}, or returns null if that would exceed the memory
     * limit. There is no limit if the file has no {@link Residency}.
     */
    <T> @Nullable T allocate(long bytes, boolean isLarge, Supplier<T> factory) {
        return residency == null
                ? factory.get()
                : residency.shared().sideMemory().allocate(id, bytes, isLarge, factory);
    }

    /**
     * Releases the file's descriptors and memory. Must be called when the mapping is closed.
     * Idempotent.
     */
    public void close() {
        buffered.close();
        direct.close();
        if (residency != null) {
            residency.shared().sideMemory().release(id, any -> true);
        }
        isClosed = true;
        if (hasDictionaries) {
            dictionaries(false).remove(id);
            dictionaries(true).remove(id);
        }
    }

    /**
     * A cache miss that runs an action to load the data. The action must not use the mapping, which
     * may be closed at any time.
     */
    private static final class Miss extends CacheMiss {
        @Serial private static final long serialVersionUID = 1;

        private final transient Runnable load;

        Miss(Runnable load) {
            this.load = load;
        }

        @Override
        public void load() {
            load.run();
        }
    }
}
