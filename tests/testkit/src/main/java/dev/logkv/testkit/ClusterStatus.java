package dev.logkv.testkit;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The reply to {@code CLUSTER STATUS}, for tests and benchmarks. It shares no code with the
 * product. {@link #toString} returns it as it was received.
 */
public record ClusterStatus(String text, List<Line> lines) {

    public static ClusterStatus parse(String text) {
        var lines = new ArrayList<Line>();
        for (String line : text.lines().toList()) {
            String[] words = line.split(" ");
            var fields = new HashMap<String, String>();
            for (String word : words) {
                String[] pair = word.split("=", 2);
                if (pair.length == 2) {
                    fields.put(pair[0], pair[1]);
                }
            }
            lines.add(new Line(words[0], fields));
        }
        return new ClusterStatus(text, lines);
    }

    public Line cluster() {
        return all("cluster").getFirst();
    }

    /** Returns the id of the node that replied. */
    public String self() {
        return cluster().get("self");
    }

    public List<Line> members() {
        return all("member");
    }

    public List<String> memberIds() {
        return members().stream().map(member -> member.get("id")).toList();
    }

    /** Returns the shards, by index. */
    public List<Line> shards() {
        return all("shard");
    }

    /** Returns the index of the shard that has a slot. */
    public int shardOf(int slot) {
        List<Line> shards = shards();
        return IntStream.range(0, shards.size())
                .filter(i -> shards.get(i).number("first_slot") <= slot)
                .filter(i -> shards.get(i).number("last_slot") >= slot)
                .findAny()
                .orElseThrow();
    }

    public List<Line> copies(int shard) {
        return all("copy").stream().filter(copy -> copy.number("shard") == shard).toList();
    }

    /** Returns the id of a shard's leader, or {@code -}. */
    public String leader(int shard) {
        return shards().get(shard).get("leader");
    }

    /** Returns the client port of a shard's leader, which must exist. */
    public int leaderPort(int shard) {
        return (int) members().get(memberIds().indexOf(leader(shard))).number("port");
    }

    /** Returns the applied index of each replica of the node that replied, by shard. */
    public Map<Integer, Long> applied() {
        var applied = new HashMap<Integer, Long>();
        for (Line copy : all("copy")) {
            if (copy.get("member").equals(self())) {
                applied.put((int) copy.number("shard"), copy.number("applied"));
            }
        }
        return applied;
    }

    /** Returns the ids of the members that should have a replica of a shard. */
    public List<String> assigned(int shard) {
        return List.of(shards().get(shard).get("assigned").split(","));
    }

    /**
     * Returns whether all members are reachable and staying, and each shard has a leader and as
     * many voting replicas as it should have.
     */
    public boolean isSettled() {
        int replicas = Math.min(3, members().size());
        return members().stream().allMatch(m -> m.flag("reachable") && !m.flag("leaving"))
                && IntStream.range(0, shards().size()).allMatch(s -> isShardSettled(s, replicas));
    }

    /** Like {@link #isSettled()}, for a cluster that must have this many members. */
    public boolean isSettled(int members) {
        return members().size() == members && isSettled();
    }

    /** Returns whether the node calls the cluster healthy. */
    public boolean isHealthy() {
        return cluster().get("health").equals("healthy");
    }

    @Override
    public String toString() {
        return text;
    }

    private boolean isShardSettled(int shard, int replicas) {
        List<String> roles = copies(shard).stream().map(copy -> copy.get("role")).toList();
        return shards().get(shard).flag("settled")
                && !leader(shard).equals("-")
                && assigned(shard).size() == replicas
                && roles.size() == replicas
                && Set.of("leader", "follower").containsAll(roles);
    }

    private List<Line> all(String kind) {
        return lines.stream().filter(line -> line.kind().equals(kind)).toList();
    }

    /** A line's first word and its {@code key=value} fields. */
    public record Line(String kind, Map<String, String> fields) {
        public String get(String key) {
            return requireNonNull(fields.get(key), () -> "no " + key + " in " + this);
        }

        public long number(String key) {
            return Long.parseLong(get(key));
        }

        public boolean flag(String key) {
            return number(key) != 0;
        }
    }
}
