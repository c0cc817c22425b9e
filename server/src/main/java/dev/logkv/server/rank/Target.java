package dev.logkv.server.rank;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a query seeks in a score index: the rank of a key, or the key at a rank.
 *
 * @param key the key whose rank is sought, or null to search by rank. It starts with an eight-byte
 *     score, and need not exist
 */
@SuppressWarnings("ArrayRecordComponent") // compared by isSameAs
record Target(byte @Nullable [] key, long rank) {
    boolean isSameAs(Target other) {
        return rank == other.rank && Arrays.equals(key, other.key);
    }
}
