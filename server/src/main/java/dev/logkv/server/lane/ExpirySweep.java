package dev.logkv.server.lane;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.node.Ticker;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.type.hash.HashValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Deletes expired keys that no command touches, and the expired fields of hashes. It skips what it
 * cannot read or delete, and tries that again every minute.
 *
 * <p>A run does not normally wait for the disk. It skips the keys that miss the cache, and loader
 * threads <i>rehearse</i> their deletions: a dry run that brings the data into the cache. The sweep
 * continues when the loaders have finished.
 *
 * <p>Each run also finds the next deadline, and the keyspace records the deadlines that commands
 * set. Until the earliest deadline has passed, the expiry index is read only once a second.
 */
final class ExpirySweep implements Chore {

    private static final long RETRY_MILLIS = 60_000;

    /**
     * How far ahead a run searches for the next deadline. This exceeds the interval between runs,
     * even on an idle server.
     */
    private static final long LOOKAHEAD_MILLIS = 2 * Ticker.IDLE_MILLIS;

    /**
     * The most keys per run. It is twice the number of commands in a round, so that expiry keeps up
     * with clients that set a deadline with every command.
     */
    private static final int KEYS_MAX = 2048;

    /**
     * A run ends after this many cache misses, which leaves half of the loader threads to the
     * clients.
     */
    private static final int MISSES_MAX = Loaders.THREADS_MAX / 2;

    /**
     * After this many consecutive runs that missed the cache and deleted nothing, the next run
     * blocks on its disk reads.
     */
    private static final int FUTILE_RUNS_MAX = 4;

    private final Workspace work;
    private final Keyspace keyspace;

    /** For each database, the position in its expiry index up to which entries are skipped. */
    private final byte[][] skipped = new byte[Keyspace.DATABASES][];

    private long retriedMillis;
    private long previousRunMillis;
    private int nextDatabase;
    private int visited;
    private long nameBytes;

    /** Whether the latest run has stopped at one of its limits, so that expired keys may remain. */
    private boolean interrupted;

    /** The loader tasks for the current run's cache misses. */
    private final List<Runnable> reads = new ArrayList<>();

    private boolean isReading;
    private int futileRuns;

    ExpirySweep(Workspace work) {
        this.work = work;
        keyspace = work.keyspace();
        Arrays.fill(skipped, Bytes.EMPTY);
    }

    /** Deletes a bounded number of expired keys, and returns whether more work remains. */
    @Override
    public boolean sweep(Dispatcher dispatcher) {
        boolean hasMore = !isReading && isDue() && run(dispatcher);
        if (keyspace.earliestDeadline() < keyspace.now() + LOOKAHEAD_MILLIS) {
            work.ticker().keepBusy();
        }
        return hasMore;
    }

    /**
     * Makes the next sweep read the expiry index, which may have deadlines that this lane has not
     * seen.
     */
    @Override
    public void distrust() {
        keyspace.noteDeadline(0);
    }

    private boolean isDue() {
        return interrupted
                || !reads.isEmpty()
                || keyspace.earliestDeadline() < keyspace.now()
                || Math.abs(keyspace.now() - previousRunMillis) >= Ticker.IDLE_MILLIS;
    }

    private boolean run(Dispatcher dispatcher) {
        keyspace.forgetDeadlines();
        reads.clear();
        if (futileRuns < FUTILE_RUNS_MAX) {
            sweepAll(dispatcher);
        } else {
            work.parking().readInline(() -> sweepAll(dispatcher));
        }
        futileRuns = reads.isEmpty() || keyspace.overlay().bytes() > 0 ? 0 : futileRuns + 1;
        if (reads.isEmpty()) {
            return interrupted;
        }
        work.loaders().add(new Loaders.Load(List.copyOf(reads), this::endLoad));
        isReading = true;
        return false;
    }

    private void endLoad() {
        isReading = false;
        work.lane().scheduleSweep();
    }

    private void sweepAll(Dispatcher dispatcher) {
        if (!interrupted && Math.abs(keyspace.now() - retriedMillis) >= RETRY_MILLIS) {
            retriedMillis = keyspace.now();
            Arrays.fill(skipped, Bytes.EMPTY);
        }
        visited = 0;
        nameBytes = 0;
        interrupted = false;
        for (int i = 0; i < keyspace.databaseCount() && !interrupted; i++) {
            sweepDatabase(dispatcher, keyspace.database(nextDatabase));
            nextDatabase = (nextDatabase + 1) % keyspace.databaseCount();
        }
        previousRunMillis = keyspace.now();
    }

    private void sweepDatabase(Dispatcher dispatcher, Database database) {
        int index = database.index();
        long before = keyspace.now() + LOOKAHEAD_MILLIS;
        try {
            database.visitDue(skipped[index], before, due -> expire(dispatcher, database, due));
        } catch (CacheMiss miss) {
            byte[] after = skipped[index];
            int[] left = {KEYS_MAX};
            rehearse(miss, own -> own.database(index).visitDue(after, before, _ -> --left[0] > 0));
        } catch (RuntimeException e) {
            work.failures().ofCommand(e);
            // Part of the expiry index is unreadable, and the end of that part is unknown. Skip all
            // entries that were due before the previous run.
            skipped[index] = Bytes.ofLong(previousRunMillis);
            distrust();
        }
    }

    /**
     * Handles one entry of the expiry index, and returns whether the run should continue. Key names
     * count toward the round's size limit, because the events retain them, while the writes contain
     * long names only in shortened form.
     */
    private boolean expire(Dispatcher dispatcher, Database database, byte[] due) {
        long deadline = ByteBuffer.wrap(due).getLong();
        if (deadline >= keyspace.now()) {
            keyspace.noteDeadline(deadline);
            return false;
        }
        int index = database.index();
        try {
            // If the deletion fails, make later runs start after this entry. Do not do so if
            // earlier entries have missed the cache, because those entries would be skipped too.
            if (!dispatcher.runInternal(() -> nameBytes += database.expire(due, this::sweepFields))
                    && reads.isEmpty()) {
                skipped[index] = due;
            }
        } catch (CacheMiss miss) {
            rehearse(miss, own -> own.database(index).expire(due, this::sweepFields));
        }
        interrupted =
                ++visited >= KEYS_MAX
                        || reads.size() >= MISSES_MAX
                        || keyspace.overlay().bytes() + nameBytes >= work.roundBytesMax();
        return !interrupted;
    }

    /** Deletes a hash's expired fields until the round is full. Loader threads also call this. */
    private void sweepFields(Item hash) {
        new HashValue(hash)
                .deleteExpired(() -> hash.keyspace().overlay().bytes() < work.roundBytesMax());
    }

    private void rehearse(CacheMiss miss, Consumer<Keyspace> task) {
        reads.add(work.rehearsals().after(miss, task));
    }
}
