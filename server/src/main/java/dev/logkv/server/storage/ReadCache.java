package dev.logkv.server.storage;

import dev.logkv.Bucket;
import dev.logkv.Peek;
import dev.logkv.Snapshot;
import dev.logkv.server.spi.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Point reads of one bucket in one round: those that were made ahead of their commands, and those
 * that repeat, such as a script's or a tree's upper nodes. It holds only what the store returned,
 * which neither a pending write nor a rollback changes, so only a spill invalidates it. Not
 * thread-safe.
 */
final class ReadCache {

    /** A longer value is read by its command, which may need only its start. */
    private static final int PLANNED_BYTES_MAX = 1 << 10;

    /** Bounds the memory, which no command accounts for. */
    private static final int BYTES_MAX = 256 << 10;

    private final Bucket bucket;
    private final @Nullable Snapshot snapshot;
    private final Map<Bytes, StoredRead> reads = new HashMap<>();
    private final List<StoredRead> planned = new ArrayList<>();
    private long bytes;

    /** The snapshot is null for the latest data. */
    ReadCache(Bucket bucket, @Nullable Snapshot snapshot) {
        this.bucket = bucket;
        this.snapshot = snapshot;
    }

    /** Returns a read that {@linkplain StoredRead#hasValue has its value}, or null. */
    @Nullable StoredRead find(Bytes key) {
        StoredRead read = reads.get(key);
        return read != null && read.hasValue() ? read : null;
    }

    /** Keeps a read that has been made. The value is null if the key is absent. */
    void add(Bytes key, byte @Nullable [] value) {
        if (value == null || value.length <= BYTES_MAX / 16) {
            trim();
            var read = new StoredRead(bucket, key.array());
            reads.put(key, read);
            complete(read, new Peek(value == null ? Peek.Status.ABSENT : Peek.Status.FOUND, value));
        }
    }

    /** Returns the read of a key, which the next {@link #readPlanned} makes if it is new. */
    StoredRead plan(byte[] key) {
        var read = new StoredRead(bucket, key);
        StoredRead earlier = reads.putIfAbsent(new Bytes(key), read);
        if (earlier != null) {
            return earlier;
        }
        planned.add(read);
        return read;
    }

    void readPlanned() {
        if (planned.isEmpty()) {
            return;
        }
        try {
            var keys = new ArrayList<byte[]>(planned.size());
            for (StoredRead read : planned) {
                keys.add(read.key());
            }
            List<Peek> peeks =
                    snapshot == null
                            ? bucket.peekAll(keys, PLANNED_BYTES_MAX)
                            : snapshot.peekAll(bucket, keys, PLANNED_BYTES_MAX);
            for (int i = 0; i < peeks.size(); i++) {
                complete(planned.get(i), peeks.get(i));
            }
        } finally {
            planned.clear();
        }
    }

    /** Discards the results if they take too much memory. */
    void trim() {
        if (bytes > BYTES_MAX) {
            reads.clear();
            bytes = 0;
        }
    }

    private void complete(StoredRead read, Peek result) {
        read.setResult(result);
        byte[] value = result.value();
        bytes +=
                (long) Write.OVERHEAD_BYTES
                        + read.key().length
                        + (value == null ? 0 : value.length);
    }
}
