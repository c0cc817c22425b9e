package dev.logkv.server.lane;

import dev.logkv.LogKV;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.server.keyspace.Census;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.ForeignData;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.rank.RankView;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Splitting;
import dev.logkv.server.spi.Splitting.Leftovers;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Overlay;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a shard split on the shard's leader. It counts the keys of the slots that move (a
 * {@link Census}), so that both halves start with exact counts; commits the split as a round; and
 * then, in each half, deletes the {@link ForeignData}.
 *
 * <p>A background thread does the reading, and {@link #sweep} does the writing. All state that is
 * needed to resume is in the store, so a new leader can continue the work.
 */
final class Splitter implements Chore {
    private record StepResult(int keys, List<Effects.Changes> deletions) {}

    private final Workspace work;
    private final Keyspace keyspace;
    private final LogKV store;
    private final Splitting shard;
    private @Nullable Census census;
    private @Nullable CompletableFuture<StepResult> loading;

    Splitter(Workspace work, Splitting shard) {
        this.work = work;
        this.shard = shard;
        keyspace = work.keyspace();
        store = Objects.requireNonNull(work.backend().store());
    }

    /** Takes the next step, unless the round has other writes. */
    @Override
    public boolean sweep(Dispatcher dispatcher) {
        if (shard.leftovers() == Leftovers.NONE && shard.wanted() == null) {
            distrust();
        } else if (keyspace.overlay().bytes() == 0 && (loading == null || loading.isDone())) {
            CacheOnly.suspend(() -> {
                if (!dispatcher.runInternal(this::step)) {
                    distrust();
                }
            });
        }
        return loading == null
                && !keyspace.overlay().isRoundFull()
                && shard.leftovers() == Leftovers.DATA
                && keyspace.overlay().bytes() > 0;
    }

    /** Discards the census and any background step, so that the current phase starts over. */
    @Override
    public void distrust() {
        if (census != null) {
            census.end(loading);
        }
        census = null;
        loading = null;
    }

    private void step() {
        StepResult result = loading == null ? null : loading.join();
        loading = null;
        if (result != null) {
            shard.addProgress(result.keys());
        }
        switch (shard.leftovers()) {
            case COUNTED_DATA -> count(keyspace.slots(), this::correctCounts);
            case DATA -> dropForeignData(result);
            case NONE -> {
                SlotRange wanted = shard.wanted();
                if (wanted != null) {
                    count(wanted, counts -> split(wanted, counts));
                }
            }
        }
    }

    private void count(SlotRange slots, Consumer<Database.Counts> onResult) {
        Census current = census;
        if (current == null || !current.slots().equals(slots)) {
            distrust();
            census = new Census(keyspace, new Overlay(store, Long.MAX_VALUE), slots);
        } else if (!current.isComplete()) {
            load(() -> new StepResult(current.advance(), List.of()));
        } else {
            Database.Counts counts = current.result();
            distrust();
            if (counts != null) {
                onResult.accept(counts);
            }
        }
    }

    private void correctCounts(Database.Counts counts) {
        Census.conclude(keyspace, counts);
        setLeftovers(Leftovers.DATA);
    }

    private void split(SlotRange slots, Database.Counts counts) {
        String objection = keyspace.objectionToSplit();
        if (objection != null) {
            shard.abandon(objection);
            return;
        }
        Keyspace child = fork();
        Census.conclude(child, counts);
        Census.conclude(keyspace, keyspace.database(0).counts().minus(counts));
        shard.splitWithRound(slots, child.overlay().drain().buckets());
        keyspace.overlay().markRoundFull();
    }

    private void dropForeignData(@Nullable StepResult result) {
        if (result == null) {
            Keyspace own = fork();
            load(() -> findDeletions(own));
        } else if (result.keys() == 0) {
            setLeftovers(Leftovers.NONE);
        } else {
            for (Effects.Changes changes : result.deletions()) {
                BucketView bucket = keyspace.overlay().bucket(changes.bucket());
                changes.deletedRanges().forEach(bucket::deleteRange);
                changes.writes().forEach(write -> bucket.delete(write.key()));
            }
        }
    }

    private StepResult findDeletions(Keyspace own) {
        try {
            return new StepResult(
                    ForeignData.dropSome(own, work.roundBytesMax() / 2),
                    own.overlay().drain().buckets());
        } finally {
            own.overlay().drain(); // closes its cursors after a failure
        }
    }

    private void setLeftovers(Leftovers leftovers) {
        keyspace.overlay()
                .bucket(Replica.STATE_BUCKET)
                .put(Text.bytes(Leftovers.KEY), leftovers.encode());
    }

    private Keyspace fork() {
        var overlay = new Overlay(store, Long.MAX_VALUE);
        overlay.begin();
        return keyspace.fork(RankView.NONE).apply(overlay);
    }

    private void load(Supplier<StepResult> step) {
        Executor loader = work.loaders().followedBy(work.lane()::scheduleSweep);
        loading = CompletableFuture.supplyAsync(step, loader);
    }
}
