package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A reply to {@code CLUSTER STATUS}: lines of a kind, with {@code key=value} fields. */
record ClusterStatus(String text) {

    /** One line's fields. */
    record Line(Map<String, String> fields) {
        String get(String key) {
            return fields.getOrDefault(key, "");
        }

        long number(String key) {
            return Long.parseLong(get(key));
        }
    }

    static ClusterStatus of(Server node) throws IOException {
        try (Connection connection = node.connect()) {
            return new ClusterStatus(connection.call("CLUSTER", "STATUS"));
        }
    }

    List<Line> lines(String kind) {
        var lines = new ArrayList<Line>();
        for (String line : text.lines().filter(each -> each.startsWith(kind + " ")).toList()) {
            var fields = new HashMap<String, String>();
            for (String field : line.substring(kind.length() + 1).split(" ")) {
                fields.put(field.replaceFirst("=.*", ""), field.replaceFirst("[^=]*=", ""));
            }
            lines.add(new Line(fields));
        }
        return lines;
    }

    /** Returns whether all members are up, no shard moves, and every replica votes. */
    boolean isSettled(int members) {
        int copies = lines("shard").size() * Math.min(members, ClusterPart.REPLICAS);
        return lines("member").size() == members
                && lines("member").stream().allMatch(line -> line.get("reachable").equals("1"))
                && lines("shard").stream().allMatch(line -> line.get("settled").equals("1"))
                && lines("copy").size() == copies
                && lines("copy").stream()
                        .allMatch(line -> line.get("role").matches("leader|follower"));
    }

    /** Returns the client port of a shard's leader. */
    int leaderPort(int shard) throws IOException {
        String leader = lines("shard").get(shard).get("leader");
        for (Line member : lines("member")) {
            if (member.get("id").equals(leader)) {
                return (int) member.number("port");
            }
        }
        throw new IOException("shard " + shard + " has no leader");
    }

    int shardOf(int slot) {
        return (int)
                lines("shard").stream().filter(line -> line.number("last_slot") < slot).count();
    }

    /** Returns the id of the node that replied. */
    String self() {
        return lines("cluster").getFirst().get("self");
    }

    /** Returns the applied index of each replica of the node that replied, by shard. */
    Map<Integer, Long> applied() {
        var applied = new TreeMap<Integer, Long>();
        for (Line copy : lines("copy")) {
            if (copy.get("member").equals(self())) {
                applied.put((int) copy.number("shard"), copy.number("applied"));
            }
        }
        return applied;
    }
}
