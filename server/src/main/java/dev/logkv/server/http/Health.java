package dev.logkv.server.http;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Stats;
import dev.logkv.server.health.Diagnosis;
import dev.logkv.server.measure.BusyThreads;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Shard;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides whether the server is healthy, without waiting for its event loop. Thread-safe. */
final class Health {

    /**
     * What is wrong with the server.
     *
     * @param failure why it does not work at all, or null
     * @param remarks why some requests fail
     */
    record Findings(@Nullable String failure, List<String> remarks) {
        static Findings failed(String failure) {
            return new Findings(failure, List.of());
        }

        List<String> all() {
            return failure == null ? remarks : List.of(failure);
        }
    }

    /** How often the event loop calls {@link #beat}. */
    static final long BEAT_SECONDS = 1;

    /** The time without progress after which the event loop or a shard thread counts as stuck. */
    private static final long STUCK_SECONDS = 5;

    private static final String LOADING = "the server is loading its data";
    private static final Pattern SHARD = Pattern.compile("shard=(\\d{1,5})");

    private final Supplier<List<LogKV>> stores;
    private final Supplier<@Nullable Topology> topology;
    private final Supplier<List<String>> certificateProblems;
    private final BusyThreads shardThreads;
    private final LongSupplier nanos;
    private volatile long beatNanos;
    private volatile boolean stopping;

    /** Creates the checks. The topology is null for a standalone server. */
    Health(
            Supplier<List<LogKV>> stores,
            Supplier<@Nullable Topology> topology,
            Supplier<List<String>> certificateProblems,
            BusyThreads shardThreads,
            LongSupplier nanos) {
        this.certificateProblems = certificateProblems;
        this.stores = stores;
        this.topology = topology;
        this.shardThreads = shardThreads;
        this.nanos = nanos;
        beatNanos = nanos.getAsLong();
    }

    /** Records a heartbeat, which shows that the event loop is making progress. */
    void beat() {
        beatNanos = nanos.getAsLong();
    }

    void markStopping() {
        stopping = true;
    }

    /**
     * Checks that this server works. A full disk, corrupt files, expired certificates and the
     * cluster's warnings are reported with status 200: the server still serves other requests, and
     * a restart would fix none.
     */
    Page check() {
        Topology current = topology.get();
        return check(current == null ? null : new Diagnosis(current));
    }

    private Page check(@Nullable Diagnosis diagnosis) {
        Findings findings = examine();
        if (findings.failure() != null) {
            return unavailable(findings.failure());
        }
        var text = new StringBuilder("ok");
        findings.remarks().forEach(remark -> text.append("; ").append(remark));
        if (diagnosis != null && diagnosis.verdict() == Diagnosis.Verdict.DEGRADED) {
            text.append(
                    diagnosis.warnings().stream()
                            .map(warning -> warning.kind().label())
                            .distinct()
                            .collect(Collectors.joining(", ", "; the cluster is degraded (", ")")));
        }
        return Page.text(HttpResponseStatus.OK, text.toString());
    }

    /** Checks that this server works, and has loaded its data or caught up with its shards. */
    Page checkReady() {
        Topology current = topology.get();
        if (current == null) {
            return isLoading() ? loading() : check();
        }
        var diagnosis = new Diagnosis(current);
        String reason = diagnosis.whyNotReady(current.self());
        return reason == null ? check(diagnosis) : unavailable(reason);
    }

    Findings examine() {
        if (stopping) {
            return Findings.failed("the server is stopping");
        }
        long silentSeconds = TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong() - beatNanos);
        if (silentSeconds >= STUCK_SECONDS) {
            return Findings.failed(
                    "the event loop has been stuck for " + silentSeconds + " seconds");
        }
        long busySeconds =
                TimeUnit.NANOSECONDS.toSeconds(shardThreads.longestNanos(nanos.getAsLong()));
        if (busySeconds >= STUCK_SECONDS) {
            return Findings.failed("a shard thread has been stuck for " + busySeconds + " seconds");
        }
        Topology current = topology.get();
        Member self = current == null ? null : current.member(current.self());
        if (self != null && self.hasHungDisk()) {
            return Findings.failed("this node's disk hangs");
        }
        boolean isFull = false;
        int corruptFiles = 0;
        for (LogKV store : stores.get()) {
            try {
                Stats stats = store.stats();
                if (stats.readOnlyReason().isPresent()) {
                    return Findings.failed(
                            "the store is read-only: " + stats.readOnlyReason().get());
                }
                isFull |= store.headroomBytes() == 0;
                corruptFiles += stats.corruptFiles().size();
            } catch (LogKVException.Io e) {
                return Findings.failed(String.valueOf(e.getMessage()));
            } catch (IllegalStateException closed) {
                if (current == null) {
                    throw closed; // only a replica's store is closed while the server runs
                }
            }
        }
        var remarks = new ArrayList<>(certificateProblems.get());
        if (isLoading()) {
            remarks.add(LOADING);
        }
        if (isFull) {
            remarks.add("the disk is full, so only reads and deletes work");
        }
        if (corruptFiles > 0) {
            remarks.add("corrupt files: " + corruptFiles);
        }
        String leaderless =
                current == null ? "" : indexes(current.shards(), shard -> shard.leader() == null);
        if (!leaderless.isEmpty()) {
            remarks.add("no leader for shard " + leaderless);
        }
        return new Findings(null, remarks);
    }

    /**
     * Checks that this server works, and is the leader of the requested shards. A standalone server
     * counts as the leader of shard 0.
     *
     * @param query {@code shard=N}, or empty for all shards
     */
    Page checkLeader(String query) {
        Topology current = topology.get();
        int count = current == null ? 1 : current.shards().size();
        Matcher selected = SHARD.matcher(query);
        int index = selected.matches() ? Integer.parseInt(selected.group(1)) : count;
        if (!query.isEmpty() && index >= count) {
            return Page.text(
                    HttpResponseStatus.BAD_REQUEST,
                    "the only parameter is shard, from 0 to " + (count - 1));
        }
        Page health = current == null ? checkReady() : check();
        if (current == null || !health.status().equals(HttpResponseStatus.OK)) {
            return health;
        }
        String others =
                indexes(
                        query.isEmpty() ? current.shards() : List.of(current.shards().get(index)),
                        shard -> !current.self().equals(shard.leader()));
        return others.isEmpty() ? health : unavailable("this node does not lead shard " + others);
    }

    /** Returns the answer to a readiness check while the server {@link #isLoading}. */
    static Page loading() {
        return unavailable(LOADING);
    }

    /** Returns whether this is a standalone server that has no store yet. */
    boolean isLoading() {
        return topology.get() == null && stores.get().isEmpty();
    }

    private static String indexes(List<Shard> shards, Predicate<Shard> filter) {
        return shards.stream()
                .filter(filter)
                .map(shard -> Integer.toString(shard.index()))
                .collect(Collectors.joining(", "));
    }

    private static Page unavailable(String reason) {
        return Page.text(HttpResponseStatus.SERVICE_UNAVAILABLE, reason);
    }
}
