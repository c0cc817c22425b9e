package dev.logkv.engine.backup.repository;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Roster;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.Roster.Standing;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The standalone store from which a cluster was made. Its backups are above those of the shards,
 * and a member of shard 0 stands for it there. In place of a sequence number, that member has the
 * stamp of those backups when the cluster began. Engine threads only.
 */
final class Founder {
    static final String DISPUTE =
            "the backups have diverged, because clients have written both to a store and to the cluster that was made from it. To keep one and refuse the other, run 'logkv backup DIR REPOSITORY --adopt' (Backup.adopting) on its directory, or on that of a node";

    private Founder() {}

    /** Opens the store's repository to watch its writer, or returns null if there is none. */
    static @Nullable Repository open(RepositoryPaths root) throws IOException {
        Repository repository = root.openIfPresent(false);
        if (repository == null || !repository.objects().isLocal()) {
            return repository;
        }
        try {
            repository.close();
            return root.openLocked(_ -> {});
        } catch (LogKVException.Locked running) {
            return root.open(false).noteLock();
        }
    }

    /**
     * Makes a running backup of the store claim its repository again, and so notice the cluster.
     */
    static void alert(RepositoryPaths root) {
        try {
            if (root.site() instanceof RepositorySite.Local || !root.head().isReleased()) {
                root.amend(UnaryOperator.identity());
            }
        } catch (IOException | IllegalArgumentException | LogKVException _) {
            // A lock's holder has been asked, or the key of those backups is gone.
        }
    }

    /**
     * Accounts for a standalone store's claim in the roster of a cluster that may be there, and
     * returns whether the two have diverged.
     *
     * @throws IllegalArgumentException if the cluster refuses the store
     */
    static boolean isDisputed(
            RepositoryPaths root, Roster own, boolean isMember, boolean adopts, boolean hasWrites)
            throws IOException {
        Head first = root.shard(0).head();
        Member founder = first.founder().orElse(null);
        if (first.leader().isEmpty() || first.hasOnlyFounder()) {
            return false;
        } else if (founder == null || !(isMember || adopts)) {
            throw refusal(root);
        } else if (adopts) {
            root.shard(0).amend(roster -> roster.settledFor(founder));
            return false;
        } else if (founder.standing() != Standing.DIVERGED
                && !hasWrites
                && own.stamp() == founder.sequence()) {
            throw refusal(root);
        } else if (founder.standing() != Standing.DIVERGED) {
            root.shard(0).amend(roster -> roster.writtenBy(founder.as(Standing.BEHIND)));
        }
        return true;
    }

    static IllegalArgumentException refusal(RepositoryPaths root) {
        return new IllegalArgumentException(
                root.site().text()
                        + " has the continuous backups of a cluster; use another repository");
    }
}
