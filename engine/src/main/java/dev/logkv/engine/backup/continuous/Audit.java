package dev.logkv.engine.backup.continuous;

import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Repository;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks a continuous backup's repository after each prune, and warns of what it finds. Engine
 * threads only; not thread-safe, except for {@link #warning}.
 */
final class Audit {
    /**
     * The estimated heap use per stored chunk: one entry in a {@code ChunkList}, and three entries
     * in {@code ObjectSizes} while unused chunks are being deleted.
     */
    private static final long HEAP_BYTES_PER_CHUNK = 100;

    private final Repository repository;
    private final ObjectStore objects;

    /** The number of lost heads at the last audit, or -1 to make an audit due. */
    private int auditedLosses = -1;

    private boolean lacksObjects;
    private volatile @Nullable String olderLoss;

    Audit(Repository repository) {
        this.repository = repository;
        this.objects = repository.objects();
    }

    /**
     * Returns whether there has been no audit yet, or the head was found missing since. Other
     * objects may then have been deleted too.
     */
    boolean isDue() {
        return repository.catalog().chain().losses() != auditedLosses;
    }

    /** Omits the first audit, which lists all objects. */
    void skip() {
        auditedLosses = 0;
    }

    /** Makes an audit due. */
    void request() {
        auditedLosses = -1;
    }

    /** Returns whether the newest backup lacks objects, which the next base uploads. */
    boolean lacksObjects() {
        return lacksObjects;
    }

    /**
     * Returns a problem that does not prevent restoring the newest state: missing objects of older
     * backups, or a failed deletion.
     */
    Optional<String> warning() {
        return Optional.ofNullable(olderLoss)
                .or(() -> Optional.ofNullable(objects.deletionProblem()));
    }

    /**
     * Checks that the repository still has every object that the backups need. For an object store,
     * this reuses the listing of the prune.
     *
     * @param expiresByAge whether unreadable backups stay until their retention period has passed
     */
    void run(boolean expiresByAge) throws IOException {
        String location = objects.storage().location();
        long chunks = repository.chunks();
        if (chunks * HEAP_BYTES_PER_CHUNK > Runtime.getRuntime().maxMemory() / 2) {
            objects.warnings.add(
                    "tracking the %s objects in %s takes half of the heap; shorten the retention, or enlarge the heap"
                            .formatted(chunks, location));
        }
        var damaged = repository.contents().damaged();
        if (expiresByAge && !damaged.isEmpty()) {
            objects.warnings.add(
                    "%s backups in %s cannot be read, and no space is reclaimed until they expire: %s"
                            .formatted(
                                    damaged.size(),
                                    location,
                                    damaged.lastEntry().getValue().getMessage()));
        }
        if (objects.isLocal()) {
            objects.refresh();
        }
        auditedLosses = repository.catalog().chain().losses();
        long missing = repository.countMissing();
        lacksObjects = !objects.hasAll(repository.kept().getLast());
        if (lacksObjects) {
            objects.warnings.add(
                    "objects are missing or archived in " + location + ", and are uploaded again");
            return;
        }
        String loss =
                missing == 0
                        ? null
                        : "%s objects are missing or archived in %s; only restores to earlier points in time need them. 'logkv backups --verify' lists them"
                                .formatted(missing, location);
        if (loss != null && !loss.equals(olderLoss)) {
            objects.warnings.add(loss);
        }
        olderLoss = loss;
    }
}
