package dev.logkv.cluster.raft;

import dev.logkv.Options;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Warms up the Raft code by running a temporary group of two members in this process, on loopback
 * ports. The members alternate as leader and replicate some entries. A node would otherwise load
 * and link that code while its clients wait for its first election.
 */
public final class RaftWarmUp {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** The time budget of the warm-up. Once it has elapsed, no further Raft term is run. */
    private static final Duration TIME = Duration.ofSeconds(3);

    private static final int TERMS_MAX = 3;
    private static final int ENTRIES_PER_TERM = 40;

    private RaftWarmUp() {}

    /** Runs the warm-up, and stops both members. Their files remain in the directory. */
    public static void run(Path directory, NodeClock clock) throws IOException {
        long startNanos = clock.nanos();
        List<NodeSettings> nodes = freeNodes(directory, clock);
        List<Voter> voters =
                List.of(
                        Voter.of("0", nodes.get(0).address()),
                        Voter.of("1", nodes.get(1).address()));
        var shard = new ShardId(UUID.randomUUID(), 0, ShardId.FOUNDED);
        var hosts = new ArrayList<RaftHost>();
        var groups = new ArrayList<RaftGroup>();
        try {
            for (NodeSettings node : nodes) {
                var files = new RaftDirectory(node.directory().resolve("raft"), shard);
                files.create(LogEntry.firstConfiguration(voters));
                String id = voters.get(hosts.size()).id();
                hosts.add(new RaftHost(id, node, new PeerNetwork(null), clock));
                groups.add(hosts.getLast().start(files, new NoState()));
            }
            groups.getFirst().stand();
            int terms = 0;
            do {
                lead(groups, voters, clock);
            } while (++terms < TERMS_MAX && clock.nanos() - startNanos < TIME.toNanos());
        } finally {
            for (RaftHost host : hosts) {
                host.close();
            }
        }
    }

    /** Waits for a leader, commits some entries, and transfers leadership to the other member. */
    private static void lead(List<RaftGroup> groups, List<Voter> voters, NodeClock clock) {
        RaftGroup leader =
                RetryException.retry(
                        clock,
                        TIMEOUT,
                        () ->
                                groups.stream()
                                        .filter(RaftGroup::leads)
                                        .findAny()
                                        .orElseThrow(() -> new RetryException("no leader")));
        for (int i = 0; i < ENTRIES_PER_TERM; i++) {
            leader.propose(leader.nextCall(), new byte[100])
                    .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        String successor = voters.get(1 - groups.indexOf(leader)).id();
        leader.hurry(successor, leader.lastIndex());
        leader.transferLeadership(successor, TIMEOUT.toMillis())
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Returns the settings of two nodes on loopback ports that are currently free. */
    static List<NodeSettings> freeNodes(Path directory, NodeClock clock) throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (var first = new ServerSocket(0, 1, host);
                var second = new ServerSocket(0, 1, host)) {
            var nodes = new ArrayList<NodeSettings>();
            for (int port : List.of(first.getLocalPort(), second.getLocalPort())) {
                nodes.add(
                        new NodeSettings(
                                directory.resolve("node-" + port),
                                new NodeSettings.Restart(),
                                host,
                                new NodeAddress(host.getHostAddress(), port, port),
                                null,
                                _ -> Options.builder(),
                                0,
                                clock.wall(),
                                _ -> {},
                                new NodeAddress(host.getHostAddress(), port, port).raftPort(),
                                NodeSettings.Policy.DEFAULT,
                                false));
            }
            return nodes;
        }
    }

    static final class NoState implements StateMachine {
        private static final LogPosition START = new LogPosition(0, -1);

        @Override
        public LogPosition applied() {
            return START;
        }

        @Override
        public LogPosition synced() {
            return START;
        }

        @Override
        public void appending(long call) {}

        @Override
        public boolean apply(LogEntry entry) {
            return true;
        }

        @Override
        public void afterApply(LogEntry entry, long call, boolean isAccepted) {}

        @Override
        public void roleChanged() {}

        @Override
        public void failed(String problem, Throwable cause) {}
    }
}
