package dev.logkv.jcache;

import dev.logkv.LogKV;
import dev.logkv.Range;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import javax.cache.CacheException;

/**
 * An encoded cache key. A <em>direct</em> key is used as the bucket key. For a <em>hashed</em> key,
 * the bucket key is a digest and the key's bytes precede the value. See docs/format/jcache.md.
 *
 * @param id the key in the bucket
 * @param bytes the output of the key codec
 * @param isComplete false if the key's {@code equals} may depend on more than these bytes
 * @param isSettled false if an equal key's entry may have another id, which a {@link KeyIndex}
 *     knows
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record StoredKey(byte[] id, byte[] bytes, boolean isComplete, boolean isSettled) {

    StoredKey(byte[] id, byte[] bytes) {
        this(id, bytes, true, true);
    }

    /**
     * The maximum length of a direct key. It leaves room for the expiry time that the expiry index
     * prepends to the id.
     */
    private static final int DIRECT_BYTES_MAX = LogKV.KEY_BYTES_MAX - Long.BYTES;

    /** The prefix of a hashed key's id. On disk: never change. */
    private static final byte[] MARK = {(byte) 0xff, 'j', 'c', 'a', 'c', 'h', 'e', 2};

    /** The length of the digest that follows the prefix. On disk: never change. */
    static final int DIGEST_BYTES = 24;

    /**
     * Returns a direct key unless the bytes are too long or look like a hashed key's id, in which
     * case they are hashed.
     */
    static StoredKey of(byte[] bytes) {
        return bytes.length > DIRECT_BYTES_MAX || isHashed(bytes)
                ? hashed(bytes, bytes)
                : new StoredKey(bytes, bytes);
    }

    /**
     * Returns a hashed key.
     *
     * @param identity the bytes to hash, which must be the same for all equal keys
     */
    static StoredKey hashed(byte[] identity, byte[] bytes) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(identity);
            return new StoredKey(idOf(digest, 0), bytes);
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

    /** Returns the range that contains the ids of all hashed keys. */
    static Range hashedIds() {
        return Range.prefix(MARK);
    }

    /** Returns the id of a hashed key whose digest starts at an offset of an array. */
    static byte[] idOf(byte[] digests, int offset) {
        byte[] id = Arrays.copyOf(MARK, MARK.length + DIGEST_BYTES);
        System.arraycopy(digests, offset, id, MARK.length, DIGEST_BYTES);
        return id;
    }

    /** Returns this key with the id under which its entry is or will be stored. */
    StoredKey at(byte[] entryId) {
        return new StoredKey(entryId, bytes, isComplete, true);
    }

    /**
     * Returns the bucket value for a cache value: for a hashed key, the key's bytes are prepended.
     */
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
