package dev.logkv.cli.cluster;

import static dev.logkv.cli.cluster.Statuses.copy;
import static dev.logkv.cli.cluster.Statuses.member;
import static dev.logkv.cli.cluster.Statuses.shard;
import static dev.logkv.cli.cluster.Statuses.status;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code cluster status} against a mock node. */
class StatusTest {

    private static final String THREE =
            String.join("\n", member('a', 1, ""), member('b', 2, ""), member('c', 3, ""));

    @TempDir Path temp;
    @AutoClose private final MockNode node = new MockNode();

    StatusTest() throws IOException {}

    @Test
    void status_ofAHealthyCluster_listsEverything_andIgnoresWhatIsNew() {
        node.reports(status(7, THREE, "zone name=x", shard("abc", "color=red")));

        Cli.Result result = run();

        assertThat(result.out())
                .isEqualTo(
                        """
                        Cluster c1, as 127.0.0.1:1 knows it

                        Members
                          id        address      state  leads  replicas     data  disk room  clock
                          aaaaaaaa  127.0.0.1:1  up         1         1  2.0 KiB    5.0 GiB  +0 ms
                          bbbbbbbb  127.0.0.1:2  up         0         1  2.0 KiB    5.0 GiB  +0 ms
                          cccccccc  127.0.0.1:3  up         0         1  2.0 KiB    5.0 GiB  +0 ms

                        Shards
                          shard  slots    term  state    node         role      lag     size
                          0      0-16383  3     settled  127.0.0.1:1  leader      0  2.0 KiB
                                                         127.0.0.1:2  follower    1  2.0 KiB
                                                         127.0.0.1:3  follower    2  2.0 KiB

                        The cluster is healthy.
                        """);
        assertThat(result.exitCode()).isZero();
    }

    @Test
    void status_withProblems_warnsOfEach_andBlamesTheClockThatDiffers() {
        node.reports(
                status(
                        7,
                        member('a', 1, "headroom_bytes=1000"),
                        member('b', 2, "clock_offset_ms=-5000 headroom_bytes=0"),
                        member('c', 3, "reachable=0"),
                        member('d', 4, "clock_offset_ms=-5010"),
                        shard("ab", "settled=0"),
                        copy('c', "role=down"),
                        copy('d', "role=copying bytes=1048576 snapshot_bytes=4194304")));

        Cli.Result result = run();

        assertThat(result.out()).contains("moving", "1.0 MiB of 4.0 MiB (25%)");
        assertThat(
                        result.out()
                                .lines()
                                .filter(line -> line.startsWith("warning: "))
                                .map(line -> line.split(",| \\(")[0]))
                .containsExactly(
                        "warning: the disk of 127.0.0.1:1 is nearly full",
                        "warning: the clock of 127.0.0.1:1 is about 5 s ahead of the others",
                        "warning: the disk of 127.0.0.1:2 is full",
                        "warning: node 127.0.0.1:3 is unreachable",
                        "warning: node 127.0.0.1:4 is copying shard 0",
                        "warning: shard 0 has fewer than three working replicas");
        assertThat(result.exitCode()).isEqualTo(1);
    }

    @Test
    void status_ofAReplicaThatIsBeingOpened_mentionsNoCopy() {
        node.reports(
                status(
                        7,
                        member('a', 1, ""),
                        member('b', 2, ""),
                        member('c', 3, ""),
                        shard("ab", ""),
                        copy('c', "role=copying bytes=0 snapshot_bytes=0")));

        assertThat(run().out())
                .contains("warning: node 127.0.0.1:3 is starting its replica of shard 0")
                .doesNotContain("copying", "snapshot");
    }

    @Test
    void status_ofNodesThatAnswerButDoNotWork_warnsOfEach() {
        node.reports(
                status(
                        7,
                        member('a', 1, "zone=x fsync_ms=700 unreached="),
                        member('b', 2, "zone=x stopping=1"),
                        member('c', 3, "zone=y unreached=" + Statuses.id('a')),
                        shard("ab", ""),
                        copy('c', "current=0")));

        Cli.Result result = run();

        assertThat(result.out())
                .contains(
                        "127.0.0.1:3 in y",
                        "follower, behind",
                        "the disk of 127.0.0.1:1 is slow",
                        "127.0.0.1:2 is stopping",
                        "127.0.0.1:3 cannot reach node 127.0.0.1:1",
                        "127.0.0.1:3 has not caught up on shard 0",
                        "shard 0 has several replicas in one zone");
        assertThat(result.exitCode()).isEqualTo(1);
    }

    @Test
    void json_ofAShardWithoutALeader_omitsIt_andExitsWith4() {
        node.reports(status(7, member('a', 1, ""), shard("a", "leader=-")));

        Cli.Result result = run("--json");

        assertThat(result.out().replace(Statuses.id('a'), "A").replace('"', '\''))
                .isEqualTo(
                        "{'id':'c1','version':7,'self':'A','health':'unavailable','warnings':['shard 0 has no leader (an election needs a majority of the replicas)'],"
                                + "'members':[{'id':'A','host':'127.0.0.1','port':1,'raftPort':9,'reachable':true,'leaving':false,'headroomBytes':5368709120,'clockOffsetMillis':0,'fsyncMillis':0}],"
                                + "'shards':[{'index':0,'firstSlot':0,'lastSlot':16383,'term':3,'settled':true,'assigned':['A'],"
                                + "'replicas':[{'member':'A','role':'leader','applied':90,'lag':0,'bytes':2048,'snapshotBytes':0,'current':true}]}]}\n");
        assertThat(result.exitCode()).isEqualTo(4);
    }

    @Test
    void password_thatIsWrong_isSent_butNotShown() throws IOException {
        node.answers(_ -> "-WRONGPASS invalid username-password pair");

        Cli.Result result =
                run("--password-file", Files.writeString(temp.resolve("p"), "hunter2\n"));

        assertThat(node.requests).containsExactly("AUTH hunter2");
        assertThat(result.err())
                .contains("WRONGPASS", "check --password-file")
                .doesNotContain("hunter2");
        assertThat(result.exitCode()).isEqualTo(4);
    }

    @Test
    void user_isSent_andItsMissingPermissionIsExplained() throws IOException {
        node.answers(_ -> "+OK");
        node.reports("-NOPERM no permissions");

        Cli.Result result =
                run("--user", "ops", "--password-file", Files.writeString(temp.resolve("p"), "pw"));

        assertThat(node.requests).containsExactly("AUTH ops pw");
        assertThat(result.err())
                .contains("NOPERM", "give a --user that is allowed to run this command");
    }

    @Test
    void server_thatIsNoNode_exitsWith4() throws IOException {
        node.reports("-ERR This instance has cluster support disabled", "cluster id=1");

        assertThat(run().err()).contains("must be a node of a LogKV cluster");
        assertThat(run().err()).contains("malformed: no version");
        node.close();
        Cli.Result result = run();
        assertThat(result.err()).startsWith("logkv: cannot reach " + node.address());
        assertThat(result.exitCode()).isEqualTo(4);
    }

    @Test
    void arguments_thatAreWrong_areRefusedBeforeConnecting() {
        assertThat(Cli.run("cluster").err())
                .contains("status, remove, rebalance, split, move-leader or recover");
        assertThat(Cli.run("cluster", "status", "--server", "db1").err()).contains("not HOST:PORT");
        assertThat(run("--tls-key", "k").exitCode()).isEqualTo(2);
        assertThat(run("--tls-ca", temp.resolve("missing")).exitCode()).isEqualTo(5);
    }

    private Cli.Result run(Object... more) {
        return Cli.run(
                Stream.concat(
                                Stream.of("cluster", "status", "--server", node.address()),
                                Stream.of(more))
                        .toArray());
    }
}
