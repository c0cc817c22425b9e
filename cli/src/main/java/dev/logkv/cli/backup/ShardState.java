package dev.logkv.cli.backup;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a store records about its place in a cluster. A store that was never a replica counts as the
 * only shard. Format: docs/format/cluster.md.
 *
 * @param endSlot the slot after its last
 * @param split when the shard gave away the slots from {@code endSlot} on; null if it has not
 */
record ShardState(UUID cluster, int number, int firstSlot, int endSlot, @Nullable Instant split) {
    static final int SLOTS = 16_384;

    // Offsets in the applied record.
    private static final int CLUSTER = 1;
    private static final int NUMBER = 17;
    private static final int EVEN_SHARDS = 21;
    private static final int FIRST_SLOT = 69;
    private static final int LAST_SLOT = 73;

    static ShardState of(Path store) {
        try (LogKV db = LogKV.openReadOnly(store)) {
            ByteBuffer applied = read(db, "applied");
            if (applied == null) {
                return new ShardState(new UUID(0, 0), 0, 0, SLOTS, null);
            }
            ByteBuffer split = read(db, "split");
            int number = applied.getInt(NUMBER);
            int even = applied.getInt(EVEN_SHARDS);
            return new ShardState(
                    new UUID(applied.getLong(CLUSTER), applied.getLong(CLUSTER + Long.BYTES)),
                    number,
                    even == 0 ? applied.getInt(FIRST_SLOT) : Math.ceilDiv(number * SLOTS, even),
                    even == 0
                            ? applied.getInt(LAST_SLOT) + 1
                            : Math.ceilDiv((number + 1) * SLOTS, even),
                    split == null ? null : Instant.ofEpochMilli(split.getLong(1)));
        }
    }

    private static @Nullable ByteBuffer read(LogKV db, String key) {
        Bucket state = db.findBucket("cluster.state");
        byte[] value = state == null ? null : state.get(key.getBytes(StandardCharsets.UTF_8));
        return value == null ? null : ByteBuffer.wrap(value);
    }

    boolean has(int slot) {
        return firstSlot <= slot && slot < endSlot;
    }

    boolean hasAllSlots() {
        return endSlot - firstSlot == SLOTS;
    }

    String slots() {
        return firstSlot + "-" + (endSlot - 1);
    }
}
