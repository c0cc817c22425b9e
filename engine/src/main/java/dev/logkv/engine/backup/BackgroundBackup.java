package dev.logkv.engine.backup;

import dev.logkv.ContinuousBackup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.task.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link BackupFollower} unattended, on a thread of its own.
 *
 * <p>It keeps its claim on the repository through failures. If it claimed again after an outage, it
 * would fence off the machine that has replaced it meanwhile. Once fenced off itself, it returns
 * only after the other writer has finished or fallen silent, and only if this store still owns the
 * repository, as after a manual backup or prune.
 */
public final class BackgroundBackup implements ContinuousBackup {
    private static final long CLOSE_MILLIS = 10_000;

    /** The longest pause during an outage. */
    private static final long OUTAGE_MILLIS_MAX = 8_000;

    /** The longest pause after other failures, whose retries read much more and seldom help. */
    private static final long RETRY_MILLIS_MAX = 60_000;

    /**
     * A longer log than this and than the tables causes a new backup, since a restored store must
     * replay it.
     */
    private static final long LOG_BYTES_MIN = 256 << 20;

    /** A longer log always does, since its memtables must fit into memory. */
    private static final long LOG_BYTES_MAX = 1 << 30;

    /**
     * Backups that are kept at any age, so that a clock that jumps ahead cannot leave only a new
     * one.
     */
    private static final int KEEP_MIN = 2;

    /** A writer whose head is unchanged for this long, five heartbeats, counts as dead. */
    private static final long SILENCE_MILLIS = 300_000;

    private final RepositoryPaths places;
    private final Scheduler scheduler;
    private final InstantSource clock;
    private final Path store;
    private final Policy policy;

    private final CompletableFuture<Boolean> stopping = new CompletableFuture<>();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private final AtomicLong failures = new AtomicLong();

    private volatile @Nullable BackupFollower follower;
    private volatile @Nullable String problem;
    private volatile boolean isAbandoned;

    /** The time from which the lag counts until the first backup. */
    private volatile long startMillis;

    // What earlier followers have done.
    private volatile BackupFollower.@Nullable Reach earlierReach;
    private final AtomicLong earlierBytes = new AtomicLong();

    // Only for the backup's thread. Times are the scheduler's.
    private boolean isFenced;
    private long foreignHead;
    private long foreignHeadMillis;
    private boolean mustResume;
    private boolean isBackupOwed;
    private long dueMillis;
    private long pauseMillis;
    private long backedUpSequence = -1;
    private long backedUpLogBytes;

    BackgroundBackup(RepositoryPaths places, InstantSource clock, Path store, Policy policy) {
        this.places = places;
        this.scheduler = places.scheduler();
        this.clock = clock;
        this.store = store;
        this.policy = policy;
        this.startMillis = clock.millis();
    }

    /** Runs rounds until {@link #close}. */
    void run() {
        try {
            while (!scheduler.await(stopping, round())) {
                // The wait is the pause between rounds.
            }
            finish();
        } catch (Throwable fatal) {
            report(fatal);
            closeFollower();
        } finally {
            stopped.complete(true);
        }
    }

    /**
     * Runs one round, and returns the milliseconds until the next. A simulation calls this instead
     * of starting the thread.
     */
    public long round() {
        return round(false);
    }

    /** Runs the last round, and releases the repository. */
    public void finish() {
        if (!isAbandoned && !isFenced) {
            round(true);
        }
        closeFollower();
    }

    private long round(boolean isLast) {
        long began = scheduler.millis();
        try {
            copy(isLast);
            pauseMillis = 0;
            if (problem != null && !isBackupOwed) {
                problem = null;
                log(Level.INFO, "the backup to " + places.site().text() + " works again");
            }
            return Math.max(0, began + BackupFollower.COPY_MILLIS - scheduler.millis());
        } catch (CancellationException closed) {
            return 0;
        } catch (IOException | RuntimeException | OutOfMemoryError | InternalError e) {
            report(e);
            mustResume = true;
            if (e instanceof LogKVException.Locked && follower != null) {
                isFenced = true;
                closeFollower();
            }
            boolean isOutage = e instanceof IOException || e instanceof UncheckedIOException;
            pauseMillis =
                    Math.clamp(
                            2 * pauseMillis,
                            BackupFollower.COPY_MILLIS,
                            isOutage ? OUTAGE_MILLIS_MAX : RETRY_MILLIS_MAX);
            return pauseMillis;
        }
    }

    private void copy(boolean isLast) throws IOException {
        BackupFollower current = follower;
        if (current == null) {
            current = begin();
        }
        if (mustResume) {
            current.resume();
            mustResume = false;
        }
        boolean isDue = scheduler.millis() >= dueMillis;
        if (!current.extend(isLast)
                || (!isLast && (isDue || (!isBackupOwed && hasLongLog(current.latest()))))) {
            backUp(current, isDue);
        }
    }

    private BackupFollower begin() throws IOException {
        Repository repository = places.openLocked();
        try {
            RepositoryListing contents = repository.contents();
            if (places.leader() != null) {
                // Otherwise frequent elections would hide that no leader finishes its upload.
                startMillis =
                        contents.backups().isEmpty()
                                ? 0
                                : contents.backups().getLast().knownMillis();
            }
            Head.Claim claim;
            try (StoredState state = StoredState.open(places.fileSystem(), store, clock.millis())) {
                if (isFenced && !mayReturn(repository, state)) {
                    throw new LogKVException.Locked(
                            "another writer has taken over, so this one is fenced off", null);
                }
                new Admission(places, store, state, contents).checkSuccessor();
                ShardLeader leader = places.leader();
                claim =
                        leader == null
                                ? Succession.continuous(places, state, repository)
                                : leader.claim(repository, state, isFenced);
            }
            if (isAbandoned) {
                throw new CancellationException();
            }
            isFenced = false;
            var begun =
                    new BackupFollower(
                            places.adopting(),
                            clock,
                            store,
                            repository,
                            claim,
                            policy.logBytesMax());
            follower = begun;
            mustResume = true;
            backedUpSequence = -1;
            dueMillis = scheduler.millis();
            return begun;
        } catch (Throwable failure) {
            Cleanup.after(failure, repository::close);
            throw failure;
        }
    }

    private boolean mayReturn(Repository repository, StoredState state) throws IOException {
        if (!repository.hasHeads()) {
            return true;
        }
        Head head = repository.head();
        if (repository.headNumber() != foreignHead) {
            foreignHead = repository.headNumber();
            foreignHeadMillis = scheduler.millis();
        }
        boolean isFree =
                head.isReleased()
                        || repository.objects().isLocal()
                        || scheduler.millis() - foreignHeadMillis >= SILENCE_MILLIS;
        ShardLeader leader = places.leader();
        if (leader != null) {
            return isFree || !leader.owns(head); // between clusters, the claim decides
        }
        return isFree
                && head.leaders().isEmpty()
                && (head.owner() == null || Head.Owner.of(state).equals(head.owner()));
    }

    private boolean hasLongLog(StoredBackup latest) {
        long logBytes = logBytes(latest);
        return logBytes - backedUpLogBytes
                > Math.clamp(latest.bytes() - logBytes, LOG_BYTES_MIN, LOG_BYTES_MAX);
    }

    private static long logBytes(StoredBackup backup) {
        return backup.log().stream().mapToLong(part -> part.file().bytes()).sum();
    }

    /** If this fails, as on a corrupt table, the log is still copied until the next attempt. */
    private void backUp(BackupFollower current, boolean isDue) throws IOException {
        ProgressListener listener =
                (_, _) -> {
                    if (isAbandoned || (stopping.isDone() && current.isTailing())) {
                        throw new CancellationException();
                    }
                };
        long nextMillis = isDue ? scheduler.millis() + policy.every().toMillis() : dueMillis;
        isBackupOwed = true;
        try {
            if (!current.isTailing() || current.latest().sequence() != backedUpSequence) {
                current.backUp(false, isDue, listener);
                backedUpSequence = current.latest().sequence();
                backedUpLogBytes = logBytes(current.latest());
            }
            current.prune(KEEP_MIN, clock.millis() - policy.retention().toMillis(), listener);
            isBackupOwed = false;
        } finally {
            current.warnings.forEach(warning -> log(Level.WARNING, warning));
            current.warnings.clear();
            dueMillis =
                    isBackupOwed
                            ? scheduler.millis()
                                    + Math.min(RETRY_MILLIS_MAX, policy.every().toMillis())
                            : nextMillis;
        }
    }

    private void report(Throwable failure) {
        Throwable cause =
                failure instanceof UncheckedIOException wrapper
                        ? Objects.requireNonNull(wrapper.getCause())
                        : failure;
        boolean isExpected =
                cause instanceof IOException
                        || cause instanceof LogKVException
                        || cause instanceof IllegalArgumentException;
        String text =
                "the backup to %s is failing: %s"
                        .formatted(places.site().text(), isExpected ? cause.getMessage() : cause);
        // A former leader expects its successor to take over.
        boolean isHandover =
                places.leader() != null
                        && stopping.isDone()
                        && cause instanceof LogKVException.Locked;
        if (!text.equals(problem) && !isHandover) {
            log(Level.WARNING, text);
        }
        failures.incrementAndGet();
        problem = text;
    }

    private void closeFollower() {
        BackupFollower current = follower;
        if (current != null) {
            earlierReach = reach(current);
            follower = null;
            earlierBytes.addAndGet(current.writtenBytes());
            try {
                current.close();
            } catch (IOException | RuntimeException e) {
                report(e);
            }
        }
    }

    private BackupFollower.@Nullable Reach reach(@Nullable BackupFollower current) {
        BackupFollower.Reach reach = current == null ? null : current.reach();
        return reach == null ? earlierReach : reach;
    }

    @Override
    public Status status() {
        BackupFollower current = follower;
        BackupFollower.Reach reach = reach(current);
        return new Status(
                reach != null,
                Duration.ofMillis(
                        Math.max(
                                0,
                                clock.millis() - (reach == null ? startMillis : reach.millis()))),
                reach == null ? 0 : reach.backup().sequence(),
                earlierBytes.get() + (current == null ? 0 : current.writtenBytes()),
                failures.get(),
                Optional.ofNullable(problem));
    }

    @Override
    public void close() {
        stopping.complete(true);
        if (!isAbandoned && !scheduler.await(stopped, CLOSE_MILLIS)) {
            isAbandoned = true;
            log(
                    Level.WARNING,
                    "the backup to %s did not finish in time, and lacks the latest writes"
                            .formatted(places.site().text()));
        }
    }

    private static void log(Level level, String message) {
        System.getLogger("dev.logkv").log(level, message);
    }
}
