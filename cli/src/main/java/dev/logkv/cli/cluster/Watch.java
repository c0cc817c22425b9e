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
 * error, and gives up when nothing has moved for a while. Polling continues through elections, and
 * switches to another node if the polled node fails. Not thread-safe.
 */
final class Watch {

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(3);
    private static final int REPLICAS_SHOWN = 3;

    /**
     * How long a request must keep failing with the same error before the error counts as final.
     * This exceeds the time that a node takes to notice a lost leader.
     */
    private static final Duration REFUSAL_TIME = Duration.ofSeconds(3);

    private final ClusterConnection cluster;
    private final Streams streams;
    private final Duration stallTimeout;
    private final Pace pace;

    /**
     * The results of {@link #state} seen since the last request. Only an unseen state counts as
     * progress, so a replica copy that keeps restarting still times out.
     */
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

    /**
     * Waits until a condition holds, but at most for {@link #REFUSAL_TIME}, which is long enough
     * for the polled node to learn of a change.
     */
    void expect(Predicate<ClusterStatus> condition) {
        long start = pace.nanos();
        await(condition.or(_ -> pace.hasPassed(REFUSAL_TIME, start)));
    }

    /**
     * Sends a request until a node accepts it, and returns the reply. A failed attempt may still
     * have taken effect, so both predicates are tested before every attempt.
     *
     * @param isDue tests whether the request may be sent now
     * @param isNeedless tests whether the request has become unnecessary, in which case this method
     *     returns null
     * @throws CommandFailure if the cluster refuses the request
     */
    @Nullable String request(
            Predicate<ClusterStatus> isDue,
            Predicate<ClusterStatus> isNeedless,
            String... command) {
        return request(isDue, isNeedless, true, command);
    }

    /**
     * Like {@link #request}, for a command that does not need shard 0 to have a leader. A
     * persistent error is therefore final even while that shard has no leader.
     */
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
                // The leader of shard 0 decides on cluster changes, so an error is final only if it
                // persists within one Raft term of that shard.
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

    /**
     * Returns a summary of the status for detecting progress. It includes the values that change as
     * replicas move, and omits those that only client writes and elections change.
     */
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
