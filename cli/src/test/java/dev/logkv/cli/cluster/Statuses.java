package dev.logkv.cli.cluster;

import java.util.ArrayList;
import java.util.stream.Collectors;

/** Builds replies to {@code CLUSTER STATUS}. Member {@code a} has the id aaa... and so on. */
final class Statuses {

    private Statuses() {}

    static String id(char member) {
        return String.valueOf(member).repeat(40);
    }

    /** Returns a reply of member {@code a}. */
    static String status(int version, String... lines) {
        return "cluster id=c1 version="
                + version
                + " self="
                + id('a')
                + " shards=1\n"
                + String.join("\n", lines)
                + "\n";
    }

    /**
     * Returns a healthy member's line.
     *
     * @param changes fields that replace the defaults
     */
    static String member(char member, int port, String changes) {
        return "member id=%s host=127.0.0.1 port=%s raft_port=9 reachable=1 leaving=0 headroom_bytes=5368709120 clock_offset_ms=0 %s"
                .formatted(id(member), port, changes);
    }

    /** Returns the lines of shard 0, with a replica for each letter. The first one leads. */
    static String shard(String members, String changes) {
        var lines = new ArrayList<String>();
        lines.add(
                "shard index=0 first_slot=0 last_slot=16383 term=3 leader=%s settled=1 assigned=%s %s"
                        .formatted(
                                id(members.charAt(0)),
                                members.chars()
                                        .mapToObj(member -> id((char) member))
                                        .collect(Collectors.joining(",")),
                                changes));
        for (int i = 0; i < members.length(); i++) {
            lines.add(copy(members.charAt(i), i == 0 ? "role=leader" : "lag=" + i));
        }
        return String.join("\n", lines);
    }

    static String copy(char member, String changes) {
        return "copy shard=0 member=%s role=follower applied=90 lag=0 bytes=2048 snapshot_bytes=0 %s"
                .formatted(id(member), changes);
    }
}
