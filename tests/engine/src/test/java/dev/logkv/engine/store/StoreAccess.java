package dev.logkv.engine.store;

import dev.logkv.Batch;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.store.write.Mutation;
import dev.logkv.engine.store.write.PendingWrite;
import dev.logkv.engine.store.write.PriorityAccess;
import dev.logkv.engine.store.write.Take;
import dev.logkv.engine.store.write.Update;
import dev.logkv.testkit.crash.QueuedWrite;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Gives tests access to store internals. For example, one thread can queue several writes for group
 * commit, which takes several threads through the public API.
 */
public final class StoreAccess {

    private StoreAccess() {}

    /** Queues a durable write without waiting for it. */
    public static QueuedWrite submit(LogKV db, Consumer<? super Batch> operations) {
        Store store = (Store) db;
        BatchBuilder batch = BatchBuilder.of(store.parts());
        operations.accept(batch);
        return new Queued(store.parts().groupCommit().submit(batch.finish()));
    }

    /**
     * Queues a transaction's commit. The caller closes the transaction when the commit completes.
     */
    public static QueuedWrite submit(LogKV db, Transaction transaction) {
        return new Queued(
                ((Store) db)
                        .parts()
                        .groupCommit()
                        .submit(((StoreTransaction) transaction).finish()));
    }

    /** Queues a durable update of a key in the default bucket. */
    public static QueuedWrite submitUpdate(LogKV db, byte[] key, Update.Rule rule) {
        StoreParts parts = ((Store) db).parts();
        return submit(
                db,
                new Update(parts.readPath(), () -> {}, CatalogLayout.DEFAULT_ID, key, rule, null));
    }

    /** Queues the durable removal of the default bucket's first entry, which a consumer sees. */
    public static QueuedWrite submitTake(LogKV db, Consumer<Entry> consumer) {
        StoreParts parts = ((Store) db).parts();
        Predicate<Entry> any =
                first -> {
                    consumer.accept(first);
                    return true;
                };
        return submit(
                db,
                new Take(parts.readPath(), () -> {}, CatalogLayout.DEFAULT_ID, Range.all(), any));
    }

    private static QueuedWrite submit(LogKV db, Mutation mutation) {
        return new Queued(((Store) db).parts().groupCommit().submit(mutation));
    }

    /** Returns whether the calling thread's transaction has priority over other writers. */
    public static boolean hasPriority(LogKV db) {
        return PriorityAccess.hasPriority(((Store) db).parts().isolation().starvationGuard());
    }

    /** Returns a hold at the current start of the log, without writing its file. */
    public static Hold holdOnLog(LogKV db, String name) {
        StoreParts parts = ((Store) db).parts();
        return Hold.create(
                name,
                parts.state().view().segments()[0].header().storeId(),
                Hold.NO_BRANCH,
                LogPosition.at(parts.tables().version().log()),
                parts.environment().clock().millis());
    }

    private record Queued(PendingWrite write, CompletableFuture<?> acknowledged)
            implements QueuedWrite {

        Queued(PendingWrite write) {
            this(write, write.answer().done().thenApply(ignored -> write.answer().get()));
        }

        @Override
        public long lastSequence() {
            return write.lastSequence();
        }
    }
}
