package dev.logkv.cli.record;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Looks up the expiry of an entry that a command is about to overwrite. */
public final class Expiries {

    /** Longer values may exceed the heap, so a cursor reads their expiry without copying them. */
    private static final int COPIED_BYTES_MAX = 1 << 16;

    private Expiries() {}

    /**
     * Returns the expiry of an entry, or null if there is none. A corrupt entry has none, because
     * overwriting it is a way to repair it.
     */
    public static @Nullable Instant of(Bucket bucket, byte[] key) {
        try {
            Long bytes = bucket.read(key, MemorySegment::byteSize);
            if (bytes == null || bytes <= COPIED_BYTES_MAX) {
                Entry entry = bytes == null ? null : bucket.entry(key);
                return entry == null ? null : entry.expiry();
            }
            try (Cursor cursor = bucket.scan(Range.of(key, Range.all().after(key).from()))) {
                return cursor.next() ? cursor.expiry() : null;
            }
        } catch (LogKVException.Corruption e) {
            return null;
        }
    }
}
