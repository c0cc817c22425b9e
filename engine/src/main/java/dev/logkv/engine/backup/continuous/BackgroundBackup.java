package dev.logkv.engine.backup.continuous;

import dev.logkv.ContinuousBackup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.continuous.BackupFollower.Schedule;
import dev.logkv.engine.backup.continuous.Step.Stop;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Roster.Standing;
import dev.logkv.engine.backup.repository.Inheritance;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.RepositoryPaths;
import dev.logkv.engine.backup.repository.ShardRole;
import dev.logkv.engine.backup.repository.Source;
import dev.logkv.engine.backup.repository.Takeover;
import dev.logkv.engine.backup.repository.Waiting;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.task.OutOfMemory;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.SystemLog;
import dev.logkv.engine.serving.Upkeep;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link BackupFollower} unattended, on a thread of its own.
 *
 * <p>A repository has one writer: claiming the repository fences off the previous writer, whose
 * commits then fail. This backup keeps its claim through failures, because a new claim after an
 * outage would fence off any machine that has replaced it meanwhile. If this backup is fenced off
 * itself, it claims the repository again when its {@link Takeover} allows that.
 */
public final class BackgroundBackup implements ContinuousBackup {
    private static final long CLOSE_MILLIS = 10_000;

    /**
     * The longest pause after an I/O error, a lack of memory, or a conflict with another writer.
     */
    private static final long OUTAGE_MILLIS_MAX = 8_000;

    /**
     * The longest pause between retries after a failure that is not an outage. Such retries read
     * much more data, and seldom succeed.
     */
    private static final long RETRY_MILLIS_MAX = 60_000;

    /**
     * The number of attempts after which a shard reports that it waits for shard 0: half a minute.
     */
    private static final int QUIET_WAITS_MAX = 5;

    /** How long a store without new writes leaves the repository unread. */
    private static final long IDLE_MILLIS = 30_000;

    /** How often a backup that closes waits for its turn. */
    private static final int LAST_WAITS_MAX = 8;

    /**
     * The pause after a first failure, and between the cycles of a replica that is not backing up.
     */
    private static final long PAUSE_MILLIS_MIN = 1_000;

    private final RepositoryPaths places;
    private final Scheduler scheduler;

    private final Source source;
    private final Policy policy;

    private final CompletableFuture<Boolean> stopping = new CompletableFuture<>();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private final AtomicLong failures = new AtomicLong();

    private volatile @Nullable BackupFollower follower;
    private volatile @Nullable String problem;

    /**
     * The last failure until it is described in {@link #problem}, which can fail for lack of
     * memory. Otherwise null.
     */
    private volatile @Nullable Throwable unreported;

    private volatile boolean isAbandoned;

    /** Why {@link #close} has not copied the last writes, or null. */
    private volatile @Nullable String closeProblem;

    // The latest backup and the total bytes written by the followers that are already closed.
    private volatile BackupFollower.@Nullable Reach earlierReach;
    private final AtomicLong earlierBytes = new AtomicLong();

    private volatile boolean isStandingBy;
    private final Standby standby;
    private final Takeover takeover;

    // The following fields are accessed only by the backup's thread.
    /** The time up to which a replica had all writes when it first caught up with its leader. */
    private @Nullable Long caughtUpMillis;

    private final FullRepository whenFull = new FullRepository();

    /**
     * The resource that {@link #closeUnclosed} must close: a repository that no follower owns yet,
     * or a follower that is no longer used. Null if there is none.
     */
    private @Nullable AutoCloseable unclosed;

    /** Whether the last follower was closed for another writer's turn. */
    private boolean hasYielded;

    /** What the last cycle has waited for, or null; and how many cycles in a row have waited. */
    private Waiting.@Nullable For awaited;

    private int waits;

    /** When a store that awaits writes reads the repository again, by the scheduler's clock. */
    private long idleEndMillis = Long.MIN_VALUE;

    /** The store's standing in the dispute that {@link #problem} describes, or null. */
    private @Nullable Standing toldStanding;

    private boolean hasTried;

    /** Whether the store's hold was a marker, and the backup has not begun yet. */
    private boolean wasMarker;

    private boolean mustResume;
    private long pauseMillis;

    public BackgroundBackup(Source source, Policy policy, Upkeep upkeep) {
        this.source = source;
        this.places = source.places();
        this.scheduler = places.scheduler();

        this.policy = policy;
        this.standby = new Standby(source, policy.interval());
        this.takeover =
                new Takeover(
                        source, Takeover.Mode.CONTINUOUS, policy.retention().toMillis(), upkeep);
        this.isStandingBy = places.role() != null;
    }

    /** Runs cycles until {@link #close}. */
    public void run() {
        long pause = 0;
        while (!scheduler.await(stopping, pause)) {
            try {
                pause = cycle();
            } catch (Throwable t) { // the cycle could not even report its failure
                unreported = t;
                mustResume = true;
                pause = PAUSE_MILLIS_MIN;
            }
        }
        while (!hasFinished()) {
            scheduler.pause(PAUSE_MILLIS_MIN * 1_000_000);
        }
        stopped.complete(true);
    }

    /** Calls {@link #finish}. Returns false if it must be repeated to release the repository. */
    private boolean hasFinished() {
        try {
            finish();
            return true;
        } catch (Throwable t) {
            unreported = t;
            return !OutOfMemory.caused(t);
        }
    }

    /**
     * Runs one cycle, and returns the milliseconds until the next. A simulation calls this instead
     * of starting the thread.
     */
    public long cycle() {
        return cycle(false);
    }

    /** Runs the last cycle, and releases the repository. */
    public void finish() {
        stopping.complete(true);
        takeover.noteClosing();
        for (int i = 0; !isAbandoned && i <= LAST_WAITS_MAX; i++) {
            boolean wasWriter = follower != null;
            long pause = cycle(true);
            if (awaited == Waiting.For.TURN) {
                scheduler.pause(pause * 1_000_000);
            } else if (!wasWriter || follower != null || hasYielded) {
                break; // otherwise it was fenced off, and may claim the repository again
            }
        }
        if (awaited == Waiting.For.TURN || awaited == Waiting.For.SILENCE) {
            closeProblem =
                    about(
                            "was still waiting, and lacks the writes of this run. Keep the store until its next run");
            SystemLog.logNow(Level.WARNING, closeProblem);
        }
        closeFollower();
        restoreMarker();
    }

    private long cycle(boolean isLast) {
        long began = scheduler.millis();
        waits = awaited == null ? 0 : waits + 1;
        awaited = null;
        try {
            scheduler.checkMemory();
            Throwable failure = unreported;
            if (failure != null) {
                describe(failure);
            }
            closeUnclosed();
            if (!isLast && began < idleEndMillis && !takeover.hasNewWrites()) {
                earlierReach = new BackupFollower.Reach(takeover.sequence(), source.millis());
                return Waiting.POLL_MILLIS;
            }
            idleEndMillis = Long.MIN_VALUE;
            if (isPaused(isLast)) {
                pauseMillis = 0;
                problem = isStandingBy ? null : problem;
                return PAUSE_MILLIS_MIN;
            }
            BackupFollower present = follower;
            BackupFollower current = present == null ? begin() : present;
            boolean mustYield = copy(current);
            pauseMillis = 0;
            if (!isAbandoned && !current.hasFailedBase()) {
                succeed();
            }
            if (mustYield) {
                hasYielded = true;
                closeFollower();
                return Math.max(Waiting.POLL_MILLIS, policy.interval().toMillis());
            }
            return Math.max(0, began + policy.interval().toMillis() - scheduler.millis());
        } catch (CancellationException closed) {
            return 0;
        } catch (Waiting waiting) {
            awaited = waiting.event;
            if (awaited == Waiting.For.WRITES) {
                earlierReach = new BackupFollower.Reach(takeover.sequence(), source.millis());
                idleEndMillis = began + IDLE_MILLIS;
                succeed();
            } else if (awaited == Waiting.For.FIRST_SHARD
                    ? isLast || waits >= QUIET_WAITS_MAX
                    : awaited == Waiting.For.SILENCE || takeover.dispute() == null) {
                describe(waiting);
            }
            return waiting.pauseMillis();
        } catch (IOException | RuntimeException | VirtualMachineError | LinkageError e) {
            mustResume = true;
            report(e);
            if (e instanceof LogKVException.Locked && follower != null) {
                closeFollower();
            }
            boolean isOutage =
                    e instanceof IOException
                            || e instanceof UncheckedIOException
                            || OutOfMemory.caused(e);
            if (isOutage) {
                takeover.noteFailure();
            }
            // A copy could take a repository that this backup is slow to claim again.
            long pauseMillisMax =
                    isOutage || e instanceof LogKVException.Locked
                            ? OUTAGE_MILLIS_MAX
                            : RETRY_MILLIS_MAX;
            pauseMillis = Math.clamp(2 * pauseMillis, PAUSE_MILLIS_MIN, pauseMillisMax);
            return pauseMillis;
        }
    }

    /** Notes that the repository has the store's writes. Only a dispute is then a problem. */
    private void succeed() {
        Takeover.Dispute dispute = takeover.dispute();
        if (dispute != null) {
            // The text has the times of the last writes, so log it only when the standing changes.
            tell("needs attention: " + dispute.text(), dispute.standing() != toldStanding);
            toldStanding = dispute.standing();
        } else if (problem != null) {
            problem = null;
            toldStanding = null;
            SystemLog.logNow(Level.INFO, about("works again"));
        }
    }

    private boolean isPaused(boolean isLast) throws IOException {
        ShardRole role = places.role();
        if (role == null) {
            return false;
        }
        BackupFollower current = follower;
        if (role.isBehind()) {
            if (isLast && current != null) {
                return false;
            }
            if (isLast && !isStandingBy) {
                closeProblem =
                        "the replica is behind its leader, so its backup may lack the latest writes";
            }

            if (current != null && current.objects().isLocal()) {
                closeFollower(); // Unlocks the directory for the replica that takes over.
            }
            if (isStandingBy && !isLast) {
                standby.watch();
            }
            return true;
        }
        if (caughtUpMillis == null) {
            caughtUpMillis = role.completeMillis();
        }
        if (current == null && !(isLast && isStandingBy)) {
            isStandingBy = !standby.isDueAt(role.replica());
            hasYielded &= !isStandingBy;
        }
        return isStandingBy;
    }

    /** Runs a cycle of the follower, and returns whether another writer needs a turn. */
    private boolean copy(BackupFollower current) throws IOException {
        boolean mustYield;
        try {
            if (mustResume) {
                current.resume();
                mustResume = false;
            }
            mustYield = current.cycle(ProgressListener.NONE);
        } finally {
            for (String warning; (warning = current.objects().warnings.poll()) != null; ) {
                SystemLog.logNow(Level.WARNING, warning);
            }
        }
        if (current.audit().lacksObjects()) {
            throw new LogKVException.Io(
                    "the newest backup lacks objects, which are being uploaded again", null);
        }
        return mustYield;
    }

    /**
     * Begins the backup. A restored store keeps its log from the first attempt on, so that a wait
     * loses no point in time, but not after it was refused, or the run has ended without a backup.
     */
    private BackupFollower begin() throws IOException {
        if (!hasTried) {
            wasMarker = source.hold().activate();
            hasTried = true;
        }
        try {
            BackupFollower begun = takeOver();
            wasMarker = false;
            return begun;
        } catch (Waiting waiting) {
            throw waiting;
        } catch (IllegalArgumentException refusal) {
            restoreMarker();
            throw refusal;
        }
    }

    private void restoreMarker() {
        try {
            if (wasMarker) {
                source.hold().mark(source.hold().bytes());
            }
        } catch (IOException | LogKVException e) {
            report(e);
        }
    }

    private BackupFollower takeOver() throws IOException {
        Repository repository = takeover.open(directory -> unclosed = directory);
        unclosed = repository;
        try {
            var ignored = repository.contents();
            ShardRole role = places.role();
            if (role != null) {
                standby.check(repository, role.replica());
            }
            Head.Claim claim = takeover.prepare(repository);
            Inheritance inherited =
                    role != null && repository.contents().backups().isEmpty()
                            ? Inheritance.of(role)
                            : null;
            if (inherited != null) {
                repository.inherit(inherited);
            }
            if (isAbandoned) {
                throw new CancellationException();
            }
            long generation = inherited == null ? 0 : inherited.generation();
            Head.Claim first = found -> claim.apply(found).inGeneration(generation);
            var begun =
                    new BackupFollower(
                            repository, first, Schedule.of(policy), whenFull, this::order);
            if (hasYielded) {
                begun.skipAudit();
            } else if (caughtUpMillis != null) {
                begun.fork(caughtUpMillis);
                SystemLog.logNow(
                        Level.INFO,
                        "this node backs up to %s from now on, and uploads the files that are not there"
                                .formatted(places.site().text()));
            }
            hasYielded = false;
            follower = begun;
            unclosed = null;
            mustResume = true;
            return begun;
        } catch (Throwable failure) {
            Cleanup.after(failure, this::closeUnclosed);
            throw failure;
        }
    }

    private Stop order() {
        return isAbandoned ? Stop.EXPIRED : stopping.isDone() ? Stop.PENDING : Stop.NONE;
    }

    private void report(Throwable failure) {
        failures.incrementAndGet();
        unreported = failure;
        describe(failure);
    }

    private void describe(Throwable failure) {
        Throwable cause =
                failure instanceof UncheckedIOException wrapper
                        ? Objects.requireNonNull(wrapper.getCause())
                        : failure;
        boolean isExpected =
                cause instanceof IOException
                        || cause instanceof LogKVException
                        || cause instanceof IllegalArgumentException;
        String state = cause instanceof Waiting ? "is waiting: " : "is failing: ";
        // A former leader expects its successor to take over.
        boolean isHandover =
                places.role() != null
                        && stopping.isDone()
                        && cause instanceof LogKVException.Locked;
        tell(state + (isExpected ? cause.getMessage() : cause), !isHandover);
        toldStanding = null;
    }

    private String about(String state) {
        return "the backup to " + places.site().text() + " " + state;
    }

    private void tell(String state, boolean isLogged) {
        String text = about(state);
        if (isLogged && !text.equals(problem)) {
            SystemLog.logNow(Level.WARNING, text);
        }
        problem = text;
        unreported = null;
    }

    private void closeFollower() {
        BackupFollower current = follower;
        if (current != null) {
            earlierReach = reach(current);
            follower = null;
            unclosed = current;
            earlierBytes.addAndGet(current.objects().writtenBytes());
        }
        closeUnclosed();
    }

    /**
     * Closes {@link #unclosed}. After an {@link OutOfMemoryError}, the field stays set and the next
     * call retries, since the repository may still be locked.
     */
    private void closeUnclosed() {
        try {
            if (unclosed != null) {
                unclosed.close();
            }
        } catch (Exception e) {
            report(e);
        }
        unclosed = null;
    }

    private BackupFollower.@Nullable Reach reach(@Nullable BackupFollower current) {
        BackupFollower.Reach reach = current == null ? null : current.reach();
        return reach == null ? earlierReach : reach;
    }

    @Override
    public Status status() {
        BackupFollower current = follower;
        boolean standsBy = isStandingBy;
        BackupFollower.Reach reach = standsBy ? null : reach(current);
        boolean isProtected = standsBy && standby.isProtected();
        long sinceMillis = reach == null ? standby.reachedMillis() : reach.millis();
        return new Status(
                reach != null || isProtected,
                Duration.ofMillis(isProtected ? 0 : Math.max(0, source.millis() - sinceMillis)),
                reach == null ? 0 : reach.sequence(),
                earlierBytes.get() + (current == null ? 0 : current.objects().writtenBytes()),
                failures.get(),
                Optional.ofNullable(unreported)
                        .map(Throwable::toString)
                        .or(() -> Optional.ofNullable(problem))
                        .or(() -> Optional.ofNullable(closeProblem)),
                current == null ? Optional.empty() : current.audit().warning(),
                standsBy);
    }

    @Override
    public void close() {
        stopping.complete(true);
        if (!isAbandoned && !scheduler.await(stopped, CLOSE_MILLIS)) {
            isAbandoned = true;
            BackupFollower current = follower;
            boolean isCovered = current != null && current.isCovered();
            String text =
                    about(
                            isCovered
                                    ? "has all writes, but did not finish its scheduled backup in time"
                                    : "did not finish in time, and lacks the latest writes");
            closeProblem = isCovered ? closeProblem : text;
            SystemLog.logNow(
                    Level.WARNING,
                    text
                            + ". The next start continues the upload. If this keeps recurring, run 'logkv backup' or Backup.create once");
        }
    }
}
