package dev.logkv.cli.command;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.cli.console.Streams;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * The buckets in which the server keeps Redis keys. Their entries refer to each other, so a direct
 * write would corrupt them. The bucket names are duplicated from the server module, because most
 * commands run without that module.
 */
public final class ReservedBuckets {

    private static final String STATE = "redis.state";
    private static final String MARKER_KEY = "layout";
    private static final String MARKER_PREFIX = "LKVREDIS";
    private static final Set<String> NAMES =
            Set.of("redis.keys", "redis.elements", "redis.scores", "redis.expiry", STATE);

    private ReservedBuckets() {}

    /** Returns whether a server reserves this name. */
    public static boolean contains(String name) {
        return NAMES.contains(name);
    }

    /** Returns whether a server has used the store. Until then, no bucket name is reserved. */
    public static boolean areUsed(LogKV db) {
        Bucket state = db.findBucket(STATE);
        byte[] marker =
                state == null ? null : state.get(MARKER_KEY.getBytes(StandardCharsets.UTF_8));
        return marker != null
                && new String(marker, StandardCharsets.ISO_8859_1).startsWith(MARKER_PREFIX);
    }

    /**
     * Checks that a command may change a bucket.
     *
     * @throws CommandFailure if it holds Redis keys
     */
    public static void checkWritable(LogKV db, String name) {
        if (contains(name) && areUsed(db)) {
            throw CommandFailure.usage(refusal(name));
        }
    }

    /**
     * Prints a hint that Redis keys are stored in other buckets, if the bucket in which a command
     * found nothing is the default bucket of a server's store.
     */
    public static void explainMiss(LogKV db, String bucket, Streams streams) {
        if (mayBeMeant(db, bucket)) {
            streams.say(
                    "nothing found in the default bucket; this store's Redis keys are stored in other buckets, so read them with 'logkv serve' and a Redis client");
        }
    }

    /** Returns whether a bucket is the default one of a store with Redis keys. It reads no data. */
    public static boolean mayBeMeant(LogKV db, String bucket) {
        return bucket.isEmpty() && db.bucketNames().containsAll(List.of("redis.keys", STATE));
    }

    /** Returns the reason for refusing a write to a reserved bucket. */
    public static String refusal(String name) {
        return "the bucket '"
                + name
                + "' holds the server's Redis keys, which a direct write would corrupt; change them with a Redis client";
    }
}
