package dev.logkv.engine.backup;

import dev.logkv.ContinuousBackup;
import dev.logkv.LogKVException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Watches the head for a continuous backup that does not write, and decides when that may claim the
 * repository. It is a writer that was fenced off, or a replica whose shard another one backs up.
 * Engine threads only and not thread-safe, except for the first two methods.
 */
final class Standby {

    /** A writer whose head is unchanged for this long, five heartbeats, counts as dead. */
    private static final long SILENCE_MILLIS = 300_000;

    /** A writer that has started over this often while its shard is unprotected is replaced. */
    private static final int RESTARTS_MAX = 2;

    /** How late a writer's heartbeat may be. */
    private static final long LATE_MILLIS = 30_000;

    /** How often a replica reads who backs its shard up, besides after each election. */
    private static final long POLL_MILLIS_MAX = 60_000;

    /** How often it does so while the shard is unprotected. */
    private static final long POLL_MILLIS_MIN = 5_000;

    private final RepositoryPaths places;
    private final InstantSource clock;
    private final Path store;
    private final long ageMillisMax;
    private Head head = Head.EMPTY;
    private long number;
    private @Nullable UUID author;
    private int restarts;
    private long polledTerm = -1;
    private volatile long reachedMillis;
    private volatile boolean isProtected;

    // The scheduler's times.
    private long changedMillis;
    private long readMillis;
    private long pollMillis = Long.MIN_VALUE;

    /** Creates the standby of a backup that copies the log at an interval. */
    Standby(RepositoryPaths places, InstantSource clock, Path store, Duration interval) {
        this.places = places;
        this.clock = clock;
        this.store = store;
        this.ageMillisMax = LogTail.HEARTBEAT_MILLIS + interval.toMillis() + LATE_MILLIS;
        this.reachedMillis = clock.millis();
    }

    /**
     * Returns the time that a shard's backups reach, or 0 if its cluster has none. Before the first
     * read, and for a standalone store, it is the time of the start.
     */
    long reachedMillis() {
        return reachedMillis;
    }

    /** Returns whether the shard's backups were as recent as a working writer keeps them. */
    boolean isProtected() {
        return isProtected;
    }

    /** Reads the head if that is due. */
    void watch() throws IOException {
        if (places.scheduler().millis() >= pollMillis) {
            poll();
        }
    }

    /** Returns whether it is a replica's turn. If not, its store need not retain the log. */
    boolean isTurnOf(ContinuousBackup.Replica replica) throws IOException {
        long term = replica.identity().term();
        if (places.scheduler().millis() < pollMillis && term == polledTerm && !wants(replica)) {
            return false;
        }
        poll();
        if (wants(replica)) {
            pollMillis = Long.MIN_VALUE; // the head will be outdated when this is next asked
            return true;
        }
        places.hold(store).end();
        polledTerm = term;
        return false;
    }

    /**
     * Checks that it is the turn of a writer that has opened the repository. After it was fenced
     * off, that is so once the other has finished or fallen silent, as after a manual backup or
     * prune.
     *
     * @throws LogKVException.Locked if it is not
     */
    void check(Repository repository, boolean isFenced) throws IOException {
        read(repository);
        boolean isTurn =
                !isFenced || head.isReleased() || repository.objects().isLocal() || isSilent();
        ShardRole role = places.role();
        if (role != null) {
            UUID cluster = role.replica().identity().cluster();
            boolean isOwn =
                    head.isOf(cluster) && Objects.equals(head.node(cluster), role.replica().node());
            isTurn = wants(role.replica()) && (isTurn || !isOwn); // otherwise the claim decides
        }
        if (!isTurn) {
            throw Ownership.fencedOff();
        }
    }

    private boolean wants(ContinuousBackup.Replica replica) throws IOException {
        UUID writer = head.node(replica.identity().cluster());
        // If the head was lost, only the hold on its log tells which replica has written last.
        boolean isWriter =
                (head.leaders().isEmpty() && !head.backups().isEmpty())
                        ? places.hold(store).bytes() > 0
                        : writer != null && writer.equals(replica.node());
        return isWriter || replica.replaces(isSilent() || restarts >= RESTARTS_MAX ? null : writer);
    }

    private void poll() throws IOException {
        try (Repository repository = places.openForHead()) {
            if (repository == null) {
                reach(0);
            } else {
                read(repository);
            }
        }
        long spareMillis = isProtected ? reachedMillis + ageMillisMax - clock.millis() : 0;
        pollMillis =
                places.scheduler().millis()
                        + Math.clamp(spareMillis, POLL_MILLIS_MIN, POLL_MILLIS_MAX);
    }

    private void read(Repository repository) throws IOException {
        Head found = repository.head();
        HeadChain chain = repository.catalog().chain();
        ShardRole role = places.role();
        if (role != null) {
            UUID cluster = role.replica().identity().cluster();
            reach(found.isOf(cluster) ? repository.catalog().newestMillis() : 0);
        }
        if (isProtected || !Objects.equals(found.owner(), head.owner())) {
            restarts = 0;
        } else if (!Objects.equals(chain.author(), author)) {
            restarts++;
        }
        head = found;
        author = chain.author();
        readMillis = places.scheduler().millis();
        if (chain.number() != number) {
            number = chain.number();
            changedMillis = readMillis;
        }
    }

    private void reach(long millis) {
        reachedMillis = millis;
        isProtected = millis > 0 && clock.millis() - millis < ageMillisMax;
    }

    private boolean isSilent() {
        return number > 0 && readMillis - changedMillis >= SILENCE_MILLIS;
    }
}
