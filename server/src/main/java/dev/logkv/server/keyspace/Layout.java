package dev.logkv.server.keyspace;

import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Defines the buckets reserved for Redis data, and the <i>marker</i>: an entry that identifies
 * their content as the server's, and holds the layout version and the hash seed.
 */
public final class Layout {
    // On disk: never change.
    public static final String KEYS = "redis.keys";
    static final String ELEMENTS = "redis.elements";
    public static final String SCORES = "redis.scores";
    static final String EXPIRY = "redis.expiry";
    public static final String STATE = "redis.state";

    private static final List<String> RESERVED = List.of(KEYS, ELEMENTS, SCORES, EXPIRY, STATE);
    private static final byte[] MARKER_KEY = Text.bytes("layout");
    private static final byte[] MAGIC = Text.bytes("LKVREDIS");

    /** The version of a new keyspace, which every release reads. */
    private static final int FIRST_VERSION = 1;

    /** The version with field expiry, function libraries, undo records and the census. */
    public static final int SECOND_VERSION = 2;

    /** The version with JSON documents. */
    public static final int JSON_VERSION = 3;

    /** The version with search indexes. */
    public static final int SEARCH_VERSION = 4;

    /** The newest version, whose search indexes may have aliases, geo fields and vector codes. */
    public static final int EXTENDED_SEARCH_VERSION = 5;

    private static final int SEED_BYTES = 16;

    private Layout() {}

    /** Returns the start of the keys in {@link #STATE} that have a function library's code. */
    public static byte[] libraryCodePrefix() {
        return Text.bytes("library\1");
    }

    public static boolean isReserved(String bucket) {
        return RESERVED.contains(bucket);
    }

    /**
     * Checks the marker. If there is none, one with a new seed is added to the overlay, which the
     * caller must then commit.
     *
     * @throws IllegalStateException if the reserved buckets hold other data
     * @throws LogKVException.UnsupportedFormat if a newer release wrote them
     */
    public static void initialize(Overlay overlay) {
        if (!isMarker(overlay.bucket(STATE).get(MARKER_KEY))) {
            RESERVED.forEach(bucket -> checkEmpty(overlay, bucket));
            markIfUnmarked(overlay);
        }
        hash(overlay);
    }

    /**
     * Adds a marker with a new seed if there is none. Keys that another seed has placed must then
     * be saved again.
     */
    public static void markIfUnmarked(Overlay overlay) {
        if (!isMarker(overlay.bucket(STATE).get(MARKER_KEY))) {
            byte[] seed = new byte[SEED_BYTES];
            new SecureRandom().nextBytes(seed);
            byte[] marker =
                    ByteBuffer.allocate(MAGIC.length + Integer.BYTES + SEED_BYTES)
                            .put(MAGIC)
                            .putInt(FIRST_VERSION)
                            .put(seed)
                            .array();
            overlay.begin();
            overlay.bucket(STATE).put(MARKER_KEY, marker);
            overlay.release();
        }
    }

    /** Returns the store's keyed hash, whose seed is in the marker. */
    static SipHash hash(Overlay overlay) {
        byte[] marker = overlay.bucket(STATE).get(MARKER_KEY);
        if (!isMarker(marker)) {
            throw new IllegalStateException("the bucket " + STATE + " has no layout marker");
        }
        ByteBuffer fields = ByteBuffer.wrap(marker).position(MAGIC.length);
        int version = fields.getInt();
        if (version < FIRST_VERSION || version > EXTENDED_SEARCH_VERSION) {
            throw new LogKVException.UnsupportedFormat(
                    "the bucket " + STATE, version, EXTENDED_SEARCH_VERSION);
        }
        fields.order(ByteOrder.LITTLE_ENDIAN);
        return new SipHash(fields.getLong(), fields.getLong());
    }

    /**
     * Returns the id of the large value to which an element entry belongs, without the id's leading
     * partition byte. Returns 0 if the bucket holds no elements.
     */
    public static long idOf(String bucket, byte[] key) {
        return bucket.equals(ELEMENTS) || bucket.equals(SCORES)
                ? ByteBuffer.wrap(key).getLong() << Byte.SIZE >>> Byte.SIZE
                : 0;
    }

    /** Returns the version of a store's layout, or 0 if it has no marker. */
    public static int version(Overlay overlay) {
        byte[] marker = overlay.bucket(STATE).get(MARKER_KEY);
        return marker != null && isMarker(marker) ? versionOf(marker) : 0;
    }

    /** Sets the marker's version, unless it is that high already. */
    public static void raise(Overlay overlay, int version) {
        BucketView state = overlay.bucket(STATE);
        byte[] marker = Objects.requireNonNull(state.get(MARKER_KEY));
        if (versionOf(marker) < version) {
            state.put(
                    MARKER_KEY,
                    ByteBuffer.wrap(marker.clone()).putInt(MAGIC.length, version).array());
        }
    }

    private static int versionOf(byte[] marker) {
        return ByteBuffer.wrap(marker).getInt(MAGIC.length);
    }

    private static boolean isMarker(byte @Nullable [] value) {
        return value != null
                && value.length >= MAGIC.length + Integer.BYTES
                && Arrays.equals(value, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
    }

    private static void checkEmpty(Overlay overlay, String bucket) {
        boolean hasEntries;
        try (Scan scan = overlay.bucket(bucket).scan(Range.all())) {
            hasEntries = scan.next();
        }
        if (hasEntries) {
            overlay.drain(); // releases the cursor
            throw new IllegalStateException(
                    "the bucket '"
                            + bucket
                            + "' holds data that no LogKV server wrote, but its name is reserved for Redis keys; nothing was changed. Move the data to another bucket");
        }
    }
}
