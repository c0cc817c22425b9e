package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code migrate --follow} with a mock; {@link RedisFollowTest} has the real servers. */
@Tag("slow")
class FollowTest {
    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;
    private Server data;
    private Server target;
    private MockMaster master;

    @BeforeEach
    void start() throws IOException {
        data = servers.logkv();
        target = servers.logkvWithoutScriptsOrJson();
        master = servers.keep(new MockMaster(data));
    }

    @Test
    void follow_whenBothConnectionsBreak_appliesEachWriteOnce() throws Exception {
        master.write("INCR n", "RPUSH list a");
        var run = new FollowRun(temp, master.address(), servers.dropReply(target, "INCR"));
        run.await(() -> target.text("GET n").equals("1"));

        master.disconnect("first");
        master.write("INCR n", "RPUSH list b");
        Cli.Result result = run.assertCutsOver();

        assertThat(result.out()).contains("\"followedWrites\":4,\"recopiedKeys\":0");
        assertThat(result.err()).contains("has resumed", "will be compared", "following: lag");
        assertThat(master.isPaused()).isTrue();
        Samples.assertEqual(data, target, List.of("n", "list"));
    }

    @Test
    void follow_commandsWithAnotherEffectOnTheTarget_copiesTheirKeysAgain() {
        master.writeAs("SET lagged 5", "SET lagged 5 PXAT 1");
        master.write("INCR lagged", "PERSIST lagged", "HSET hash a 1 b 2");
        master.writeAs("PING", "HPEXPIREAT hash 1 FIELDS 1 a");
        master.writeAs("SET refused v", "SET refused v UNKNOWN");
        master.writeAs(
                "XADD s 1-1 LIMIT 1", "XADD s KEEPREF IDMP p i MAXLEN = 1 LIMIT 9 1-1 LIMIT 1");

        Cli.Result result = cutOverAtOnce(master.address(), "--accept-refused=set");

        assertThat(result.out())
                .as(result.err())
                .contains(
                        "\"complete\":true", "\"recopiedKeys\":3", "\"count\":1,\"accepted\":true");
        Samples.assertEqual(data, target, data.keys());
    }

    @Test
    void follow_commandsThatTheTargetRefuses_areCounted_andTheSourceIsNotPaused()
            throws IOException {
        master.writeAs("SET k 1", "SET k 1 UNKNOWN");
        master.writeAs("SET k 2", "SET k 2 UNKNOWN");
        master.writeAs("RPUSH differs a", "SET differs string");
        master.write("RPUSH differs b", "XADD s 1-1 f v");
        master.writeAs("PING", "XADD s 1-1 f v");

        Cli.Result result =
                cutOverAtOnce(
                        servers.intercept(
                                master.address(),
                                "PSYNC",
                                () -> master.writeAs("EVAL return 0", "PING")));

        assertThat(result.exitCode()).isOne();
        assertThat(result.err())
                .contains("has refused 1 EVAL, 2 SET", "--accept-refused SET", "--no-scripts")
                .doesNotContain("RPUSH", "XADD", "ready");
        assertThat(result.out())
                .contains(
                        "\"complete\":false",
                        "\"problemCount\":2",
                        "{\"kind\":\"refused\"",
                        "{\"command\":\"SET\",\"count\":2,\"accepted\":false,\"reason\":",
                        "ERR syntax error");
        assertThat(master.isPaused()).isFalse();
        Samples.assertEqual(data, target, List.of("k", "differs"));
    }

    @Test
    void follow_missingCommands_preventTheCutover_unlessAccepted() throws IOException {
        master.showCalls(1, "early");

        Cli.Result result =
                cutOverAtOnce(
                        servers.intercept(
                                master.address(), "60000", () -> master.showCalls(2, "late")),
                        "--accept-refused=early");

        assertThat(result.exitCode()).as(result.err()).isOne();
        assertThat(result.err())
                .containsSubsequence(
                        "to verify; the target lacks EARLY",
                        "cutting over",
                        "LATE (2 calls so far)")
                .doesNotContain("point the application", "EARLY (");
        assertThat(master.isPaused()).isFalse();
    }

    @Test
    void cutover_withAReplicaThatCouldBePromoted_needsFailoverDisabled() throws IOException {
        Cli.Result late =
                cutOverAtOnce(servers.intercept(master.address(), "PSYNC", master::attachReplica));
        Cli.Result early = cutOverAtOnce(master.address());

        assertThat(late.exitCode()).isOne();
        assertThat(late.out()).contains("{\"kind\":\"failover\",\"reason\":\"it has 1 replica");
        assertThat(early.exitCode()).isEqualTo(2);
        assertThat(early.err()).contains("--failover-disabled", "--no-pause");
        assertThat(cutOverAtOnce(master.address(), "--no-pause").exitCode()).isZero();
        assertThat(master.isPaused()).isFalse();
        assertThat(cutOverAtOnce(master.address(), "--failover-disabled").exitCode()).isZero();
        assertThat(master.isPaused()).isTrue();
    }

    @Test
    void cutover_withAForeignKeyInTheTarget_failsAndResumesTheSource() throws IOException {
        Cli.Result result =
                cutOverAtOnce(
                        servers.intercept(
                                master.address(), "60000", () -> target.run("SET foreign v")));

        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("0 keys without a deadline, and the target 1");
        assertThat(master.isPaused()).isFalse();
    }

    @Test
    void cutover_whenAWritePassesThePause_triesAgain() throws IOException {
        Cli.Result result =
                cutOverAtOnce(
                        servers.intercept(
                                master.address(), "3600000", () -> master.write("SET late v")));

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).contains("this attempt at the cutover has failed");
        assertThat(target.keys()).containsExactly("late");
    }

    @Test
    void cutover_afterTheTargetWasFlushed_copiesAgain() throws IOException {
        master.write("SET session v PXAT " + Samples.LATER);

        Cli.Result result =
                cutOverAtOnce(
                        servers.intercept(master.address(), "60000", () -> target.run("FLUSHALL")));

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(target.keys()).containsExactly("session");
    }

    @Test
    void follow_whenTheSourceRestarts_failsAndKeepsTheCopy() throws Exception {
        master.write("SET k v");
        var run = new FollowRun(temp, master.address(), target);
        run.await(() -> target.text("GET k").equals("v"));

        master.disconnect("second");

        assertThat(run.cutOver().err()).contains("the source has restarted");
        assertThat(target.keys()).containsExactly("k");
    }

    @Test
    void follow_withoutAMasterOrAWayToEnd_isRefused() {
        assertThat(cutOverAtOnce(data).err()).contains("--follow needs a Redis or Valkey");
        assertThat(Servers.migrate(master.address(), target, "--follow").err())
                .contains("use --cutover-file");
        assertThat(
                        Servers.migrate(
                                        master.address(),
                                        target,
                                        "--follow",
                                        "--cutover-file",
                                        temp)
                                .err())
                .contains("exists already");
    }

    private Cli.Result cutOverAtOnce(Server source, String... options) {
        Stream<String> command =
                Stream.of("migrate", "--follow", "--json", source.url(), target.url());
        return Cli.runWithInput(
                "cutover\n".getBytes(StandardCharsets.UTF_8),
                Stream.concat(command, Stream.of(options)).toArray());
    }
}
