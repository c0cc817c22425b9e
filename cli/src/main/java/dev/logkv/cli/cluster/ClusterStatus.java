package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.KeyText;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.health.Diagnosis;
import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Role;
import dev.logkv.server.spi.Topology.Shard;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reply to {@code CLUSTER STATUS}.
 *
 * @param version increases with each change of the members or assignments
 * @param self the id of the node that replied
 */
public record ClusterStatus(
        String id, long version, String self, List<Member> members, List<Shard> shards) {

    private static final int SHORT_ID_DIGITS = 8;

    /**
     * Parses a reply. Unknown lines and fields are ignored, since newer nodes may add some. Fields
     * that older nodes do not send default to the values of a healthy node.
     */
    public static ClusterStatus parse(String reply) {
        Map<String, List<Line>> lines =
                reply.lines().map(Line::parse).collect(Collectors.groupingBy(Line::kind));
        try {
            Line cluster = lines.getOrDefault("cluster", List.of(Line.parse("cluster"))).getFirst();
            List<Line> copies = lines.getOrDefault("copy", List.of());
            return new ClusterStatus(
                    cluster.text("id"),
                    cluster.number("version"),
                    cluster.text("self"),
                    lines.getOrDefault("member", List.of()).stream()
                            .map(ClusterStatus::member)
                            .toList(),
                    lines.getOrDefault("shard", List.of()).stream()
                            .map(line -> shard(line, copies))
                            .toList());
        } catch (IllegalArgumentException e) {
            throw CommandFailure.unusable(
                    "the reply to CLUSTER STATUS is malformed: " + e.getMessage());
        }
    }

    Diagnosis diagnose() {
        return new Diagnosis(members, shards);
    }

    /** Returns the address of a member's client port. */
    static Endpoint endpoint(Member member) {
        return new Endpoint(member.address().host(), member.address().port());
    }

    public static String label(Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the member with an id, if there is one. */
    public Optional<Member> member(@Nullable String memberId) {
        return members.stream().filter(member -> member.id().equals(memberId)).findAny();
    }

    /** Returns a member's address, or its shortened id if it has left the cluster. */
    String name(String memberId) {
        return member(memberId)
                .map(member -> member.address().forClients())
                .orElse(shortId(memberId));
    }

    static String shortId(String memberId) {
        return memberId.substring(0, Math.min(SHORT_ID_DIGITS, memberId.length()));
    }

    /** Returns whether every shard has a leader, and has no move or split pending. */
    public boolean isSettled() {
        return shards.stream().allMatch(shard -> shard.isSettled() && shard.leader() != null);
    }

    private static Member member(Line line) {
        return new Member(
                line.text("id"),
                new NodeAddress(
                        line.text("host"),
                        (int) line.number("port"),
                        (int) line.number("raft_port")),
                line.number("reachable") != 0,
                line.number("leaving") != 0,
                line.number("headroom_bytes"),
                line.number("clock_offset_ms"),
                line.text("zone", ""),
                line.text("stopping", "0").equals("1"),
                Long.parseLong(line.text("fsync_ms", "0")),
                line.ids("unreached"));
    }

    private static Shard shard(Line line, List<Line> copies) {
        long index = line.number("index");
        return new Shard(
                (int) index,
                (int) line.number("first_slot"),
                (int) line.number("last_slot"),
                line.number("term"),
                line.text("leader").equals("-") ? null : line.text("leader"),
                line.ids("assigned"),
                copies.stream()
                        .filter(copy -> copy.number("shard") == index)
                        .map(ClusterStatus::copy)
                        .toList(),
                line.number("settled") != 0,
                Long.parseLong(line.text("split_progress", Long.toString(Shard.NO_SPLIT))));
    }

    private static Copy copy(Line line) {
        return new Copy(
                line.text("member"),
                Stream.of(Role.values())
                        .filter(role -> label(role).equals(line.text("role")))
                        .findAny()
                        .orElse(Role.LEARNER),
                line.number("applied"),
                line.number("lag"),
                line.number("bytes"),
                line.number("snapshot_bytes"),
                line.text("current", line.text("role").matches("leader|follower") ? "1" : "0")
                        .equals("1"),
                BackupState.of(line.text("backup", "")));
    }

    /** One line of the reply: a word that gives its kind, then {@code key=value} fields. */
    private record Line(String kind, Map<String, String> fields) {

        static Line parse(String text) {
            String[] words = KeyText.onOneLine(text).strip().split(" +", -1);
            Map<String, String> fields = new HashMap<>();
            for (String word : words) {
                String[] field = word.split("=", 2);
                if (field.length == 2) {
                    fields.put(field[0], field[1]);
                }
            }
            return new Line(words[0], fields);
        }

        String text(String key) {
            String value = fields.get(key);
            if (value == null) {
                throw new IllegalArgumentException("no " + key + " in a '" + kind + "' line");
            }
            return value;
        }

        String text(String key, String ifAbsent) {
            return fields.getOrDefault(key, ifAbsent);
        }

        List<String> ids(String key) {
            return Stream.of(text(key, "").split(",")).filter(id -> !id.isEmpty()).toList();
        }

        long number(String key) {
            return Long.parseLong(text(key));
        }
    }
}
