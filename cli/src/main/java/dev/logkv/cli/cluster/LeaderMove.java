package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.spi.Topology.Member;
import org.jspecify.annotations.Nullable;

/** Makes a member the preferred leader of a shard, and waits until it leads. */
record LeaderMove(Watch watch, Streams streams) {
    /**
     * Moves a shard's leadership to a node, and returns the exit code.
     *
     * @param shard the shard's number; may be null if the cluster has only one shard
     */
    int run(String node, @Nullable Integer shard) {
        int count = watch.status().shards().size();
        if (shard == null ? count > 1 : shard < 0 || shard >= count) {
            throw CommandFailure.usage("give a --shard from 0 to " + (count - 1));
        }
        return MemberChoice.apply(
                watch.status(), node, streams, member -> move(member, shard == null ? 0 : shard));
    }

    private int move(Member member, int shard) {
        watch.request(
                _ -> true,
                _ -> false,
                "CLUSTER",
                "MOVELEADER",
                Integer.toString(shard),
                member.id());
        watch.await(status -> member.id().equals(status.shards().get(shard).leader()));
        streams.out().line(MemberChoice.describe(member) + " leads shard " + shard);
        return ExitCodes.OK;
    }
}
