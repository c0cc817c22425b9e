package dev.logkv.engine.write;

import dev.logkv.Latencies.Cause;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.measure.Measures;
import dev.logkv.engine.measure.Stall;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.ReadSet;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.SpareCarriers;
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
 * transaction takes a <i>turn</i>, a period of priority, and announces its read set. Other writes
 * that may change that set wait for the end of the turn before they take the write lock.
 * Thread-safe.
 *
 * <p>Transactions that conflict with each other get their turns in order of arrival. The turns of
 * unrelated transactions overlap. A turn times out after a multiple of the time that the
 * transaction's earlier attempts took, so a slow transaction can finish, but a hung transaction
 * does not block writers forever.
 *
 * <p>A write waits only for the turns that had begun when it arrived, so a queue of transactions
 * cannot starve it. It may therefore be written during a later turn, and make one attempt of that
 * turn conflict. The guard affects only progress: every commit is still checked for conflicts.
 */
public final class StarvationGuard {

    /** The base timeout of a turn, to which the time for the transaction's attempts is added. */
    private static final long TURN_MILLIS_MIN = 100;

    /** The longest timeout of a turn. */
    private static final long TURN_MILLIS_MAX = 60_000;

    /**
     * The number of attempts that a turn's timeout allows for. An attempt may still conflict, or be
     * slower than the earlier attempts.
     */
    private static final int TURN_ATTEMPTS = 4;

    /** The most that a turn is extended for synced commits: several fsyncs on a slow disk. */
    private static final long SYNC_MILLIS_MAX = 5_000;

    /**
     * At the start of a turn, its owner pauses for up to 1/8 of the duration of one attempt, so
     * that writes in flight can finish.
     */
    private static final int SETTLE_DIVISOR = 8;

    /** The longest pause at the start of a turn: enough to wake a writer and fsync its write. */
    private static final long SETTLE_MILLIS_MAX = 50;

    /**
     * How often a waiting writer checks whether a turn is over, once the turn is past its deadline
     * but is being extended because its owner waits for an fsync.
     */
    private static final long POLL_MILLIS = 10;

    private static final long NOT_SYNCING = Long.MAX_VALUE;

    private final Scheduler scheduler;
    private final Measures measures;
    private final Health health;

    /** The queue of all waiting and running turns, keyed by order of arrival. */
    private final NavigableMap<Long, Turn> line = new ConcurrentSkipListMap<>();

    /** The running turns, oldest first. Replaced under the monitor, and read without allocating. */
    private volatile Turn[] begun = {};

    /** Set while the calling thread runs {@link #bypass}. */
    private final ThreadLocal<@Nullable Boolean> isBypassing = new ThreadLocal<>();

    /** The arrival number of the next turn. Guarded by this. */
    private long nextTicket;

    /** How long the latest finished turn took. */
    private volatile long latestTurnMillis = Long.MAX_VALUE;

    public StarvationGuard(Scheduler scheduler, Measures measures, Health health) {
        this.scheduler = scheduler;
        this.measures = measures;
        this.health = health;
    }

    /** The period in which one transaction has priority. Owned by the thread that began it. */
    public final class Turn implements AutoCloseable {

        private final Thread owner = Thread.currentThread();

        /** This turn's arrival number, which is its key in the queue of turns. */
        private final long ticket = nextTicket++;

        private final WrittenKeys writes;

        private long beganMillis;

        // The turn times out at endMillis, which synced commits can postpone up to lastMillis.
        private volatile long endMillis = Long.MAX_VALUE;
        private volatile long lastMillis = Long.MAX_VALUE;

        /**
         * When the owner's pending synced commit began, or {@code NOT_SYNCING}. The wait for the
         * disk does not count toward the turn's timeout.
         */
        private volatile long syncBeganMillis = NOT_SYNCING;

        private final CompletableFuture<@Nullable Void> served = new CompletableFuture<>();
        private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
        private volatile ReadSet reads;

        private Turn(ReadSet reads, WrittenKeys writes) {
            this.writes = writes;
            this.reads = reads;
        }

        /** Announces the read set of the last attempt, which must not be modified afterwards. */
        public void announce(ReadSet reads) {
            this.reads = reads;
        }

        /** Returns whether this turn has ended or timed out, or the store is closed. */
        public boolean isOver() {
            long now = scheduler.millis();
            return now >= lastMillis
                    || Math.min(now, syncBeganMillis) >= endMillis
                    || ended.isDone()
                    || health.isClosed();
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
            latestTurnMillis = Math.max(0, scheduler.millis() - beganMillis);
            ended.complete(null);
            served.complete(null);
            try {
                line.remove(ticket);
                publish(this);
            } catch (OutOfMemoryError e) {
                // Ignored, because a committed transaction must not throw. The turn may stay in the
                // queue, but it has ended, and so delays no writer.
            }
        }

        /**
         * Starts this turn's timeout, holds back new writers, and pauses so that writes that have
         * already passed the guard can finish. The pause is a fraction of {@code attemptMillis} or
         * of the previous turn's duration, whichever is shorter. {@code attemptMillis} alone can be
         * too high, because it was measured while other writers competed for the processors.
         */
        private void start(long attemptMillis) {
            long millis = TURN_MILLIS_MIN + TURN_ATTEMPTS * attemptMillis;
            beganMillis = scheduler.millis();
            endMillis = beganMillis + Math.min(millis, TURN_MILLIS_MAX);
            lastMillis = endMillis + SYNC_MILLIS_MAX;
            publish(this);
            served.complete(null);
            long settleMillis = Math.min(attemptMillis, latestTurnMillis) / SETTLE_DIVISOR;
            scheduler.pause(Math.min(settleMillis, SETTLE_MILLIS_MAX) * 1_000_000);
        }

        private boolean conflictsWith(Turn other) {
            return writes.mayChange(other.reads) || other.writes.mayChange(reads);
        }

        /**
         * Waits until this turn ends or times out. The owner may be a virtual thread, so {@link
         * SpareCarriers} ensures that it gets a carrier thread meanwhile.
         */
        private void await() {
            if (isOver()) {
                return;
            }
            try (Stall ignored = measures.stall(Cause.PRECEDENCE);
                    var unused = SpareCarriers.watch()) {
                // Block until the turn begins, so that the waiters of a long queue do not all poll.
                scheduler.await(served);
                long left;
                do {
                    left = Math.min(endMillis - scheduler.millis(), Scheduler.WATCH_MILLIS);
                } while (!scheduler.await(ended, left > 0 ? left : POLL_MILLIS) && !isOver());
            }
        }
    }

    /**
     * Repeats an attempt that reads and changes a key range, until it succeeds. Each turn is
     * preceded by an attempt without priority, whose duration sets the turn's timeout. A turn has
     * two attempts, because a write that has already passed the guard may make the first fail.
     */
    public void retry(BucketKey from, BucketKey to, BooleanSupplier attempt) {
        ReadSet reads = new ReadSet();
        reads.add(from, to);
        WrittenKeys writes = new WrittenKeys();
        writes.addPossible(from, to);
        for (long began = scheduler.millis(); !attempt.getAsBoolean(); began = scheduler.millis()) {
            try (Turn ignored = begin(reads, writes, scheduler.millis() - began)) {
                for (int i = 0; i < 2; i++) {
                    if (attempt.getAsBoolean()) {
                        return;
                    }
                }
            }
        }
    }

    /**
     * Waits for the turns of conflicting transactions that arrived earlier, and begins a turn.
     *
     * @param reads the expected read set, which must not be modified afterwards
     * @param writes the expected write set, which must not be modified afterwards
     * @param attemptMillis the duration of the slowest attempt so far
     */
    public Turn begin(ReadSet reads, WrittenKeys writes, long attemptMillis) {
        // Check the stack first. An overflow could leave a queued turn that neither begins nor
        // closes, and so blocks later turns.
        StackHeadroom.check();
        Turn own = null;
        try {
            synchronized (this) {
                own = new Turn(reads, writes);
                line.put(own.ticket, own);
            }
            // Wait for the earlier turns from newest to oldest. The end of a turn then wakes only
            // the next waiter, not the whole queue.
            for (Turn earlier : line.headMap(own.ticket, false).descendingMap().values()) {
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

    /** Adds a turn to {@link #begun}, and removes all turns that have ended. */
    private synchronized void publish(Turn changed) {
        List<Turn> turns = new ArrayList<>(Arrays.asList(begun));
        turns.add(changed);
        turns.removeIf(turn -> turn.ended.isDone());
        begun = turns.toArray(new Turn[0]);
    }

    /**
     * Runs a write without waiting for any turn. Use it if the calling thread holds a lock that a
     * turn's owner may need.
     */
    public void bypass(Runnable write) {
        isBypassing.set(true);
        try {
            write.run();
        } finally {
            isBypassing.set(null);
        }
    }

    /** Returns whether a transaction has a turn. If not, {@link #giveWay} does nothing. */
    boolean hasTurn() {
        return begun.length > 0;
    }

    /** Returns the turn of the calling thread, or null if it has none. Does not allocate. */
    public @Nullable Turn own() {
        for (Turn turn : begun) {
            if (turn.owner == Thread.currentThread() && !turn.ended.isDone()) {
                return turn;
            }
        }
        return null;
    }

    /**
     * Waits for the turns of other threads whose read sets a mutation may change. The owner of a
     * turn waits only for older turns, so two owners never wait for each other. Runs on the
     * writer's thread, outside the write lock.
     */
    void giveWay(Mutation mutation) {
        for (Turn turn : begun) {
            if (turn.isOver()) {
                continue;
            }
            if (turn.owner == Thread.currentThread() || isBypassing.get() != null) {
                return;
            }
            if (WrittenKeys.mayChange(mutation, turn.reads)) {
                turn.await();
            }
        }
    }

    /** Like {@link #giveWay(Mutation)}, for a single put or delete. */
    void giveWay(byte kind, int bucket, byte[] key) {
        giveWay(new Mutation.Single(kind, bucket, key, Mutation.NO_VALUE, 0));
    }
}
