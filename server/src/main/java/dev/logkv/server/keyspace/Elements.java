package dev.logkv.server.keyspace;

import dev.logkv.Range;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Cell;
import dev.logkv.server.storage.Scan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one large value: an ordered key space of its own, stored under the value's id.
 * Arrays are shared as in {@link BucketView}. Not thread-safe.
 */
public final class Elements {

    /** The size of a string's page, and of the longest inline string. On disk: never change. */
    public static final int PAGE_BYTES = 8 << 10;

    /** The store's approximate disk overhead per entry, beyond the key and the value. */
    static final int ENTRY_OVERHEAD_BYTES = 16;

    /** The most elements that {@link #diskBytes} reads before it extrapolates. */
    private static final int MEASURED_MAX = 1 << 16;

    private final BucketView bucket;
    private final long id;

    Elements(BucketView bucket, long id) {
        this.bucket = bucket;
        this.id = id;
    }

    public byte @Nullable [] get(byte[] key) {
        return bucket.get(absolute(key));
    }

    /** See {@link BucketView#copy}. */
    public int copy(byte[] key, int from, int count, byte[] target, int offset) {
        return bucket.copy(absolute(key), from, count, target, offset);
    }

    public boolean contains(byte[] key) {
        return bucket.contains(absolute(key));
    }

    /** Returns the length of a key's value without copying it, or -1 if the key is absent. */
    public long valueLength(byte[] key) {
        return bucket.valueLength(new Cell(absolute(key)));
    }

    /** Adds a key to the next batched lookup; see {@link BucketView#plan}. */
    public Cell plan(byte[] key) {
        return bucket.plan(new Cell(absolute(key)));
    }

    /** Returns a value, and caches it for later commands; see {@link BucketView#getShared}. */
    public byte @Nullable [] getShared(byte[] key) {
        return bucket.getShared(absolute(key));
    }

    public void put(byte[] key, byte[] value) {
        bucket.put(absolute(key), value);
    }

    public void delete(byte[] key) {
        bucket.delete(absolute(key));
    }

    /**
     * Deletes the lowest or the highest keys.
     *
     * @param keys the keys to delete, outermost first
     */
    public void deleteFirst(boolean highest, List<byte[]> keys) {
        var absoluteKeys = new ArrayList<byte[]>(keys.size());
        keys.forEach(key -> absoluteKeys.add(absolute(key)));
        Range all = all();
        bucket.deleteFirst(highest ? all.reversed() : all, absoluteKeys);
    }

    /**
     * Records pops of the lowest keys, and returns the number of consecutive pops so far; see
     * {@link BucketView#countPops}.
     */
    public long countPops(long count) {
        return bucket.countPops(all(), count);
    }

    /** Deletes a range that is known to have many keys, without reading it. */
    public void deleteLargeRange(Range range) {
        bucket.deleteRange(absolute(range));
    }

    /** Deletes a range, in a time that does not depend on its size. */
    public void deleteRange(Range range) {
        Range absolute = absolute(range);
        var keys = new ArrayList<byte[]>();
        try (Scan scan = bucket.scan(absolute)) {
            while (keys.size() <= BucketView.POINT_DELETES_MAX && scan.next()) {
                keys.add(scan.key());
            }
        }
        if (keys.size() > BucketView.POINT_DELETES_MAX) {
            bucket.deleteRange(absolute);
        } else {
            keys.forEach(bucket::delete);
        }
    }

    /** Opens a scan in the range's direction. The caller must close it. */
    public Scan scan(Range range) {
        return bucket.scan(absolute(range), Long.BYTES);
    }

    /**
     * Estimates the disk space of the elements.
     *
     * @param bytesMax the size at which to stop measuring
     * @param probableCount the element count to extrapolate to, if there are too many to read
     */
    long diskBytes(long bytesMax, long probableCount) {
        long bytes = 0;
        try (Scan scan = bucket.scan(all())) {
            for (int count = 0; bytes < bytesMax && scan.next(); count++) {
                if (count == MEASURED_MAX) {
                    return Math.min(bytesMax, bytes / count * Math.max(count, probableCount));
                }
                bytes +=
                        bucket.valueLength(new Cell(scan.key()))
                                + scan.key().length
                                + ENTRY_OVERHEAD_BYTES;
            }
        }
        return bytes;
    }

    void clear(boolean isLarge) {
        if (isLarge) {
            deleteLargeRange(Range.all());
        } else {
            deleteRange(Range.all());
        }
    }

    /** Returns the key of a string's page. */
    public static byte[] pageKey(int index) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(index).array();
    }

    /** Deletes the pages of a string with the given length, without reading them. */
    void clearPages(long length) {
        long pages = Math.ceilDiv(length, PAGE_BYTES);
        if (pages > BucketView.POINT_DELETES_MAX) {
            deleteLargeRange(Range.all());
            return;
        }
        for (int index = 0; index < pages; index++) {
            delete(pageKey(index));
        }
    }

    void copyTo(Elements target) {
        try (Scan scan = scan(Range.all())) {
            while (scan.next()) {
                target.put(scan.key(), scan.value());
            }
        }
    }

    private Range absolute(Range range) {
        byte[] from = range.from();
        byte[] to = range.to();
        Range absolute =
                Range.of(
                        from == null ? Bytes.ofLong(id) : absolute(from),
                        to == null ? all().to() : absolute(to));
        return range.isReversed() ? absolute.reversed() : absolute;
    }

    private byte[] absolute(byte[] key) {
        return ByteBuffer.allocate(Long.BYTES + key.length).putLong(id).put(key).array();
    }

    private Range all() {
        return Range.prefix(Bytes.ofLong(id));
    }
}
