package dev.logkv.cluster.replica;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.cluster.base.Encoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.NavigableMap;

/** Hashes a store's entries, regardless of how they are laid out in files. */
final class StoreDigest {
    private StoreDigest() {}

    /** Returns the SHA-256, in hexadecimal, of the entries that are live at a time. */
    static String of(Snapshot snapshot, NavigableMap<String, Bucket> buckets, long millis) {
        MessageDigest digest = sha256();
        buckets.forEach((name, bucket) -> {
            try (Cursor cursor = snapshot.scan(bucket, Range.all())) {
                while (cursor.next()) {
                    if (!hasExpired(cursor, millis)) {
                        digest.update(
                                new Encoder()
                                        .putString(name)
                                        .putArray(cursor.key())
                                        .putArray(cursor.value())
                                        .putLong(deadline(cursor))
                                        .toBytes());
                    }
                }
            }
        });
        return HexFormat.of().formatHex(digest.digest());
    }

    static boolean hasExpired(Cursor cursor, long millis) {
        return deadline(cursor) <= millis;
    }

    private static long deadline(Cursor cursor) {
        Instant expiry = cursor.expiry();
        return expiry == null ? Long.MAX_VALUE : expiry.toEpochMilli();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
