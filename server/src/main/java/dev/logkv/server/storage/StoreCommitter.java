package dev.logkv.server.storage;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The committer of a standalone server: writes each round as one batch, on the calling thread. */
public final class StoreCommitter implements Committer {

    /** The free space is measured again after this time, or after {@link #MEASURE_AFTER_BYTES}. */
    private static final long MEASURE_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long MEASURE_AFTER_BYTES = 1 << 20;

    private final LogKV store;
    private final Durability durability;
    private long headroomBytes;
    private long writtenBytes;
    private long measuredNanos;

    /** Updated by every round, which saves reading the clock for every command. */
    private boolean stale;

    public StoreCommitter(LogKV store, Durability durability) {
        this.store = store;
        this.durability = durability;
        measure();
    }

    @Override
    public long bytesMax() {
        return LogKV.BATCH_BYTES_MAX;
    }

    @Override
    public boolean hasRoomFor(long bytes) {
        // A batch that is larger than a log segment needs a little more than twice its size.
        long needed = 2 * bytes + bytes / 2;
        if (stale || (writtenBytes > 0 && needed > headroomBytes - writtenBytes)) {
            measure();
        }
        return needed <= headroomBytes - writtenBytes;
    }

    @Override
    public CompletableFuture<@Nullable Void> commit(Effects effects) {
        stale |=
                writtenBytes >= MEASURE_AFTER_BYTES
                        || System.nanoTime() - measuredNanos >= MEASURE_AFTER_NANOS;
        if (!effects.buckets().isEmpty()) {
            try {
                if (stale) {
                    measure(); // on a full disk, this also starts to reclaim what was deleted
                }
                write(effects);
                writtenBytes += effects.bytes();
            } catch (RuntimeException | OutOfMemoryError e) {
                stale = true;
                return CompletableFuture.<@Nullable Void>failedFuture(e);
            }
        }
        return CompletableFuture.<@Nullable Void>completedFuture(null);
    }

    private void write(Effects effects) {
        List<Bucket> buckets = new ArrayList<>();
        for (Effects.Changes changes : effects.buckets()) {
            buckets.add(store.bucket(changes.bucket()));
        }
        store.write(
                batch -> {
                    if (!effects.grows()) {
                        batch.useDeletionReserve();
                    }
                    for (int i = 0; i < buckets.size(); i++) {
                        add(batch, buckets.get(i), effects.buckets().get(i));
                    }
                },
                durability);
    }

    private static void add(Batch batch, Bucket bucket, Effects.Changes changes) {
        for (Range range : changes.deletedRanges()) {
            batch.deleteRange(bucket, range);
        }
        for (Write write : changes.writes()) {
            byte[] value = write.value();
            if (value == null) {
                batch.delete(bucket, write.key());
            } else if (write.deadline() == Write.NO_DEADLINE) {
                batch.put(bucket, write.key(), value);
            } else {
                batch.put(bucket, write.key(), value, Instant.ofEpochMilli(write.deadline()));
            }
        }
    }

    private void measure() {
        headroomBytes = store.headroomBytes();
        writtenBytes = 0;
        stale = false;
        measuredNanos = System.nanoTime();
    }
}
