package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.spi.Topology.Member;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Finds the member that an argument names, by its address or the beginning of its id. */
final class MemberChoice {
    /** The minimum length of an id prefix. A shorter prefix could be a port typed by mistake. */
    private static final int ID_DIGITS_MIN = 6;

    private MemberChoice() {}

    /**
     * Runs a command for the member that {@code node} names, or prints that no member matches.
     * Returns the exit code.
     */
    static int apply(
            ClusterStatus status, String node, Streams streams, ToIntFunction<Member> command) {
        List<Member> matches = status.members().stream().filter(matcher(node)).toList();
        if (matches.isEmpty()) {
            streams.say(
                    "no member matches "
                            + node
                            + "; the members are "
                            + describe(status.members()));
            return ExitCodes.ABSENT;
        }
        if (matches.size() > 1) {
            throw CommandFailure.usage(node + " matches several members: " + describe(matches));
        }
        return command.applyAsInt(matches.getFirst());
    }

    static String describe(Member member) {
        return member.address().forClients() + " (" + ClusterStatus.shortId(member.id()) + ")";
    }

    private static String describe(List<Member> members) {
        return members.stream().map(MemberChoice::describe).collect(Collectors.joining(", "));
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
}
