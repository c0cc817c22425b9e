package dev.logkv;

import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value and expiry. Entries are equal if their bytes and expiries are equal. The
 * arrays belong to the caller; an entry is thread-safe as long as they are not modified.
 *
 * @param key the key
 * @param value the value
 * @param expiry when the value expires, or null if it does not
 */
@SuppressWarnings("ArrayRecordComponent") // equals, hashCode and toString use the content
public record Entry(byte[] key, byte[] value, @Nullable Instant expiry) {

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Entry that
                && Arrays.equals(key, that.key)
                && Arrays.equals(value, that.value)
                && Objects.equals(expiry, that.expiry);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(key) + Arrays.hashCode(value);
    }

    @Override
    public String toString() {
        return "Entry["
                + Arrays.toString(key)
                + ", "
                + Arrays.toString(value)
                + (expiry == null ? "]" : ", expires " + expiry + "]");
    }
}
