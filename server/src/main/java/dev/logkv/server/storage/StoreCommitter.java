package dev.logkv.server.storage;

import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.engine.serving.ServingBatch;
import dev.logkv.engine.serving.ServingBucket;
import dev.logkv.engine.serving.Upkeep;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Headroom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The committer of a standalone server: writes each commit as one batch, on the calling thread. */
public final class StoreCommitter implements Committer {
    private final LogKV store;
    private final Durability durability;
    private final Headroom headroom;
    private final Upkeep upkeep;

    public StoreCommitter(LogKV store, Durability durability) {
        this(store, durability, new Upkeep());
    }

    public StoreCommitter(LogKV store, Durability durability, Upkeep upkeep) {
        this.upkeep = upkeep;
        this.store = store;
        this.durability = durability;
        headroom = new Headroom(store::headroomBytes);
    }

    @Override
    public long bytesMax() {
        return LogKV.BATCH_BYTES_MAX;
    }

    @Override
    public boolean hasRoomFor(long bytes) {
        return headroom.hasRoomFor(bytes);
    }

    @Override
    public boolean syncs() {
        return durability == Durability.SYNC;
    }

    @Override
    public long writeDelayMillis() {
        try {
            return ((ServingBucket) store.bucket("")).writeDelay().toMillis();
        } catch (IllegalStateException _) {
            return 0; // the store is closed, which the commands report
        }
    }

    @Override
    public CompletableFuture<@Nullable Void> commit(Effects effects) {
        try {
            headroom.count(effects);
            if (!effects.buckets().isEmpty() && effects.isUpkeep()) {
                upkeep.write(store, () -> write(effects));
            } else if (!effects.buckets().isEmpty()) {
                var _ = write(effects);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            headroom.invalidate();
            return CompletableFuture.<@Nullable Void>failedFuture(e);
        }
        return CompletableFuture.<@Nullable Void>completedFuture(null);
    }

    /** Writes the changes, and returns their number. */
    private long write(Effects effects) {
        long count = 0;
        List<Bucket> buckets = new ArrayList<>();
        for (Effects.Changes changes : effects.buckets()) {
            buckets.add(store.bucket(changes.bucket()));
            count += changes.deletedRanges().size() + changes.writes().size();
        }
        store.write(
                batch -> {
                    ((ServingBatch) batch).deferThrottling();
                    if (!effects.grows()) {
                        batch.useDeletionReserve();
                    }
                    for (int i = 0; i < buckets.size(); i++) {
                        effects.buckets().get(i).addTo(batch, buckets.get(i));
                    }
                },
                durability);
        return count;
    }
}
