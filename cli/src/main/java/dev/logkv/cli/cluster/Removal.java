package dev.logkv.cli.cluster;

import dev.logkv.cli.cluster.ClusterStatus.Member;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.client.Endpoint;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Removes a member, and waits until it has left. Repeating it only waits. */
record Removal(Watch watch, Streams streams) {

    /** With fewer, a mistyped port could match an id. */
    private static final int ID_DIGITS_MIN = 6;

    /**
     * Returns the exit code.
     *
     * @param node an address, or the beginning of an id
     * @param force whether fewer than three members may remain
     */
    int run(String node, boolean force) {
        List<Member> matches = watch.status().members().stream().filter(matcher(node)).toList();
        if (matches.isEmpty()) {
            streams.say(
                    "no member matches "
                            + node
                            + "; the members are "
                            + describe(watch.status().members()));
            return ExitCodes.ABSENT;
        }
        if (matches.size() > 1) {
            throw CommandFailure.usage(node + " matches several members: " + describe(matches));
        }
        Member member = matches.getFirst();
        if (!member.isLeaving()) {
            checkRemaining(force);
        }
        try (var reporter =
                new InterruptReporter(
                        streams,
                        () ->
                                "a removal that has begun continues, and the same command waits for it")) {
            return reporter.run(() -> remove(member));
        }
    }

    private static Predicate<Member> matcher(String node) {
        if (node.contains(":")) {
            Endpoint address = Endpoint.parse(node);
            return member ->
                    member.address().port() == address.port()
                            && member.address().host().equalsIgnoreCase(address.host());
        }
        if (node.length() < ID_DIGITS_MIN || !node.matches("\\p{XDigit}+")) {
            throw CommandFailure.usage(
                    "'" + node + "' is neither HOST:PORT nor at least six digits of a node's id");
        }
        return member -> member.id().startsWith(node.toLowerCase(Locale.ROOT));
    }

    private void checkRemaining(boolean force) {
        long remaining =
                watch.status().members().stream().filter(member -> !member.isLeaving()).count() - 1;
        if (remaining == 0) {
            throw CommandFailure.usage("the last node of a cluster cannot be removed");
        }
        if (remaining < ClusterStatus.REPLICAS && !force) {
            throw CommandFailure.usage(
                    "only %s would remain, so any failure would stop the cluster; first add a node with 'logkv serve DIR --join HOST:PORT', or give --force"
                            .formatted(remaining == 1 ? "one node" : "two nodes"));
        }
    }

    private void remove(Member member) {
        String name = describe(List.of(member));
        watch.request(
                _ -> true,
                status -> status.member(member.id()).map(Member::isLeaving).orElse(true),
                "CLUSTER",
                "REMOVE",
                member.id());
        streams.out().line("removing " + name);
        streams.out().flush();
        watch.await(status -> status.member(member.id()).isEmpty());
        streams.out().line(name + " has left the cluster; its directory can be deleted");
    }

    private static String describe(List<Member> members) {
        return members.stream()
                .map(member -> member.address() + " (" + ClusterStatus.shortId(member.id()) + ")")
                .collect(Collectors.joining(", "));
    }
}
