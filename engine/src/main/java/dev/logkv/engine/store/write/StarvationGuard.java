package dev.logkv.engine.store.write;

import dev.logkv.Latencies.Cause;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.measure.Stall;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.ReadSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives priority to starved transactions, which have repeatedly lost conflicts. A starved
 * transaction takes a <i>grant</i>, a period of priority, and announces its read set. Other writes
 * that may change that set wait for the end of the grant before they take the write lock.
 * Thread-safe.
 *
 * <p>Transactions that conflict with each other get their grants in order of arrival. The grants of
 * unrelated transactions overlap. A grant times out after a multiple of the time that the
 * transaction's earlier attempts took, so a slow transaction can finish, but a hung transaction
 * does not block writers forever.
 *
 * <p>A write waits only for the grants that had begun when it arrived, so a queue of transactions
 * cannot starve it. It may therefore be written during a later grant, and make one attempt of that
 * grant conflict. The guard affects only progress: every commit is still checked for conflicts.
 */
public final class StarvationGuard {

    /** The base timeout of a grant, to which the time for the transaction's attempts is added. */
    private static final long GRANT_MILLIS_MIN = 100;

    /** The longest timeout of a grant. */
    private static final long GRANT_MILLIS_MAX = 60_000;

    /**
     * The number of attempts that a grant's timeout allows for. An attempt may still conflict, or
     * be slower than the earlier attempts.
     */
    private static final int GRANT_ATTEMPTS = 4;

    /** The most that a grant is extended for synced commits: several fsyncs on a slow disk. */
    private static final long SYNC_MILLIS_MAX = 5_000;

    /**
     * At the start of a grant, its owner pauses for up to 1/8 of the duration of one attempt, so
     * that writes in flight can finish.
     */
    private static final int SETTLE_DIVISOR = 8;

    /** The longest pause at the start of a grant: enough to wake a writer and fsync its write. */
    private static final long SETTLE_MILLIS_MAX = 50;

    /**
     * How often a waiting writer checks whether a grant is over, once the grant is past its
     * deadline but is being extended because its owner waits for an fsync.
     */
    private static final long POLL_MILLIS = 10;

    private static final long NOT_SYNCING = Long.MAX_VALUE;

    private final Scheduler scheduler;
    private final Measures measures;
    private final Health health;

    /** The queue of all waiting and running grants, keyed by order of arrival. */
    private final NavigableMap<Long, Grant> line = new ConcurrentSkipListMap<>();

    /**
     * The running grants, oldest first. Replaced under the monitor, and read without allocating.
     */
    private volatile Grant[] begun = {};

    /** Set while the calling thread runs {@link #bypass}. */
    private final ThreadLocal<@Nullable Boolean> isBypassing = new ThreadLocal<>();

    /** The arrival number of the next grant. Guarded by this. */
    private long nextTicket;

    /** How long the latest finished grant took. */
    private volatile long latestGrantMillis = Long.MAX_VALUE;

    public StarvationGuard(Scheduler scheduler, Measures measures, Health health) {
        this.scheduler = scheduler;
        this.measures = measures;
        this.health = health;
    }

    /** The period in which one transaction has priority. Owned by the thread that began it. */
    public final class Grant implements AutoCloseable {

        private final Thread owner = Thread.currentThread();

        /** This grant's arrival number, which is its key in the queue of grants. */
        private final long ticket = nextTicket++;

        private final WrittenKeys writes;

        private long beganMillis;

        // The grant times out at endMillis, which synced commits can postpone up to lastMillis.
        private volatile long endMillis = Long.MAX_VALUE;
        private volatile long lastMillis = Long.MAX_VALUE;

        /**
         * When the owner's pending synced commit began, or {@code NOT_SYNCING}. The wait for the
         * disk does not count toward the grant's timeout.
         */
        private volatile long syncBeganMillis = NOT_SYNCING;

        private final CompletableFuture<@Nullable Void> served = new CompletableFuture<>();
        private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
        private volatile ReadSet reads;

        private Grant(ReadSet reads, WrittenKeys writes) {
            this.writes = writes;
            this.reads = reads;
        }

        /** Announces the read set of the last attempt, which must not be modified afterwards. */
        public void announce(ReadSet reads) {
            this.reads = reads;
        }

        /** Returns whether this grant has ended or timed out, or the store is closed. */
        public boolean isOver() {
            long now = scheduler.millis();
            return now >= lastMillis
                    || Math.min(now, syncBeganMillis) >= endMillis
                    || ended.isDone()
                    || health.isClosed();
        }

        /** Pauses this grant's clock for a synced commit, until {@link #endSync}. */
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
            latestGrantMillis = Math.max(0, scheduler.millis() - beganMillis);
            ended.complete(null);
            served.complete(null);
            try {
                line.remove(ticket);
                publish(this);
            } catch (OutOfMemoryError e) {
                // Ignored, because a committed transaction must not throw. The grant may stay in
                // the
                // queue, but it has ended, and so delays no writer.
            }
        }

        /**
         * Starts this grant's timeout, holds back new writers, and pauses so that writes that have
         * already passed the guard can finish. The pause is a fraction of {@code attemptMillis} or
         * of the previous grant's duration, whichever is shorter. {@code attemptMillis} alone can
         * be too high, because it was measured while other writers competed for the processors.
         */
        private void start(long attemptMillis) {
            long millis = GRANT_MILLIS_MIN + GRANT_ATTEMPTS * attemptMillis;
            beganMillis = scheduler.millis();
            endMillis = beganMillis + Math.min(millis, GRANT_MILLIS_MAX);
            lastMillis = endMillis + SYNC_MILLIS_MAX;
            publish(this);
            served.complete(null);
            long settleMillis = Math.min(attemptMillis, latestGrantMillis) / SETTLE_DIVISOR;
            scheduler.pause(Math.min(settleMillis, SETTLE_MILLIS_MAX) * 1_000_000);
        }

        private boolean conflictsWith(Grant other) {
            return writes.mayChange(other.reads) || other.writes.mayChange(reads);
        }

        /** Waits until this grant ends or times out. */
        private void await() {
            if (isOver()) {
                return;
            }
            try (Stall ignored = measures.stall(Cause.PRECEDENCE)) {
                // Block until the grant begins, so that the waiters of a long queue do not all
                // poll.
                scheduler.await(served);
                long left;
                do {
                    left = Math.min(endMillis - scheduler.millis(), Scheduler.WATCH_MILLIS);
                } while (!scheduler.await(ended, left > 0 ? left : POLL_MILLIS) && !isOver());
            }
        }
    }

    /**
     * Repeats an attempt that reads and changes a key range, until it succeeds. Each grant is
     * preceded by an attempt without priority, whose duration sets the grant's timeout. A grant has
     * two attempts, because a write that has already passed the guard may make the first fail.
     */
    public void retry(BucketKey from, BucketKey to, BooleanSupplier attempt) {
        ReadSet reads = new ReadSet();
        reads.add(from, to);
        WrittenKeys writes = new WrittenKeys();
        writes.addPossible(from, to);
        for (long began = scheduler.millis(); !attempt.getAsBoolean(); began = scheduler.millis()) {
            try (Grant ignored = begin(reads, writes, scheduler.millis() - began)) {
                for (int i = 0; i < 2; i++) {
                    if (attempt.getAsBoolean()) {
                        return;
                    }
                }
            }
        }
    }

    /**
     * Waits for the grants of conflicting transactions that arrived earlier, and begins a grant.
     *
     * @param reads the expected read set, which must not be modified afterwards
     * @param writes the expected write set, which must not be modified afterwards
     * @param attemptMillis the duration of the slowest attempt so far
     */
    public Grant begin(ReadSet reads, WrittenKeys writes, long attemptMillis) {
        // Check the stack first. An overflow could leave a queued grant that neither begins nor
        // closes, and so blocks later grants.
        StackHeadroom.check();
        Grant own = null;
        try {
            synchronized (this) {
                own = new Grant(reads, writes);
                line.put(own.ticket, own);
            }
            // Wait for the earlier grants from newest to oldest. The end of a grant then wakes only
            // the next waiter, not the whole queue.
            for (Grant earlier : line.headMap(own.ticket, false).descendingMap().values()) {
                if (earlier.conflictsWith(own)) {
                    earlier.await();
                }
            }
            own.start(attemptMillis);
            return own;
        } catch (Throwable failure) {
            if (own != null) {
                own.close();
            }
            throw failure;
        }
    }

    /** Adds a grant to {@link #begun}, and removes all grants that have ended. */
    private synchronized void publish(Grant changed) {
        List<Grant> grants = new ArrayList<>(Arrays.asList(begun));
        grants.add(changed);
        grants.removeIf(grant -> grant.ended.isDone());
        begun = grants.toArray(new Grant[0]);
    }

    /**
     * Runs a write without waiting for any grant. Use it if the calling thread holds a lock that a
     * grant's owner may need.
     */
    public void bypass(Runnable write) {
        isBypassing.set(true);
        try {
            write.run();
        } finally {
            isBypassing.set(null);
        }
    }

    /** Returns whether a transaction has a grant. If not, {@link #giveWay} does nothing. */
    boolean hasGrant() {
        return begun.length > 0;
    }

    /** Returns the grant of the calling thread, or null if it has none. Does not allocate. */
    public @Nullable Grant own() {
        for (Grant grant : begun) {
            if (grant.owner == Thread.currentThread() && !grant.ended.isDone()) {
                return grant;
            }
        }
        return null;
    }

    /**
     * Waits for the grants of other threads whose read sets a mutation may change. The owner of a
     * grant waits only for older grants, so two owners never wait for each other. Runs on the
     * writer's thread, outside the write lock.
     */
    void giveWay(Mutation mutation) {
        for (Grant grant : begun) {
            if (grant.isOver()) {
                continue;
            }
            if (grant.owner == Thread.currentThread() || isBypassing.get() != null) {
                return;
            }
            if (WrittenKeys.mayChange(mutation, grant.reads)) {
                grant.await();
            }
        }
    }

    /** Like {@link #giveWay(Mutation)}, for a single put or delete. */
    void giveWay(byte kind, int bucket, byte[] key) {
        giveWay(new Mutation.Single(kind, bucket, key, Mutation.NO_VALUE, 0));
    }
}
