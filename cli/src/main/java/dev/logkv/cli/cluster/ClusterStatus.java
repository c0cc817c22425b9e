package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import dev.logkv.server.client.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The reply to {@code CLUSTER STATUS}.
 *
 * @param version increases with each change of the members or assignments
 * @param self the id of the node that replied
 */
public record ClusterStatus(
        String id, long version, String self, List<Member> members, List<Shard> shards) {

    /** The number of replicas that a shard has if there are enough nodes. */
    public static final int REPLICAS = 3;

    private static final int SHORT_ID_DIGITS = 8;

    /** A node. Its numbers are outdated unless it is reachable. */
    public record Member(
            String id,
            Endpoint address,
            int raftPort,
            boolean isReachable,
            boolean isLeaving,
            long headroomBytes,
            long clockOffsetMillis) {}

    /**
     * A range of slots.
     *
     * @param leader a member's id; null if there is none
     * @param isSettled whether no replica or leader is about to move
     */
    public record Shard(
            int index,
            int firstSlot,
            int lastSlot,
            long term,
            @Nullable String leader,
            boolean isSettled,
            List<String> assigned,
            List<Copy> copies) {

        /** Returns the number of replicas that are up and vote. */
        public long voters() {
            return copies.stream().filter(copy -> copy.role().matches("leader|follower")).count();
        }
    }

    /**
     * A member's replica of a shard.
     *
     * @param bytes the size of its store, or what it has received of a snapshot
     */
    public record Copy(
            String member, String role, long applied, long lag, long bytes, long snapshotBytes) {

        boolean isCopying() {
            return role.equals("copying");
        }

        /** Describes how much of a snapshot it has received. */
        String progress() {
            return snapshotBytes <= 0
                    ? "waiting for a snapshot"
                    : "%s of %s (%s%%)"
                            .formatted(
                                    Humanize.bytes(bytes),
                                    Humanize.bytes(snapshotBytes),
                                    Math.min(100, 100 * bytes / snapshotBytes));
        }
    }

    /** Parses a reply. Unknown lines and fields are ignored, since newer nodes may add some. */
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

    /** Returns the member with an id, if there is one. */
    public Optional<Member> member(@Nullable String memberId) {
        return members.stream().filter(member -> member.id().equals(memberId)).findAny();
    }

    /** Returns the address of a member, or the short id of a former one. */
    String name(String memberId) {
        return member(memberId)
                .map(member -> member.address().toString())
                .orElse(shortId(memberId));
    }

    static String shortId(String memberId) {
        return memberId.substring(0, Math.min(SHORT_ID_DIGITS, memberId.length()));
    }

    /** Returns whether every shard has a leader, and nothing is about to move. */
    public boolean isSettled() {
        return shards.stream().allMatch(shard -> shard.isSettled() && shard.leader() != null);
    }

    private static Member member(Line line) {
        return new Member(
                line.text("id"),
                new Endpoint(line.text("host"), (int) line.number("port")),
                (int) line.number("raft_port"),
                line.number("reachable") != 0,
                line.number("leaving") != 0,
                line.number("headroom_bytes"),
                line.number("clock_offset_ms"));
    }

    private static Shard shard(Line line, List<Line> copies) {
        long index = line.number("index");
        return new Shard(
                (int) index,
                (int) line.number("first_slot"),
                (int) line.number("last_slot"),
                line.number("term"),
                line.text("leader").equals("-") ? null : line.text("leader"),
                line.number("settled") != 0,
                List.of(line.text("assigned").split(",")),
                copies.stream()
                        .filter(copy -> copy.number("shard") == index)
                        .map(ClusterStatus::copy)
                        .toList());
    }

    private static Copy copy(Line line) {
        return new Copy(
                line.text("member"),
                line.text("role"),
                line.number("applied"),
                line.number("lag"),
                line.number("bytes"),
                line.number("snapshot_bytes"));
    }

    /** A word, followed by {@code key=value} fields. */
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

        long number(String key) {
            return Long.parseLong(text(key));
        }
    }
}
