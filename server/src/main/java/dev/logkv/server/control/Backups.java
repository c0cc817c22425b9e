package dev.logkv.server.control;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKV;
import dev.logkv.engine.serving.Upkeep;
import dev.logkv.engine.tool.ServerBackups;
import dev.logkv.server.node.Stores;
import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages a server's continuous backups: one for a standalone store, or one for each replica on a
 * cluster node. {@link BackupDuty} decides which replica of a shard uploads, while the other
 * replicas stand by. A background thread reconciles the running backups with the topology, so
 * elections, splits and replaced stores need no special handling. Thread-safe.
 */
public final class Backups implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Backups.class.getName());
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final Executor STOPPERS =
            task -> Thread.ofPlatform().daemon().name("logkv-backup-stop").start(task);

    /** The lag, beyond the backup interval, that causes a warning. A few seconds are normal. */
    private static final Duration LAG_MAX = Duration.ofSeconds(30);

    /** How long a shard's backup may stall before the status says so. */
    private static final Duration STALL_MAX = Duration.ofSeconds(10);

    /** Where and how to back up. */
    public record Target(Backup repository, ContinuousBackup.Policy policy) {}

    /**
     * The combined state of all backups.
     *
     * @param stores the number of stores that this server is backing up
     * @param pending the number of stores whose backup has not started, has not finished its first
     *     copy, or is not known to run on another node
     * @param lagSeconds the greatest lag of any backup
     * @param warnings why backups fail or are behind, each on one line
     */
    public record Summary(
            String location,
            int stores,
            long pending,
            double lagSeconds,
            long uploadedBytes,
            long failures,
            List<String> warnings) {}

    /** The store and shard that a backup covers. The backup restarts if any component changes. */
    private record Source(LogKV store, int shard, SlotRange slots) {}

    /** A running backup. The duty is null on a standalone server. */
    private record Running(ContinuousBackup backup, @Nullable BackupDuty duty) {}

    private final @Nullable Target target;
    private final Stores stores;
    private final @Nullable Cluster cluster;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("logkv-backups").unstarted(this::watch);
    private final Runnable step = Shortage.periodic("supervise the backups", this::reconcile);
    private volatile boolean isClosed;

    // Guarded by this.
    private final Map<Source, Running> running = new HashMap<>();
    private final Map<Integer, Long> firstSeenNanos = new HashMap<>();
    private int waiting;
    // The last time at which every shard had a leader and a backup.
    private long coveredNanos = System.nanoTime();
    private long earlierBytes;
    private long earlierFailures;
    private @Nullable String startProblem;

    // The background thread holds this lock for as long as it runs. It guards the fields below.
    private final ReentrantLock watching = new ReentrantLock();
    private final Map<Integer, CompletableFuture<Void>> stopping = new HashMap<>();
    private int firstShards;

    /**
     * Prepares the backups.
     *
     * @param target null to disable backups
     */
    public Backups(@Nullable Target target, Stores stores, @Nullable Cluster cluster) {
        this.target = target;
        this.stores = stores;
        this.cluster = cluster;
        waiting = cluster == null ? 0 : 1;
    }

    /**
     * Starts the backups, without waiting for the repository.
     *
     * @param upkeep that of a standalone server's store
     * @throws IllegalArgumentException if the store is in memory, or contains the repository
     */
    public void start(Upkeep upkeep) {
        if (cluster != null) {
            cluster.reportBackups(this::state);
        }
        if (target == null) {
            return;
        }
        LogKV store = stores.standalone();
        if (store == null) {
            thread.start();
        } else {
            add(
                    new Source(store, 0, SlotRange.ALL),
                    new Running(
                            ServerBackups.start(
                                    target.repository, directory(store), target.policy, upkeep),
                            null));
        }
    }

    /** Returns whether the server was given a repository. */
    public boolean hasTarget() {
        return target != null;
    }

    private synchronized BackupState state(int shard) {
        if (target == null) {
            return BackupState.OFF;
        }
        ContinuousBackup.Status status =
                running.entrySet().stream()
                        .filter(each -> each.getKey().shard == shard)
                        .map(each -> each.getValue().backup.status())
                        .findAny()
                        .orElse(null);
        if (status == null || status.problem().isPresent()) {
            return BackupState.UNABLE;
        }
        if (status.isStandingBy()) {
            return status.hasBackup() ? BackupState.STANDBY : BackupState.WAITING;
        }
        boolean isRecent = status.lag().compareTo(STALL_MAX.plus(target.policy.interval())) < 0;
        return status.hasBackup() && isRecent ? BackupState.ACTIVE : BackupState.BEHIND;
    }

    /** Returns the combined state of all backups, or empty if backups are disabled. */
    public synchronized Optional<Summary> summary() {
        if (target == null) {
            return Optional.empty();
        }
        List<ContinuousBackup.Status> all = new ArrayList<>();
        Duration lag = Duration.ofNanos(waiting == 0 ? 0 : System.nanoTime() - coveredNanos);
        String reason = "a shard has had no up-to-date backup for ";
        List<String> stalls = new ArrayList<>();
        int active = 0;
        // A standalone server that is still loading counts as one pending backup.
        long unfinished = cluster == null && running.isEmpty() ? 1 : 0;
        for (Map.Entry<Source, Running> each : running.entrySet()) {
            ContinuousBackup.Status status = each.getValue().backup.status();
            BackupDuty duty = each.getValue().duty;
            all.add(status);
            active += status.isStandingBy() ? 0 : 1;
            unfinished += status.hasBackup() ? 0 : 1;
            Duration idle = duty != null && status.isStandingBy() ? duty.idleTime() : Duration.ZERO;
            Duration behind = Collections.max(List.of(lag(each.getKey(), status), idle));
            if (idle.compareTo(STALL_MAX) >= 0) {
                stalls.add("no replica backs up shard " + each.getKey().shard);
            }
            if (behind.compareTo(lag) > 0) {
                lag = behind;
                reason = reason(each.getKey(), status);
            }
        }
        List<String> warnings =
                oneLine(
                        Stream.concat(
                                Stream.ofNullable(startProblem),
                                all.stream().flatMap(status -> status.problem().stream())));
        warnings = warnings.isEmpty() ? oneLine(stalls.stream()) : warnings;
        if (warnings.isEmpty() && lag.compareTo(LAG_MAX.plus(target.policy.interval())) > 0) {
            warnings = List.of(reason + lag.toSeconds() + " seconds");
        }
        return Optional.of(
                new Summary(
                        target.repository.location(),
                        active,
                        Math.max(waiting, unfinished),
                        lag.toMillis() / 1e3,
                        earlierBytes
                                + all.stream()
                                        .mapToLong(ContinuousBackup.Status::uploadedBytes)
                                        .sum(),
                        earlierFailures
                                + all.stream().mapToLong(ContinuousBackup.Status::failures).sum(),
                        warnings));
    }

    private static String reason(Source source, ContinuousBackup.Status status) {
        if (status.isStandingBy()) {
            return "another node backs up shard " + source.shard + ", and is behind by ";
        }
        return status.hasBackup()
                ? "the backup is behind by "
                : "the first backup of the store is still being copied, so the backup lacks the writes of the last ";
    }

    /**
     * Returns a backup's lag, capped at the time for which this node has had the shard. Time before
     * that, such as during a restore, does not count.
     */
    private Duration lag(Source source, ContinuousBackup.Status status) {
        Long seen = firstSeenNanos.get(source.shard);
        return seen == null
                ? status.lag()
                : Collections.min(
                        List.of(status.lag(), Duration.ofNanos(System.nanoTime() - seen)));
    }

    /**
     * Returns a warning about a backup problem that does not prevent restoring the newest state, or
     * an empty string if there is no such problem.
     */
    private synchronized String notice() {
        return oneLine(
                        running.values().stream()
                                .flatMap(each -> each.backup.status().warning().stream()))
                .stream()
                .findFirst()
                .orElse("");
    }

    private static List<String> oneLine(Stream<String> texts) {
        return texts.map(text -> text.replaceAll("\\p{Cntrl}", " ")).sorted().toList();
    }

    public void writeInfo(Report report) {
        report.add("backup_enabled", target == null ? 0 : 1);
        summary()
                .ifPresent(summary -> {
                    report.add(
                            "backup_status",
                            !summary.warnings.isEmpty()
                                    ? "err"
                                    : summary.pending > 0 ? "starting" : "ok");
                    report.add("backup_stores", summary.stores);
                    report.addDecimal("backup_lag_seconds", summary.lagSeconds);
                    report.add("backup_uploaded_bytes", summary.uploadedBytes);
                    report.add("backup_failures", summary.failures);
                    // Remove '=', or clients parse the value as a list of fields.
                    report.add(
                            "backup_error",
                            summary.warnings.isEmpty()
                                    ? ""
                                    : summary.warnings.getFirst().replace('=', ' '));
                    report.add("backup_warning", notice().replace('=', ' '));
                });
    }

    /**
     * Stops the backups, which first copy the last writes within the time limit of {@link
     * ContinuousBackup#close}.
     */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        watching.lock();
        try {
            sources().forEach(source -> stop(source, Backups::startOrRun));
            stopping.values().forEach(CompletableFuture::join);
        } finally {
            watching.unlock();
        }
    }

    private static void startOrRun(Runnable task) {
        try {
            STOPPERS.execute(task);
        } catch (OutOfMemoryError _) {
            task.run();
        }
    }

    private void watch() {
        watching.lock();
        try {
            while (!isClosed) {
                step.run();
                LockSupport.parkNanos(POLL_NANOS);
            }
        } finally {
            watching.unlock();
        }
    }

    /** Starts and stops backups so that each replica on this node has exactly one. */
    private void reconcile() {
        Target to = Objects.requireNonNull(target);
        Topology topology = Objects.requireNonNull(cluster).topology();
        firstShards = firstShards == 0 ? topology.shards().size() : firstShards;
        List<Replica> replicas =
                stores.replicas().stream()
                        .filter(replica -> replica.shard() < topology.shards().size())
                        .toList();
        noteShards(replicas);
        stopping.values().removeIf(CompletableFuture::isDone);
        Set<Source> obsolete = sources();
        String problem = null;
        for (Replica replica : replicas) {
            var source =
                    new Source(
                            replica.store(),
                            replica.shard(),
                            Objects.requireNonNullElse(replica.slots(), SlotRange.ALL));
            try {
                if (stopping.containsKey(source.shard)
                        || obsolete.stream().anyMatch(other -> other.shard == source.shard)) {
                    obsolete.remove(source);
                } else {
                    var duty =
                            new BackupDuty(
                                    source.shard,
                                    replica::appliedTerm,
                                    replica::completeMillis,
                                    source.slots,
                                    parent(source, topology),
                                    topology,
                                    System::nanoTime);
                    observe(duty, topology);
                    add(
                            source,
                            new Running(
                                    ServerBackups.startAsReplica(
                                            to.repository,
                                            directory(source.store),
                                            to.policy,
                                            duty,
                                            replica.upkeep().forBackup()),
                                    duty));
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                if (stores.replicas().contains(replica)) { // a detached replica is expected to fail
                    problem = "cannot back up shard " + source.shard + ": " + e.getMessage();
                }
            }
        }
        obsolete.forEach(source -> stop(source, STOPPERS));
        observeAll(topology);
        if (replaceProblem(problem)) {
            LOG.log(Level.WARNING, problem);
        }
    }

    /**
     * Returns the shard from which a shard was split, or empty if the shard existed at startup. A
     * split moves the upper half of the slots, so the parent's range ends just before the child's.
     */
    private OptionalInt parent(Source source, Topology topology) {
        return topology.shards().stream()
                .filter(shard ->
                        source.shard >= firstShards && shard.lastSlot() + 1 == source.slots.first())
                .mapToInt(Topology.Shard::index)
                .findAny();
    }

    private synchronized void noteShards(List<Replica> replicas) {
        replicas.forEach(replica -> firstSeenNanos.putIfAbsent(replica.shard(), System.nanoTime()));
    }

    /**
     * Passes the topology to each {@link BackupDuty}, and counts the shards that lack a leader or
     * lack a backup.
     */
    private synchronized void observeAll(Topology topology) {
        for (Running each : running.values()) {
            if (each.duty != null) {
                observe(each.duty, topology);
            }
        }
        waiting =
                (int)
                        topology.shards().stream()
                                .filter(shard -> shard.leader() == null || shard.lacksBackup())
                                .count();
        coveredNanos = waiting == 0 ? System.nanoTime() : coveredNanos;
    }

    private synchronized void observe(BackupDuty duty, Topology topology) {
        duty.observe(
                topology,
                running.entrySet().stream()
                        .anyMatch(each ->
                                duty.parent().orElse(-1) == each.getKey().shard
                                        && !each.getValue().backup.status().isStandingBy()));
    }

    /** Records why a backup cannot start (null for no problem), and returns whether that is new. */
    private synchronized boolean replaceProblem(@Nullable String problem) {
        boolean isNew = problem != null && !problem.equals(startProblem);
        startProblem = problem;
        return isNew;
    }

    private synchronized Set<Source> sources() {
        return new HashSet<>(running.keySet());
    }

    private synchronized void add(Source source, Running backup) {
        running.put(source, backup);
    }

    /**
     * Closes a backup on the given executor. If no thread can be started, the backup stays in
     * {@link #running}, and the next poll tries again.
     */
    private synchronized void stop(Source source, Executor threads) {
        ContinuousBackup backup = Objects.requireNonNull(running.get(source)).backup;
        ContinuousBackup.Status last = backup.status();
        stopping.put(source.shard, CompletableFuture.runAsync(backup::close, threads));
        running.remove(source);
        earlierBytes += last.uploadedBytes();
        earlierFailures += last.failures();
    }

    private static Path directory(LogKV store) {
        return store.directory()
                .orElseThrow(() ->
                        new IllegalArgumentException("a store in memory cannot be backed up"));
    }
}
