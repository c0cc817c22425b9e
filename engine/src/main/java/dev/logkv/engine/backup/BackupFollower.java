package dev.logkv.engine.backup;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.log.retention.Hold;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A continuous backup. It makes a new backup at a fixed interval, and in between extends the latest
 * one with the store's log. It holds the repository's lock until it is closed. Engine threads only;
 * not thread-safe.
 */
final class BackupFollower implements AutoCloseable {

    /** The interval at which the log is copied while files are being compared, in milliseconds. */
    private static final long COPY_MILLIS = 1_000;

    /** Warnings from new backups; the caller logs and clears them between rounds. */
    final List<String> warnings = new ArrayList<>();

    private final RepositoryPaths places;
    private final InstantSource clock;
    private final Path store;
    private final Directory repository;
    private final LogHold hold;
    private final Duration every;
    private final int keep;
    private @Nullable LogTail tail;
    private @Nullable StoredBackup backup;
    private long dueMillis = Long.MIN_VALUE;
    private long newBytes;
    private long sharedBytes;
    private Duration duration = Duration.ZERO;

    /** The segment that the hold was last moved to. */
    private long heldSegment;

    /** When the log was last copied during a comparison. */
    private long copiedMillis;

    /** Whether tailing the log has failed, so that the next backup cannot rely on it. */
    private boolean isTailLost;

    private BackupFollower(
            RepositoryPaths places,
            InstantSource clock,
            Path store,
            Directory repository,
            Duration every,
            int keep)
            throws IOException {
        this.places = places;
        this.clock = clock;
        this.store = store;
        this.repository = repository;
        this.hold = places.hold(store);
        this.every = every;
        this.keep = keep;
    }

    /** Locks the repository, and places a hold on the store's log. */
    static BackupFollower begin(
            RepositoryPaths places, InstantSource clock, Path store, Duration every, int keep)
            throws IOException {
        places.checkSource(store);
        Directory repository = places.openLocked();
        try {
            BackupFollower following =
                    new BackupFollower(places, clock, store, repository, every, keep);
            following.checkStore(clock.millis());
            following.hold.begin(Math.max(following.hold.bytes(), Hold.BYTES_MAX), clock.millis());
            return following;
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
        StoredBackup made = now >= dueMillis ? null : grown(now);
        if (made == null) {
            made = next(now, listener);
        }
        advanceTo(made, now);
        return created(made);
    }

    private void advanceTo(StoredBackup made, long now) throws IOException {
        if (made.end().segment() != heldSegment) {
            hold.release(made, now);
            heldSegment = made.end().segment();
        }
        backup = made;
    }

    /** Extends the current backup with new log records; returns null if it cannot be extended. */
    private @Nullable StoredBackup grown(long now) throws IOException {
        LogTail present = tail;
        if (present == null || isTailLost) {
            return null;
        }
        long before = present.newBytes();
        try {
            present.checkPath(places.fileSystem(), store);
            StoredBackup longer = present.copy(now);
            newBytes += present.newBytes() - before;
            return longer;
        } catch (IOException | LogKVException.Corruption | LogKVException.Io missed) {
            isTailLost = true;
            return null; // a new backup will show whether this is more than a gap
        }
    }

    private StoredBackup next(long now, ProgressListener listener) throws IOException {
        long began = System.nanoTime();
        Map<String, StoredFile> verified = verifyFiles(now, listener);
        if (hold.bytes() == 0) { // the store was replaced by a copy, which has no holds
            checkStore(now); // or by an unrelated store, which must not be modified
            hold.begin(Hold.BYTES_MAX, now);
        }
        boolean isExtra = now < dueMillis;
        BackupWriter.Written written =
                BackupWriter.backUp(
                        places,
                        store,
                        repository,
                        clock.millis(),
                        isExtra,
                        () -> isSameStore() ? verified : Map.of(),
                        listener);
        closeTail();
        warnings.addAll(written.warnings());
        newBytes = written.newBytes();
        sharedBytes = written.sharedBytes();
        duration = Duration.ofNanos(System.nanoTime() - began);
        Sweep.prune(repository, keep);
        // Reread it: pruning may have removed the parts that connected it to deleted backups.
        StoredBackup made = RepositoryListing.of(repository).backups().getLast();
        if (!isExtra) {
            dueMillis = now + every.toMillis();
        }
        tail = LogTail.open(places.fileSystem(), store, repository, made);
        return made;
    }

    /**
     * Compares the shared files. This reads the whole store, so it keeps copying the log meanwhile.
     */
    private Map<String, StoredFile> verifyFiles(long now, ProgressListener listener) {
        LogTail present = tail;
        if (present == null || isTailLost) {
            return Map.of();
        }
        copiedMillis = now;
        try {
            return present.verifyFiles(
                    (done, total) -> {
                        listener.progress(done, total);
                        copyIfDue();
                    });
        } catch (IOException | LogKVException.Corruption unreadable) {
            return Map.of(); // the backup rereads the files and reports any problem
        }
    }

    private void copyIfDue() {
        long now = clock.millis();
        if (Math.abs(now - copiedMillis) >= COPY_MILLIS) {
            try {
                StoredBackup longer = grown(now);
                if (longer != null) {
                    advanceTo(longer, now);
                }
            } catch (IOException holdNotMoved) {
                // The end of the round moves the hold, or fails.
            }
            copiedMillis = clock.millis();
        }
    }

    private boolean isSameStore() {
        return tail != null && !isTailLost && tail.isStoreAt(places.fileSystem(), store);
    }

    private void checkStore(long now) throws IOException {
        try (StoredState state = StoredState.open(places.fileSystem(), store, now)) {
            new Admission(places, store, state, RepositoryListing.of(repository)).decide();
        }
    }

    private Backup.Created created(StoredBackup made) {
        return new Backup.Created(
                made.number(),
                made.sequence(),
                Instant.ofEpochMilli(made.lastMillis()),
                newBytes,
                sharedBytes,
                duration);
    }

    private void closeTail() throws IOException {
        LogTail open = tail;
        tail = null;
        isTailLost = false;
        if (open != null) {
            open.close();
        }
    }

    /** Releases the hold on the log that was copied, and unlocks the repository. */
    @Override
    public void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        StoredBackup last = backup;
        cleanup.run(this::closeTail);
        if (last != null) {
            cleanup.run(() -> hold.release(last, clock.millis()));
        }
        cleanup.run(repository::close);
        cleanup.finish();
    }
}
