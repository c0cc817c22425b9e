package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.health.Diagnosis;
import dev.logkv.server.spi.Topology.Member;
import java.util.function.Predicate;

/** Removes a member, and waits until it has left. If the member is already leaving, only waits. */
record Removal(Watch watch, Streams streams) {

    /**
     * Removes a member and returns the exit code.
     *
     * @param node an address, or the beginning of an id
     * @param force whether fewer than three members may remain
     */
    int run(String node, boolean force) {
        return MemberChoice.apply(watch.status(), node, streams, member -> run(member, force));
    }

    /** Cancels a member's unfinished removal and returns the exit code. */
    int cancel(String node) {
        return MemberChoice.apply(watch.status(), node, streams, this::cancel);
    }

    private int cancel(Member member) {
        // Send the request even if the member is not shown as leaving: the status may be stale.
        watch.request(_ -> true, _ -> false, "CLUSTER", "CANCELREMOVE", member.id());
        streams.out()
                .line(
                        MemberChoice.describe(member)
                                + " stays in the cluster; 'logkv cluster rebalance' evens out the replicas");
        return ExitCodes.OK;
    }

    private int run(Member member, boolean force) {
        if (!member.isLeaving()) {
            checkRemaining(force);
        }
        try (var reporter =
                new InterruptReporter(
                        streams,
                        () ->
                                "a removal that has begun continues in the background; run the same command again to wait for it")) {
            return reporter.run(() -> remove(member));
        }
    }

    private void checkRemaining(boolean force) {
        long remaining =
                watch.status().members().stream().filter(member -> !member.isLeaving()).count() - 1;
        if (remaining == 0) {
            throw CommandFailure.usage("the last node of a cluster cannot be removed");
        }
        if (remaining < Diagnosis.REPLICAS && !force) {
            throw CommandFailure.usage(
                    "only %s would remain, so any failure would stop the cluster; first add a node with 'logkv serve DIR --join HOST:PORT', or give --force"
                            .formatted(remaining == 1 ? "one node" : "two nodes"));
        }
    }

    private void remove(Member member) {
        String name = MemberChoice.describe(member);
        Predicate<ClusterStatus> isGone = status -> status.member(member.id()).isEmpty();
        Predicate<ClusterStatus> hasBegun =
                status -> status.member(member.id()).map(Member::isLeaving).orElse(true);
        watch.request(_ -> true, hasBegun, "CLUSTER", "REMOVE", member.id());
        streams.out().line("removing " + name);
        streams.out().flush();
        watch.await(hasBegun);
        long version = watch.status().version();
        watch.await(isGone.or(status -> status.version() > version && !hasBegun.test(status)));
        if (!isGone.test(watch.status())) {
            throw CommandFailure.unusable("the removal of " + name + " was cancelled");
        }
        streams.out().line(name + " has left the cluster; its directory can be deleted");
    }
}
