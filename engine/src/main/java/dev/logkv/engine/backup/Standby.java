package dev.logkv.engine.backup;

import dev.logkv.ContinuousBackup;
import dev.logkv.LogKVException;
import dev.logkv.engine.copy.StoredState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Decides when a continuous backup that does not write may claim the repository. That is a writer
 * that was fenced off, or a replica whose shard another one backs up. Engine threads only; not
 * thread-safe.
 */
final class Standby {

    /** A writer whose head is unchanged for this long, five heartbeats, counts as dead. */
    private static final long SILENCE_MILLIS = 300_000;

    /** How often a replica reads who backs its shard up, besides after each election. */
    private static final long POLL_MILLIS = 60_000;

    private final RepositoryPaths places;
    private final Path store;
    private Head head = Head.EMPTY;
    private long number;
    private long polledTerm;

    // The scheduler's times.
    private long changedMillis;
    private long readMillis;
    private long pollMillis = Long.MIN_VALUE;

    Standby(RepositoryPaths places, Path store) {
        this.places = places;
        this.store = store;
    }

    /** Returns whether it is a replica's turn. If not, its store need not retain the log. */
    boolean isTurnOf(ContinuousBackup.Replica replica) throws IOException {
        long term = replica.identity().term();
        if (places.scheduler().millis() < pollMillis && term == polledTerm && !wants(replica)) {
            return false;
        }
        try (Repository repository = places.openForHead()) {
            if (repository != null) {
                read(repository);
            }
        }
        if (wants(replica)) {
            pollMillis = Long.MIN_VALUE; // the head will be outdated when this is next asked
            return true;
        }
        places.hold(store).end();
        pollMillis = places.scheduler().millis() + POLL_MILLIS;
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
    void check(Repository repository, boolean isFenced, long nowMillis) throws IOException {
        read(repository);
        boolean isFree =
                !isFenced || head.isReleased() || repository.objects().isLocal() || isSilent();
        ShardRole role = places.role();
        boolean isTurn;
        if (role != null) {
            UUID cluster = role.replica().identity().cluster();
            boolean isOwn =
                    head.cluster().equals(Optional.of(cluster))
                            && Objects.equals(head.node(cluster), role.replica().node());
            isTurn = wants(role.replica()) && (isFree || !isOwn); // otherwise the claim decides
        } else {
            isTurn = !isFenced || (isFree && head.leaders().isEmpty() && isOwner(nowMillis));
        }
        if (!isTurn) {
            throw new LogKVException.Locked(
                    "another writer has taken over, so this one is fenced off", null);
        }
    }

    private boolean isOwner(long nowMillis) throws IOException {
        try (StoredState state = StoredState.open(places.fileSystem(), store, nowMillis)) {
            return head.owner() == null || Head.Owner.of(state).equals(head.owner());
        }
    }

    private boolean wants(ContinuousBackup.Replica replica) throws IOException {
        UUID writer = head.node(replica.identity().cluster());
        // If the head was lost, only the hold on its log tells which replica has written last.
        boolean isWriter =
                (head.leaders().isEmpty() && !head.backups().isEmpty())
                        ? places.hold(store).bytes() > 0
                        : writer != null && writer.equals(replica.node());
        return isWriter || replica.replaces(isSilent() ? null : writer);
    }

    private void read(Repository repository) throws IOException {
        head = repository.head();
        long now = places.scheduler().millis();
        if (repository.headNumber() != number) {
            number = repository.headNumber();
            changedMillis = now;
        }
        readMillis = now;
    }

    private boolean isSilent() {
        return number > 0 && readMillis - changedMillis >= SILENCE_MILLIS;
    }
}
