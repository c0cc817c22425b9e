package dev.logkv.engine.write;

import dev.logkv.Latencies.Cause;
import dev.logkv.engine.measure.Measures;
import dev.logkv.engine.measure.Stall;
import dev.logkv.engine.read.ReadSet;
import dev.logkv.engine.task.Scheduler;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Gives priority to a starved transaction, one that has repeatedly lost conflicts. The transaction
 * announces its read set, and other writes that may change it wait briefly before they take the
 * write lock. One transaction at a time has priority. Thread-safe.
 */
public final class StarvationGuard {

    /** The longest that a transaction has priority, excluding its waits for synced commits. */
    private static final long MILLIS_MAX = 100;

    /** The limit including those waits: several fsyncs on a slow disk. */
    private static final long MILLIS_MAX_IN_ALL = 5_000;

    /** The polling interval while the end of a turn is unknown. */
    private static final long POLL_MILLIS = 10;

    private static final long NOT_SYNCING = Long.MAX_VALUE;

    private final Scheduler scheduler;
    private final Measures measures;

    /** The current turn, or null. */
    private volatile @Nullable Turn turn;

    /** The number of turns so far. */
    private volatile long turns;

    /** Completes when the last thread that has asked for a turn gets it. Guarded by this. */
    private @Nullable CompletableFuture<@Nullable Void> lastInLine;

    public StarvationGuard(Scheduler scheduler, Measures measures) {
        this.scheduler = scheduler;
        this.measures = measures;
    }

    /** The period in which one transaction has priority. Owned by the thread that began it. */
    public final class Turn implements AutoCloseable {

        private final Thread owner = Thread.currentThread();
        private final long lastMillis = scheduler.millis() + MILLIS_MAX_IN_ALL;
        private volatile long endMillis = scheduler.millis() + MILLIS_MAX;

        /** When the pending synced commit began. Its wait for the disk does not use up the turn. */
        private volatile long syncBeganMillis = NOT_SYNCING;

        private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
        private volatile ReadSet reads;

        private Turn(ReadSet reads) {
            this.reads = reads;
        }

        /** Announces the read set of the last attempt, which must not be modified afterwards. */
        public void announce(ReadSet reads) {
            this.reads = reads;
        }

        /** Returns whether this turn has timed out, so that other writers no longer wait. */
        public boolean isOver() {
            long now = scheduler.millis();
            return now >= lastMillis || Math.min(now, syncBeganMillis) >= endMillis;
        }

        /** Pauses this turn's clock for a synced commit, until {@link #endSync}. */
        void beginSync() {
            syncBeganMillis = scheduler.millis();
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // only the owner writes
        void endSync() {
            endMillis += scheduler.millis() - syncBeganMillis;
            syncBeganMillis = NOT_SYNCING;
        }

        @Override
        public void close() {
            synchronized (StarvationGuard.this) {
                if (turn == this) {
                    turn = null;
                }
            }
            ended.complete(null);
        }

        private void await() {
            try (Stall ignored = measures.stall(Cause.PRECEDENCE)) {
                long left = endMillis - scheduler.millis();
                while (!scheduler.await(ended, Math.max(1, left)) && !isOver()) {
                    left = POLL_MILLIS;
                }
            }
        }
    }

    /**
     * Waits until no other transaction has priority, and begins a turn. Callers stand in line, and
     * only the first watches the current turn. Otherwise the end of each turn would wake all of
     * them.
     *
     * @param reads the read set of the last attempt, which must not be modified afterwards
     */
    public Turn begin(ReadSet reads) {
        CompletableFuture<@Nullable Void> served = new CompletableFuture<>();
        CompletableFuture<@Nullable Void> ahead;
        synchronized (this) {
            ahead = lastInLine;
            lastInLine = served;
        }
        try {
            // The line may be long. If it stops moving, a thread in it has been lost.
            long seen = -1;
            while (ahead != null && seen != turns && !ahead.isDone()) {
                seen = turns;
                scheduler.await(ahead, 2 * MILLIS_MAX_IN_ALL);
            }
            return take(reads);
        } finally {
            served.complete(null);
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // under the monitor
    private Turn take(ReadSet reads) {
        while (true) {
            Turn present;
            synchronized (this) {
                present = turn;
                if (present == null || present.isOver()) {
                    Turn own = new Turn(reads);
                    turn = own;
                    turns++;
                    return own;
                }
            }
            present.await();
        }
    }

    /** Returns whether a transaction has a turn. If not, {@link #giveWay} does nothing. */
    boolean hasTurn() {
        return turn != null;
    }

    /** Returns the turn of the calling thread, or null if it has none. */
    public @Nullable Turn own() {
        Turn present = turn;
        return present != null && present.owner == Thread.currentThread() ? present : null;
    }

    /**
     * Waits if a mutation may change the read set of another thread's priority transaction. Runs on
     * the writer's thread, with no lock held.
     */
    void giveWay(Mutation mutation) {
        Turn present = turn;
        if (present == null || present.isOver() || present.owner == Thread.currentThread()) {
            return;
        }
        WrittenKeys written = new WrittenKeys();
        mutation.addKeys(written);
        if (written.mayChange(present.reads)) {
            present.await();
        }
    }

    /** Like {@link #giveWay(Mutation)}, for a single put or delete. */
    void giveWay(byte kind, int bucket, byte[] key) {
        giveWay(new Mutation.Single(kind, bucket, key, Mutation.NO_VALUE, 0));
    }
}
