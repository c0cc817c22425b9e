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

    /**
     * The size of the largest value that is copied to the heap to get its expiry. A larger value
     * might not fit, so its expiry is read with a cursor, which does not copy the value.
     */
    private static final int COPIED_BYTES_MAX = 1 << 16;

    private Expiries() {}

    /**
     * Returns the expiry of an entry, or null if the entry is absent or never expires. Also returns
     * null for a corrupt entry, so that the caller can repair the entry by overwriting it.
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
