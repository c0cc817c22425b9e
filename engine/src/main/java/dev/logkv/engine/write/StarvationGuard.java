package dev.logkv.engine.write;

import dev.logkv.Latencies.Cause;
import dev.logkv.engine.measure.Measures;
import dev.logkv.engine.measure.Stall;
import dev.logkv.engine.read.ReadSet;
import dev.logkv.engine.task.Scheduler;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets a transaction through that others were always faster than. It announces what it reads, and
 * other writes to that wait before they begin: for a moment only, and with no lock held. One
 * transaction at a time has precedence.
 */
public final class StarvationGuard {

    /** For how long one transaction has precedence at most, beside what the device takes. */
    private static final long MILLIS_MAX = 100;

    /** The same with that: several syncs of a slow device. */
    private static final long MILLIS_MAX_IN_ALL = 5_000;

    /** When to look again whether a turn is over whose end is not known. */
    private static final long LOOK_MILLIS = 10;

    private static final long NOT_AT_DEVICE = Long.MAX_VALUE;

    private final Scheduler scheduler;
    private final Measures measures;

    /** Who has precedence, or null; a writer looks here before {@link #giveWay}. */
    volatile @Nullable Turn turn;

    public StarvationGuard(Scheduler scheduler, Measures measures) {
        this.scheduler = scheduler;
        this.measures = measures;
    }

    /** The precedence of one transaction, on the thread that has begun it. */
    public final class Turn implements AutoCloseable {

        private final Thread owner = Thread.currentThread();
        private final long lastMillis = scheduler.millis() + MILLIS_MAX_IN_ALL;
        private volatile long endMillis = scheduler.millis() + MILLIS_MAX;

        /** Since when a commit waits for the device, for which the transaction can do nothing. */
        private volatile long atDeviceMillis = NOT_AT_DEVICE;

        private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
        private volatile ReadSet reads;

        private Turn(ReadSet reads) {
            this.reads = reads;
        }

        /** Announces what the last attempt has read. It must not change any more. */
        public void announce(ReadSet reads) {
            this.reads = reads;
        }

        /** Returns whether others have stopped waiting. */
        public boolean isOver() {
            long now = scheduler.millis();
            return now >= lastMillis || Math.min(now, atDeviceMillis) >= endMillis;
        }

        /** Says that what comes now takes as long as the device does, until {@link #isDone}. */
        void isAtDevice() {
            atDeviceMillis = scheduler.millis();
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // by the owner alone
        void isDone() {
            endMillis += scheduler.millis() - atDeviceMillis;
            atDeviceMillis = NOT_AT_DEVICE;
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
            try (Stall _ = measures.stall(Cause.PRECEDENCE)) {
                long left = endMillis - scheduler.millis();
                while (!scheduler.await(ended, Math.max(1, left)) && !isOver()) {
                    left = LOOK_MILLIS;
                }
            }
        }
    }

    /**
     * Waits for a turn and begins it.
     *
     * @param reads what the last attempt has read. It must not change any more
     */
    public Turn begin(ReadSet reads) {
        while (true) {
            Turn present;
            synchronized (this) {
                present = turn;
                if (present == null || present.isOver()) {
                    Turn own = new Turn(reads);
                    turn = own;
                    return own;
                }
            }
            present.await();
        }
    }

    /** Returns the turn of the calling thread, or null if it has none. */
    @Nullable Turn own() {
        Turn present = turn;
        return present != null && present.owner == Thread.currentThread() ? present : null;
    }

    /**
     * Waits if a write may change what somebody else with precedence reads. On the thread that
     * writes, without a lock.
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

    /** Does the same for a put or a delete. */
    void giveWay(byte kind, int bucket, byte[] key) {
        giveWay(new Mutation.Single(kind, bucket, key, Mutation.NO_VALUE, 0));
    }
}
