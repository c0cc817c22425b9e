package dev.logkv.engine.backup;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.fs.Cleanup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a continuous backup: making a new backup, and extending the latest one with the
 * store's log. The log is also copied while a new backup is being made. The caller decides when
 * each step is due. Engine threads only; not thread-safe.
 */
final class BackupFollower implements AutoCloseable {

    /** The interval at which the log is copied, in milliseconds. */
    static final long COPY_MILLIS = 1_000;

    /** A {@link ChunkList}'s entry, and three of {@link ObjectSizes} during a sweep. */
    private static final long HEAP_BYTES_PER_CHUNK = 100;

    /** Warnings from new backups; the caller logs and clears them between rounds. */
    final List<String> warnings = new ArrayList<>();

    /**
     * How far the repository reaches.
     *
     * @param millis the time up to which it has all writes
     */
    record Reach(StoredBackup backup, long millis) {}

    private final RepositoryPaths places;
    private final InstantSource clock;
    private final Path store;
    private final Repository repository;
    private final LogHold hold;
    private final long heldBytes;

    /** Null if the latest backup cannot be extended. */
    private @Nullable LogTail tail;

    private volatile @Nullable Reach reach;

    /** The files that this follower has compared with the store's. */
    private List<StoredFile> compared = List.of();

    private long newBytes;
    private long sharedBytes;
    private Duration duration = Duration.ZERO;

    /** The segment that the hold was last moved to. */
    private long heldSegment;

    /** When the log was last copied. */
    private long copiedMillis;

    /**
     * Claims a repository that has admitted the store, and places a hold on the store's log.
     *
     * @param repository is closed with this object, but not if this throws
     */
    BackupFollower(
            RepositoryPaths places,
            InstantSource clock,
            Path store,
            Repository repository,
            Head.Claim claim,
            long heldBytes)
            throws IOException {
        this.places = places;
        this.clock = clock;
        this.store = store;
        this.repository = repository;
        this.hold = places.hold(store);
        this.heldBytes = heldBytes;
        hold.begin(heldBytes, clock.millis());
        repository.claim(claim);
    }

    /** Returns null before the first commit. Any thread may call this. */
    @Nullable Reach reach() {
        return reach;
    }

    /** Returns the bytes written to the repository. Any thread may call this. */
    long writtenBytes() {
        return repository.objects().writtenBytes();
    }

    /** Returns whether {@link #extend} may succeed. */
    boolean isTailing() {
        return tail != null;
    }

    /**
     * Continues from the repository's newest backup if the store's log does, after a failure or a
     * restart. Another writer's backup stays as it is, and an extra one with the same tables grows
     * instead.
     */
    void resume() throws IOException {
        closeTail();
        RepositoryListing contents = repository.reload();
        Admission.Admitted admitted = Admission.of(places, store, contents, clock.millis());
        StoredBackup previous = admitted.previous();
        if (previous == null || !previous.files().equals(compared)) {
            compared = List.of();
        }
        if (previous != null
                && previous.number() + 1 == contents.nextNumber()
                && repository.objects().hasAll(previous)) {
            try {
                tail =
                        LogTail.open(
                                places.fileSystem(),
                                store,
                                repository,
                                reach != null
                                        ? previous
                                        : previous.asExtra(
                                                contents.nextNumber(), admitted.lineage()));
            } catch (LogKVException.Corruption unreadable) {
                // A new backup will show whether this is more than a gap.
            }
        }
    }

    /**
     * Extends the latest backup with new log records.
     *
     * @param isLast see {@link LogTail#copy}
     * @return false if that takes a new backup
     */
    boolean extend(boolean isLast) throws IOException {
        if (places.leader() == null && repository.objects().isLocal()) {
            Succession.checkNoCluster(places); // a cluster cannot claim a locked directory
        }
        LogTail present = tail;
        if (present == null) {
            return false;
        }
        long before = present.newBytes();
        long began = clock.millis();
        StoredBackup longer;
        try {
            present.checkPath(places.fileSystem(), store);
            longer = present.copy(began, isLast);
        } catch (ObjectStore.Failure outage) {
            Cleanup.after(outage, this::closeTail); // it has read what it could not copy
            throw outage;
        } catch (IOException | LogKVException.Corruption | LogKVException.Io missed) {
            closeTail();
            return false; // a new backup will show whether this is more than a gap
        }
        copiedMillis = clock.millis();
        newBytes += present.newBytes() - before;
        advanceTo(longer, present.completeMillis());
        return true;
    }

    /**
     * Makes a new backup.
     *
     * @param isExtra see {@link StoredBackup#isExtra}
     * @param isThorough whether to read the files of the last backup again, if the repository is a
     *     directory
     */
    void backUp(boolean isExtra, boolean isThorough, ProgressListener listener) throws IOException {
        long began = System.nanoTime();
        copiedMillis = clock.millis();
        if (reach != null) {
            repository.reload();
            if (!repository.isSlowToList()) {
                repository.objects().refresh(new Progress(copying(listener), 0));
            }
        }
        if (hold.bytes() == 0) {
            // The store was replaced by a copy, or by an unrelated store that must not be modified.
            Admission.of(places, store, repository.contents(), clock.millis());
            hold.begin(heldBytes, clock.millis());
        }
        boolean rereads = isThorough && repository.objects().isLocal();
        BackupWriter.Written written =
                BackupWriter.backUp(
                        places,
                        store,
                        repository,
                        clock.millis(),
                        isExtra,
                        () -> isSameStore() && !rereads ? compared : List.of(),
                        copying(listener));
        closeTail();
        compared = written.backup().files();
        warnings.addAll(written.warnings());
        newBytes = written.newBytes();
        sharedBytes = written.sharedBytes();
        duration = Duration.ofNanos(System.nanoTime() - began);
        advanceTo(written.backup(), written.backup().madeMillis());
    }

    /**
     * Prunes like {@link Sweep#prune}, and then tails the log from the latest backup. It must
     * follow each new backup.
     */
    void prune(int keep, long sinceMillis, ProgressListener listener) throws IOException {
        closeTail();
        Sweep.Deletion deletion = Sweep.prune(repository, keep, sinceMillis);
        long chunks = repository.chunks();
        if (chunks * HEAP_BYTES_PER_CHUNK > Runtime.getRuntime().maxMemory() / 2) {
            warnings.add(
                    "the %s objects in %s take half of the heap; shorten the retention, or enlarge the heap"
                            .formatted(chunks, places.site().text()));
        }
        if (sinceMillis != Long.MAX_VALUE && !repository.contents().damaged().isEmpty()) {
            var damaged = repository.contents().damaged();
            warnings.add(
                    "%s backups in %s cannot be read, and no space is reclaimed until they expire: %s"
                            .formatted(
                                    damaged.size(),
                                    places.site().text(),
                                    damaged.lastEntry().getValue().getMessage()));
        }
        // Pruning may have removed the parts that connected it to deleted backups.
        tail =
                LogTail.open(
                        places.fileSystem(),
                        store,
                        repository,
                        repository.contents().backups().getLast());
        deletion.finish(new Progress(copying(listener), 0));
        if (repository.isSlowToList()
                && !repository.objects().hasAll(repository.contents().backups().getLast())) {
            warnings.add(
                    "objects are missing in " + places.site().text() + ", and are uploaded again");
            closeTail(); // so that the next round makes a backup
        }
    }

    /**
     * Returns a listener that also copies the log when that is due, and may throw an {@link
     * UncheckedIOException}.
     */
    private ProgressListener copying(ProgressListener listener) {
        return (done, total) -> {
            listener.progress(done, total);
            if (Math.abs(clock.millis() - copiedMillis) >= COPY_MILLIS) {
                try {
                    extend(false);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    private void advanceTo(StoredBackup made, long completeMillis) throws IOException {
        reach = new Reach(made, completeMillis);
        if (made.end().segment() != heldSegment) {
            hold.release(made, clock.millis());
            heldSegment = made.end().segment();
        }
    }

    private boolean isSameStore() {
        return tail != null && tail.isStoreAt(places.fileSystem(), store);
    }

    /** Returns the latest backup, which must exist. */
    StoredBackup latest() {
        return Objects.requireNonNull(reach).backup;
    }

    /** Describes the {@link #latest} backup. */
    Backup.Created created() {
        StoredBackup made = latest();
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
        if (open != null) {
            open.close();
        }
    }

    /** Releases the hold on the log that was copied, and the repository. */
    @Override
    public void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        cleanup.run(this::closeTail);
        if (reach != null) {
            cleanup.run(() -> hold.release(latest(), clock.millis()));
        }
        cleanup.run(repository::close);
        cleanup.finish();
    }
}
