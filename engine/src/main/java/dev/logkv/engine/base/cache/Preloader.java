package dev.logkv.engine.base.cache;

import java.util.Arrays;

/**
 * Loads each part of a file into the page cache before its first access through the mapping. A page
 * fault would read far ahead, and delay the garbage collector's safepoint. While memory is scarce,
 * readers load what they need in other ways. Thread-safe; a race only loads a part twice.
 */
public final class Preloader {

    private static final int PART_BITS = Long.numberOfTrailingZeros(ColdPages.PIECE_BYTES);

    private final CachedFile file;
    private final ColdPages cold;
    private final SideArray<byte[]> loaded;
    private boolean isFresh;

    public Preloader(CachedFile file) {
        this.file = file;
        cold = new ColdPages(file);
        int parts = (int) (file.mapping().byteSize() >> PART_BITS) + 1;
        loaded = new SideArray<>(file, parts, false, () -> new byte[parts]);
    }

    /** Notes that this process has just written the file. */
    public void assumeLoaded() {
        isFresh = true;
    }

    public boolean isLoaded(long offset) {
        byte[] known = loaded.known();
        return isFresh || (known != null && known[(int) (offset >> PART_BITS)] != 0);
    }

    /** Loads a range of at least one byte, unless that was done before. */
    public void require(long offset, long bytes) {
        if (bytes > ColdPages.PIECE_BYTES || !isLoaded(offset) || !isLoaded(offset + bytes - 1)) {
            load((int) (offset >> PART_BITS), (int) ((offset + bytes - 1) >> PART_BITS));
        }
    }

    private void load(int first, int last) {
        int part = first;
        while (part <= last && isLoaded((long) part << PART_BITS)) {
            part++;
        }
        if (part > last) {
            return;
        }
        long from = (long) part << PART_BITS;
        cold.load(from, Math.min((last + 1L) << PART_BITS, file.mapping().byteSize()) - from);
        byte[] known = loaded.get();
        if (known != null) {
            Arrays.fill(known, part, last + 1, (byte) 1);
        }
    }
}
