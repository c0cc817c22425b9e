package dev.logkv.engine.backup.continuous;

import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.repository.HeadChain;
import dev.logkv.engine.backup.repository.Predecessor;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.Source;
import dev.logkv.engine.backup.repository.Takeover;
import dev.logkv.engine.serving.BackupReplica;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a replica becomes the writer of its shard's repository, by watching the {@link
 * Head}. Engine threads only and not thread-safe, except for {@link #reachedMillis()} and {@link
 * #isProtected()}.
 */
final class Standby {

    /** A writer whose head is unchanged for this long, five heartbeats, counts as dead. */
    private static final long SILENCE_MILLIS = 300_000;

    /**
     * The number of restarts after which a writer is replaced, if its shard's backups have stayed
     * out of date throughout.
     */
    private static final int RESTARTS_MAX = 2;

    /**
     * The longest interval at which a replica reads the head to learn which node backs up its
     * shard. It also reads the head after each election.
     */
    private static final long POLL_MILLIS_MAX = 60_000;

    /** The interval at which a replica reads the head while the shard's backups are out of date. */
    private static final long POLL_MILLIS_MIN = 5_000;

    private final Source source;
    private final long ageMillisMax;
    private Head head = Head.EMPTY;
    private long number;
    private @Nullable UUID author;
    private int restarts;
    private long polledTerm = -1;
    private volatile long reachedMillis;
    private volatile boolean isProtected;

    // When the head was last seen to change, was last read, and is next polled, on the scheduler's
    // clock.
    private long changedMillis;
    private long readMillis;
    private long pollMillis = Long.MIN_VALUE;

    /** Creates the standby of a backup that copies the log at an interval. */
    Standby(Source source, Duration interval) {
        this.source = source;

        this.ageMillisMax =
                HeadChain.HEARTBEAT_MILLIS + interval.toMillis() + Predecessor.LATE_MILLIS;
        this.reachedMillis = source.millis();
    }

    /**
     * Returns the time up to which the shard is backed up, or 0 if its cluster has no backup of it.
     * Before the head is first read, and for a standalone store, returns the time at which this
     * object was created.
     */
    long reachedMillis() {
        return reachedMillis;
    }

    /**
     * Returns whether the shard's backups were up to date at the last read of the head, allowing
     * for a healthy writer's normal delay.
     */
    boolean isProtected() {
        return isProtected;
    }

    /** Reads the head if that is due. */
    void watch() throws IOException {
        if (source.ticks() >= pollMillis) {
            poll();
        }
    }

    /**
     * Returns whether the replica should back up its shard now. If not, removes the hold that
     * retains the store's log for backups.
     */
    boolean isDueAt(BackupReplica replica) throws IOException {
        long term = replica.identity().term();
        if (source.ticks() < pollMillis && term == polledTerm && !wants(replica)) {
            return false;
        }
        poll();
        if (wants(replica)) {
            // Make the next call read the head again, because this replica is about to change it.
            pollMillis = Long.MIN_VALUE;
            return true;
        }
        source.hold().end();
        polledTerm = term;
        return false;
    }

    /** Checks that the repository that a replica has opened does not name a better writer. */
    void check(Repository repository, BackupReplica replica) throws IOException {
        read(repository);
        if (!wants(replica)) {
            throw Takeover.fencedOff();
        }
    }

    private boolean wants(BackupReplica replica) throws IOException {
        UUID writer = head.node(replica.identity().cluster());
        // If the head was lost, only the hold on its log tells which replica has written last.
        boolean isWriter =
                (head.leaders().isEmpty() && !head.backups().isEmpty())
                        ? source.hold().bytes() > 0
                        : writer != null && writer.equals(replica.node());
        return isWriter || replica.replaces(isSilent() || restarts >= RESTARTS_MAX ? null : writer);
    }

    private void poll() throws IOException {
        try (Repository repository = source.places().openForHead()) {
            if (repository == null) {
                reach(0);
            } else {
                read(repository);
            }
        }
        long spareMillis = isProtected ? reachedMillis + ageMillisMax - source.millis() : 0;
        pollMillis = source.ticks() + Math.clamp(spareMillis, POLL_MILLIS_MIN, POLL_MILLIS_MAX);
    }

    private void read(Repository repository) throws IOException {
        Head found = repository.head();
        HeadChain chain = repository.catalog().chain();
        UUID cluster =
                Objects.requireNonNull(source.places().role()).replica().identity().cluster();
        reach(found.isOf(cluster) ? repository.catalog().newestMillis() : 0);
        if (isProtected || !Objects.equals(found.node(cluster), head.node(cluster))) {
            restarts = 0;
        } else if (!Objects.equals(chain.author(), author)) {
            restarts++;
        }
        head = found;
        author = chain.author();
        readMillis = source.ticks();
        if (chain.number() != number) {
            number = chain.number();
            changedMillis = readMillis;
        }
    }

    private void reach(long millis) {
        reachedMillis = millis;
        isProtected = millis > 0 && source.millis() - millis < ageMillisMax;
    }

    private boolean isSilent() {
        return number > 0 && readMillis - changedMillis >= SILENCE_MILLIS;
    }
}
