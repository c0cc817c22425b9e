package dev.logkv.cluster.raft;

import static dev.logkv.cluster.raft.Waiting.CLOCK;
import static dev.logkv.cluster.raft.Waiting.TIMEOUT;
import static dev.logkv.cluster.raft.Waiting.await;
import static dev.logkv.cluster.raft.Waiting.waitsIn;
import static org.apache.ratis.server.impl.LogKVDivision.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cluster.base.ShardId;
import dev.logkv.server.spi.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closes a group of one member at the moments at which Ratis alone would wait forever. */
class GroupCloseTest {
    private RaftDirectory files;
    private RaftHost host;

    @BeforeEach
    void createGroup(@TempDir Path root) throws IOException {
        NodeSettings node = RaftWarmUp.freeNodes(root, CLOCK).getFirst();
        files =
                new RaftDirectory(
                        root.resolve("raft"), new ShardId(UUID.randomUUID(), 0, ShardId.FOUNDED));
        files.create(LogEntry.firstConfiguration(List.of(Voter.of("0", node.address()))));
        host = new RaftHost("0", node, new PeerNetwork(null), CLOCK);
    }

    @AfterEach
    void closeHost() throws IOException {
        host.close();
    }

    @Test
    void close_whileCacheEvictionWaitsForTheLog_ends() throws Exception {
        RaftGroup group = startLeader();
        var log = (RaftLogBase) group.division().getRaftLog();
        AtomicReference<Thread> daemon = read(read(log, "cacheEviction"), "daemon");
        Thread eviction = daemon.get();
        await(() -> eviction.getState() == Thread.State.WAITING);
        Thread closer;

        // The lock is fair, so the close gets it before the eviction.
        try (var _ = log.writeLock()) {
            closer = Thread.ofPlatform().daemon().start(group.division()::close);
            await(() -> waitsIn(closer, "writeLock"));
            for (int i = 1; i <= 2; i++) { // each term closes a segment, and one may be cached
                log.appendEntry(RaftLogs.proto(group.term() + i, log.getNextIndex(), new byte[1]));
            }
            await(() -> !eviction.isAlive() || waitsIn(eviction, "writeLock"));
        }

        assertThat(closer.join(TIMEOUT)).as("the close has ended").isTrue();
        assertThat(eviction.join(TIMEOUT)).as("the eviction thread has ended").isTrue();
    }

    /** Ratis closes a member that was removed from its group in this way. */
    @Test
    void close_underTheMonitorForWhichARequestWaits_ends() throws Exception {
        RaftGroup group = startLeader();
        RaftServer.Division division = group.division();
        Runnable removal =
                () -> {
                    synchronized (division) {
                        List<Voter> voters = group.configuration().voters();
                        Thread.ofPlatform().daemon().start(() -> group.reconfigure(voters, voters));
                        await(() ->
                                Thread.getAllStackTraces().keySet().stream()
                                        .anyMatch(each ->
                                                waitsIn(each, "setConfigurationAsync")
                                                        && each.getState()
                                                                == Thread.State.BLOCKED));
                        division.close();
                    }
                };

        Thread.ofPlatform().daemon().start(removal);

        await(() -> division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED);
    }

    @Test
    void start_fails_releasesTheFilesForTheNextStart() throws IOException {
        Path group = files.root().resolve(files.shard().group().toString());
        Path corrupt = Files.writeString(group.resolve("current/log_0-5"), "not a segment");
        assertThatThrownBy(this::startLeader).isInstanceOf(IOException.class);

        Files.delete(corrupt);

        assertThat(startLeader().leads()).isTrue();
    }

    private RaftGroup startLeader() throws IOException {
        RaftGroup group = host.start(files, new RaftWarmUp.NoState());
        group.stand();
        await(group::leads);
        return group;
    }
}
