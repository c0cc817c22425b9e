package dev.logkv.jcache;

import dev.logkv.LogKV;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import javax.cache.CacheException;

/**
 * A cache key as bytes. A <em>direct</em> key is the bucket's key. A <em>hashed</em> key is stored
 * in front of the value, under a digest. See docs/format/jcache.md.
 *
 * @param id the key in the bucket
 * @param bytes what the key's codec wrote
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record StoredKey(byte[] id, byte[] bytes) {

    /** The expiry index adds a time to the id. */
    private static final int DIRECT_BYTES_MAX = LogKV.KEY_BYTES_MAX - Long.BYTES;

    /** The start of a hashed key's id. On disk: never change. */
    private static final byte[] MARK = {(byte) 0xff, 'j', 'c', 'a', 'c', 'h', 'e', 2};

    private static final int DIGEST_BYTES = 24;

    /** Returns a direct key if the bytes can be one, or else a hashed key. */
    static StoredKey of(byte[] bytes) {
        return bytes.length > DIRECT_BYTES_MAX || isHashed(bytes)
                ? hashed(bytes, bytes)
                : new StoredKey(bytes, bytes);
    }

    /**
     * @param identity the same for all equal keys
     */
    static StoredKey hashed(byte[] identity, byte[] bytes) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(identity);
            ByteBuffer id = ByteBuffer.allocate(MARK.length + DIGEST_BYTES);
            return new StoredKey(id.put(MARK).put(digest, 0, DIGEST_BYTES).array(), bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** Returns the key of an entry of the bucket. */
    static StoredKey read(byte[] id, byte[] stored) {
        return new StoredKey(
                id, isHashed(id) ? Arrays.copyOfRange(stored, Integer.BYTES, keyEnd(stored)) : id);
    }

    static boolean isHashed(byte[] id) {
        return id.length == MARK.length + DIGEST_BYTES
                && Arrays.equals(id, 0, MARK.length, MARK, 0, MARK.length);
    }

    /** Returns what the bucket stores for a value of this key. */
    byte[] wrap(byte[] value) {
        return isHashed(id)
                ? ByteBuffer.allocate(Integer.BYTES + bytes.length + value.length)
                        .putInt(bytes.length)
                        .put(bytes)
                        .put(value)
                        .array()
                : value;
    }

    /** The inverse of {@link #wrap}. */
    byte[] unwrap(byte[] stored) {
        return isHashed(id) ? Arrays.copyOfRange(stored, keyEnd(stored), stored.length) : stored;
    }

    private static int keyEnd(byte[] stored) {
        int length = stored.length < Integer.BYTES ? -1 : ByteBuffer.wrap(stored).getInt();
        if (length < 0 || length > stored.length - Integer.BYTES) {
            throw new CacheException("an entry under a hashed key was not written by the cache");
        }
        return Integer.BYTES + length;
    }
}
