package dev.logkv.engine.base.entry;

import dev.logkv.LogKV;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * The encoding of the catalog, the internal bucket that lists a store's buckets. It maps each
 * bucket name to its id, and the empty name to the next id to allocate.
 */
public final class CatalogLayout {

    /** The id of the catalog bucket. On disk: never renumber. */
    public static final int CATALOG_ID = 0;

    /** Id of the default bucket. On disk: never renumber. */
    public static final int DEFAULT_ID = 1;

    /** The first id allocated to a named bucket. */
    public static final int FIRST_ID = 2;

    /**
     * A catalog entry.
     *
     * @param name the bucket name; empty for the entry with the next id to allocate
     * @param id the bucket id, at least {@link #FIRST_ID}
     */
    public record CatalogEntry(String name, int id) {

        /** Returns whether this entry holds the next id to allocate instead of a bucket. */
        public boolean isNextId() {
            return name.isEmpty();
        }
    }

    private CatalogLayout() {}

    public static byte[] encodeId(int id) {
        return ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(id).array();
    }

    public static byte[] encodeName(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Decodes and validates an entry.
     *
     * @return the entry, or empty if it is malformed
     */
    public static Optional<CatalogEntry> decode(byte[] key, byte[] value) {
        if (key.length > LogKV.BUCKET_NAME_BYTES_MAX || value.length != Integer.BYTES) {
            return Optional.empty();
        }
        int id = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN).getInt();
        String name = new String(key, StandardCharsets.UTF_8);
        boolean isText = Arrays.equals(encodeName(name), key);
        return isText && id >= FIRST_ID
                ? Optional.of(new CatalogEntry(name, id))
                : Optional.empty();
    }
}
