package dev.logkv.server.control;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKV;
import dev.logkv.server.node.Stores;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The continuous backups of a server: that of its store, or one for each shard that the node leads.
 * A thread compares them with the topology, so elections, splits and replaced stores need no case
 * of their own. Thread-safe.
 */
public final class Backups implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Backups.class.getName());
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The usual lag is a few seconds. */
    private static final Duration LAG_MAX = Duration.ofSeconds(30);

    /** Where and how to back up. */
    public record Target(Backup repository, ContinuousBackup.Policy policy) {}

    /**
     * The state of all backups together.
     *
     * @param stores how many are being backed up
     * @param pending how many have not been copied since their backup started, or wait for that
     *     start
     * @param lagSeconds the greatest lag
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

    /** What a backup is for; it is restarted if any of this changes. */
    private record Duty(LogKV store, int shard, long term, SlotRange slots) {}

    private final @Nullable Target target;
    private final Stores stores;
    private final @Nullable Cluster cluster;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("logkv-backups").unstarted(this::watch);
    private volatile boolean isClosed;

    // Guarded by this.
    private final Map<Duty, ContinuousBackup> running = new HashMap<>();
    private final Map<Integer, Long> firstSeenNanos = new HashMap<>();
    private int waiting;
    private long earlierBytes;
    private long earlierFailures;
    private @Nullable String startProblem;

    // The thread holds this lock for as long as it runs. It guards the fields below.
    private final ReentrantLock watching = new ReentrantLock();
    private final Map<Integer, CompletableFuture<Void>> stopping = new HashMap<>();
    private final Set<Replica> withoutHold = new HashSet<>();

    /**
     * Prepares the backups.
     *
     * @param target null if there are to be none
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
     * @throws IllegalArgumentException if the store is in memory, or contains the repository
     */
    public void start() {
        if (target == null) {
            return;
        }
        LogKV store = stores.standalone();
        if (store == null) {
            thread.start();
        } else {
            add(
                    new Duty(store, 0, 0, SlotRange.ALL),
                    target.repository.start(directory(store), target.policy));
        }
    }

    /** Returns nothing if the server makes no backups. */
    public synchronized Optional<Summary> summary() {
        if (target == null) {
            return Optional.empty();
        }
        List<ContinuousBackup.Status> all =
                running.values().stream().map(ContinuousBackup::status).toList();
        Duration lag =
                running.entrySet().stream()
                        .map(each -> lag(each.getKey(), each.getValue().status()))
                        .max(Duration::compareTo)
                        .orElse(Duration.ZERO);
        long pending = waiting + all.stream().filter(status -> !status.hasBackup()).count();
        List<String> warnings =
                Stream.concat(
                                Stream.ofNullable(startProblem),
                                all.stream().flatMap(status -> status.problem().stream()))
                        .map(text -> text.replaceAll("\\p{Cntrl}", " "))
                        .sorted()
                        .toList();
        if (warnings.isEmpty() && lag.compareTo(LAG_MAX) > 0) {
            warnings =
                    List.of(
                            (pending > 0
                                            ? "the store is still being copied, so the backup lacks the writes of the last "
                                            : "the backup is behind by ")
                                    + lag.toSeconds()
                                    + " seconds");
        }
        return Optional.of(
                new Summary(
                        target.repository.location(),
                        all.size(),
                        pending,
                        lag.toMillis() / 1e3,
                        earlierBytes
                                + all.stream()
                                        .mapToLong(ContinuousBackup.Status::uploadedBytes)
                                        .sum(),
                        earlierFailures
                                + all.stream().mapToLong(ContinuousBackup.Status::failures).sum(),
                        warnings));
    }

    /** What happened before this node had the shard, such as a restore, does not count. */
    private Duration lag(Duty duty, ContinuousBackup.Status status) {
        Long seen = firstSeenNanos.get(duty.shard);
        return seen == null
                ? status.lag()
                : Collections.min(
                        List.of(status.lag(), Duration.ofNanos(System.nanoTime() - seen)));
    }

    void writeInfo(Report report) {
        report.add("backup_enabled", target == null ? 0 : 1);
        summary()
                .ifPresent(
                        summary -> {
                            report.add(
                                    "backup_status",
                                    !summary.warnings.isEmpty()
                                            ? "err"
                                            : summary.pending > 0 ? "starting" : "ok");
                            report.add("backup_stores", summary.stores);
                            report.addDecimal("backup_lag_seconds", summary.lagSeconds);
                            report.add("backup_uploaded_bytes", summary.uploadedBytes);
                            report.add("backup_failures", summary.failures);
                            // Clients parse a value with '=' as a list of fields.
                            report.add(
                                    "backup_error",
                                    summary.warnings.isEmpty()
                                            ? ""
                                            : summary.warnings.getFirst().replace('=', ' '));
                        });
    }

    /** Copies the last writes, within the time limit of {@link ContinuousBackup#close}. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        watching.lock();
        try {
            duties().forEach(this::stop);
            stopping.values().forEach(CompletableFuture::join);
        } finally {
            watching.unlock();
        }
    }

    private void watch() {
        watching.lock();
        try {
            while (!isClosed) {
                reconcile(
                        Objects.requireNonNull(target), Objects.requireNonNull(cluster).topology());
                LockSupport.parkNanos(POLL_NANOS);
            }
        } finally {
            watching.unlock();
        }
    }

    private void reconcile(Target to, Topology topology) {
        List<Replica> replicas = stores.replicas();
        noteShards(replicas);
        withoutHold.retainAll(replicas);
        stopping.values().removeIf(CompletableFuture::isDone);
        Set<Duty> obsolete = duties();
        String problem = null;
        for (Replica replica : replicas) {
            String leader =
                    topology.shards().stream()
                            .filter(shard -> shard.index() == replica.shard())
                            .findAny()
                            .map(Topology.Shard::leader)
                            .orElse(null);
            var duty =
                    new Duty(
                            replica.store(),
                            replica.shard(),
                            replica.appliedTerm(),
                            Objects.requireNonNullElse(replica.slots(), SlotRange.ALL));
            boolean leads = topology.self().equals(leader);
            boolean isBusy =
                    stopping.containsKey(duty.shard)
                            || obsolete.stream().anyMatch(other -> other.shard == duty.shard);
            try {
                if (leads && isBusy) {
                    obsolete.remove(duty);
                } else if (leads) {
                    withoutHold.remove(replica);
                    add(
                            duty,
                            to.repository.startAsLeader(
                                    directory(duty.store),
                                    to.policy,
                                    new ContinuousBackup.Leader(
                                            topology.clusterId(),
                                            duty.shard,
                                            duty.term,
                                            duty.slots.first(),
                                            duty.slots.last())));
                } else if (leader != null && !isBusy && !withoutHold.contains(replica)) {
                    to.repository.shard(duty.shard).keepLog(directory(duty.store), 0);
                    withoutHold.add(replica);
                }
            } catch (RuntimeException e) {
                if (stores.replicas()
                        .contains(replica)) { // otherwise its store has just been closed
                    problem = "cannot back up shard " + duty.shard + ": " + e.getMessage();
                }
            }
        }
        countWaiting(topology, obsolete);
        obsolete.forEach(this::stop);
        if (replaceProblem(problem)) {
            LOG.log(Level.WARNING, problem);
        }
    }

    private synchronized void noteShards(List<Replica> replicas) {
        replicas.forEach(replica -> firstSeenNanos.putIfAbsent(replica.shard(), System.nanoTime()));
    }

    /** Counts the shards that neither another leader nor this node backs up. */
    private synchronized void countWaiting(Topology topology, Set<Duty> obsolete) {
        waiting = 0;
        for (Topology.Shard shard : topology.shards()) {
            if ((shard.leader() == null || topology.self().equals(shard.leader()))
                    && running.keySet().stream()
                            .noneMatch(
                                    duty ->
                                            duty.shard == shard.index()
                                                    && !obsolete.contains(duty))) {
                waiting++;
            }
        }
    }

    /** Returns whether there is a new problem. */
    private synchronized boolean replaceProblem(@Nullable String problem) {
        boolean isNew = problem != null && !problem.equals(startProblem);
        startProblem = problem;
        return isNew;
    }

    private synchronized Set<Duty> duties() {
        return new HashSet<>(running.keySet());
    }

    private synchronized void add(Duty duty, ContinuousBackup backup) {
        running.put(duty, backup);
    }

    private synchronized void stop(Duty duty) {
        ContinuousBackup backup = Objects.requireNonNull(running.remove(duty));
        earlierBytes += backup.status().uploadedBytes();
        earlierFailures += backup.status().failures();
        stopping.put(
                duty.shard,
                CompletableFuture.runAsync(
                        backup::close,
                        Thread.ofPlatform().daemon().name("logkv-backup-stop")::start));
    }

    private static Path directory(LogKV store) {
        return store.directory()
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        "a store in memory cannot be backed up"));
    }
}
