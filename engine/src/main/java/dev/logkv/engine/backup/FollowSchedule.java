package dev.logkv.engine.backup;

import dev.logkv.Backup;
import dev.logkv.ProgressListener;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.log.retention.Hold;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;

/**
 * The rounds of {@link Backup#follow}: a new backup at a fixed interval, and the log in between.
 * Any failure ends it. Engine threads only; not thread-safe.
 */
final class FollowSchedule {
    final BackupFollower follower;

    private final InstantSource clock;
    private final Duration every;
    private final int keep;
    private long dueMillis = Long.MIN_VALUE;

    FollowSchedule(
            RepositoryPaths places, InstantSource clock, Path store, Duration every, int keep)
            throws IOException {
        this.clock = clock;
        this.every = every;
        this.keep = keep;
        places.checkSource(store);
        Repository repository = places.openLocked();
        try {
            Admission.of(places, store, repository.contents(), clock.millis());
            follower =
                    new BackupFollower(
                            places,
                            clock,
                            store,
                            repository,
                            Succession.manual(places, store, repository, clock.millis()),
                            Math.max(places.hold(store).bytes(), Hold.BYTES_MAX));
        } catch (Throwable failure) {
            Cleanup.after(failure, repository::close);
            throw failure;
        }
    }

    /**
     * Copies new log records, or makes a new backup if one is due or the log has a gap.
     *
     * @param listener receives the progress of a new backup
     */
    Backup.Created round(ProgressListener listener) throws IOException {
        long now = clock.millis();
        dueMillis = Math.min(dueMillis, now + every.toMillis()); // the clock may have been set back
        boolean isDue = now >= dueMillis;
        if (isDue || !follower.extend(false)) {
            try {
                follower.backUp(!isDue, true, listener);
                follower.prune(keep, Long.MAX_VALUE, listener);
            } catch (UncheckedIOException e) {
                throw Objects.requireNonNull(e.getCause());
            }
        }
        if (isDue) {
            dueMillis = now + every.toMillis();
        }
        return follower.created();
    }
}
