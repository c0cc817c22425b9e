package dev.logkv.server.keyspace;

import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;

/** The reserved buckets, and the marker that says that they hold the server's data. */
public final class Layout {
    // On disk: never change.
    static final String KEYS = "redis.keys";
    static final String ELEMENTS = "redis.elements";
    static final String SCORES = "redis.scores";
    static final String EXPIRY = "redis.expiry";
    static final String STATE = "redis.state";

    private static final List<String> RESERVED = List.of(KEYS, ELEMENTS, SCORES, EXPIRY, STATE);
    private static final byte[] MARKER_KEY = Text.bytes("layout");
    private static final byte[] MAGIC = Text.bytes("LKVREDIS");
    private static final int VERSION = 1;
    private static final int SEED_BYTES = 16;

    private Layout() {}

    public static boolean isReserved(String bucket) {
        return RESERVED.contains(bucket);
    }

    /**
     * Checks the marker and returns the store's keyed hash. If there is no marker, one with a new
     * seed is added to the overlay.
     *
     * @throws IllegalStateException if the reserved buckets hold other data
     * @throws LogKVException.UnsupportedFormat if a newer release wrote them
     */
    static SipHash open(Overlay overlay) {
        byte[] marker = overlay.bucket(STATE).get(MARKER_KEY);
        int versionEnd = MAGIC.length + Integer.BYTES;
        if (marker == null
                || marker.length < versionEnd
                || !Arrays.equals(marker, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            RESERVED.forEach(bucket -> checkEmpty(overlay, bucket));
            byte[] seed = new byte[SEED_BYTES];
            new SecureRandom().nextBytes(seed);
            marker =
                    ByteBuffer.allocate(versionEnd + SEED_BYTES)
                            .put(MAGIC)
                            .putInt(VERSION)
                            .put(seed)
                            .array();
            overlay.begin();
            overlay.bucket(STATE).put(MARKER_KEY, marker);
            overlay.release();
        }
        ByteBuffer fields = ByteBuffer.wrap(marker).position(MAGIC.length);
        int version = fields.getInt();
        if (version != VERSION) {
            throw new LogKVException.UnsupportedFormat("the bucket " + STATE, version, VERSION);
        }
        fields.order(ByteOrder.LITTLE_ENDIAN);
        return new SipHash(fields.getLong(), fields.getLong());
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
