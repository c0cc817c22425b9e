package dev.logkv.server.http;

import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Role;
import dev.logkv.server.spi.Topology.Shard;
import java.util.List;

/** Derives the topology in which one member is down, and twelve entries behind. */
final class Outage {
    private Outage() {}

    static Topology of(Topology before, String id) {
        return new Topology(
                before.clusterId(),
                before.version(),
                before.self(),
                before.members().stream().map(member -> of(member, id)).toList(),
                before.shards().stream().map(shard -> of(shard, id)).toList(),
                before.settings());
    }

    private static Member of(Member member, String id) {
        return member.id().equals(id)
                ? new Member(id, member.address(), false, false, 0, 0, "", false, 0, List.of())
                : member;
    }

    private static Shard of(Shard shard, String id) {
        var down = new Copy(id, Role.DOWN, 1, 12, 0, 0, false, BackupState.UNKNOWN);
        return new Shard(
                shard.index(),
                shard.firstSlot(),
                shard.lastSlot(),
                shard.term(),
                shard.leader(),
                shard.assigned(),
                shard.copies().stream()
                        .map(copy -> copy.member().equals(id) ? down : copy)
                        .toList(),
                shard.isSettled(),
                Topology.Shard.NO_SPLIT);
    }
}
