package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.DurationConverter;
import dev.logkv.server.client.ErrorReply;
import dev.logkv.server.health.Warning;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Role;
import dev.logkv.server.spi.Topology.Shard;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Follows a cluster while it changes: polls its status, reports progress and obstacles on standard
 * error, and gives up when nothing has moved for a while. It outlasts elections and the loss of the
 * asked node. Not thread-safe.
 */
final class Watch {

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(3);
    private static final int REPLICAS_SHOWN = 3;

    /** Longer than a node takes to notice a lost leader, so a refusal that lasts is final. */
    private static final Duration REFUSAL_TIME = Duration.ofSeconds(3);

    private final ClusterConnection cluster;
    private final Streams streams;
    private final Duration stallTimeout;
    private final Pace pace;

    /** The states since the last request. Only a new one is progress; a restarted copy is not. */
    private final Set<String> states = new HashSet<>();

    private final Set<String> saidObstacles = new HashSet<>();
    private ClusterStatus status;
    private List<String> obstacles = List.of();
    private long progressNanos;
    private long reportNanos;

    /** Fetches the status, and fails at once if that is not possible. */
    Watch(ClusterConnection cluster, Streams streams, Duration stallTimeout, Pace pace) {
        this.cluster = cluster;
        this.streams = streams;
        this.stallTimeout = stallTimeout;
        this.pace = pace;
        status = cluster.status();
        restart();
    }

    /** Returns the latest status. */
    ClusterStatus status() {
        return status;
    }

    /**
     * Waits until the status meets a condition.
     *
     * @throws CommandFailure if there is no progress
     */
    void await(Predicate<ClusterStatus> condition) {
        while (!condition.test(status)) {
            poll();
        }
    }

    /** Waits for a condition that may never hold, for as long as news takes to reach a node. */
    void expect(Predicate<ClusterStatus> condition) {
        long start = pace.nanos();
        await(condition.or(_ -> pace.hasPassed(REFUSAL_TIME, start)));
    }

    /**
     * Sends a request until a node accepts it, and returns the reply. After a failure it may have
     * taken effect, so it is repeated only when and if the status allows that.
     *
     * @param isDue whether the request may be sent
     * @param isNeedless whether it need not be sent any more, in which case this returns null
     * @throws CommandFailure if the cluster refuses it
     */
    @Nullable String request(
            Predicate<ClusterStatus> isDue,
            Predicate<ClusterStatus> isNeedless,
            String... command) {
        return request(isDue, isNeedless, true, command);
    }

    /** Like {@link #request}, for one whose refusal is final also while shard 0 has no leader. */
    void requestWithoutLeader(Predicate<ClusterStatus> isNeedless, String... command) {
        request(_ -> true, isNeedless, false, command);
    }

    private @Nullable String request(
            Predicate<ClusterStatus> isDue,
            Predicate<ClusterStatus> isNeedless,
            boolean needsLeader,
            String[] command) {
        String refusal = "";
        long refusalNanos = pace.nanos();
        while (true) {
            await(isDue.or(isNeedless));
            if (isNeedless.test(status)) {
                return null;
            }
            streams.checkInterrupted();
            try {
                String reply = cluster.call(command);
                restart();
                return reply;
            } catch (UncheckedIOException _) {
                refusal = ""; // the next poll asks another node
            } catch (ErrorReply e) {
                // Shard 0 holds the placement, so its leader decides.
                Shard first = status.shards().getFirst();
                String latest = first.term() + " " + e.getMessage();
                if ((first.leader() == null && needsLeader) || !latest.equals(refusal)) {
                    refusal = latest;
                    refusalNanos = pace.nanos();
                } else if (pace.hasPassed(REFUSAL_TIME, refusalNanos)) {
                    throw CommandFailure.unusable(e.detail());
                }
            }
            poll();
        }
    }

    private void restart() {
        states.clear();
        progressNanos = pace.nanos();
        reportNanos = progressNanos;
    }

    private void poll() {
        pace.pause();
        streams.checkInterrupted();
        try {
            status = cluster.status();
            obstacles =
                    status.diagnose().warnings().stream()
                            .filter(warning -> warning.kind().isObstacle())
                            .map(Warning::text)
                            .toList();
            if (states.add(state())) {
                progressNanos = pace.nanos();
            }
        } catch (UncheckedIOException e) {
            obstacles = List.of(String.valueOf(e.getMessage()));
        }
        if (pace.hasPassed(stallTimeout, progressNanos)) {
            throw CommandFailure.unusable(
                    "no progress for %s: %s. Moves that have begun continue when they can"
                            .formatted(
                                    DurationConverter.words(stallTimeout),
                                    obstacles.isEmpty()
                                            ? progress() + "; see the nodes' logs"
                                            : String.join("; ", obstacles)));
        }
        if (pace.hasPassed(REPORT_INTERVAL, reportNanos)) {
            reportNanos = pace.nanos();
            obstacles.stream()
                    .filter(saidObstacles::add)
                    .forEach(obstacle -> streams.say("warning: " + obstacle));
            if (!moving().isEmpty()) {
                streams.say(progress());
            }
        }
    }

    /** Returns what a move changes in the status, but clients' writes and elections do not. */
    private String state() {
        var state = new StringBuilder().append(status.version());
        for (Shard shard : moving()) {
            state.append(" shard ").append(shard.index()).append(' ').append(shard.splitProgress());
            for (Copy copy : shard.copies()) {
                state.append(' ').append(ClusterStatus.shortId(copy.member())).append(' ');
                state.append(
                        switch (copy.role()) {
                            case COPYING -> "copying " + copy.bytes();
                            case LEARNER -> "learner " + copy.lag();
                            case LEADER, FOLLOWER -> "voter";
                            case DOWN -> "down";
                        });
            }
        }
        return state.toString();
    }

    private String progress() {
        List<Shard> moving = moving();
        List<String> parts = new ArrayList<>();
        parts.add(
                "waiting for %s of %s shards to settle"
                        .formatted(moving.size(), status.shards().size()));
        for (Shard shard : moving) {
            if (shard.isSplitting()) {
                parts.add(
                        "shard %s: %s keys counted or dropped"
                                .formatted(shard.index(), Humanize.count(shard.splitProgress())));
            }
            for (Copy copy : shard.copies()) {
                String replica =
                        "shard %s on %s: ".formatted(shard.index(), status.name(copy.member()));
                if (copy.role() == Role.COPYING && copy.snapshotBytes() > 0) {
                    parts.add(replica + "copied " + StatusText.progress(copy));
                } else if (copy.role() == Role.LEARNER
                        && copy.lag() > 0
                        && shard.assigned().contains(copy.member())) {
                    parts.add(replica + "catching up, lag " + Humanize.count(copy.lag()));
                }
            }
        }
        return parts.stream().limit(1 + REPLICAS_SHOWN).collect(Collectors.joining("; "));
    }

    private List<Shard> moving() {
        return status.shards().stream()
                .filter(shard -> !shard.isSettled() || shard.leader() == null)
                .toList();
    }
}
