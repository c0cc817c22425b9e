package dev.logkv.cli.cluster;

import static dev.logkv.cli.cluster.Statuses.copy;
import static dev.logkv.cli.cluster.Statuses.id;
import static dev.logkv.cli.cluster.Statuses.member;
import static dev.logkv.cli.cluster.Statuses.shard;
import static dev.logkv.cli.cluster.Statuses.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.client.BlockingClient;
import dev.logkv.server.client.Endpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the commands that change a cluster, with mock nodes and a mock clock. */
class MoveTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @AutoClose private final MockNode a = new MockNode();
    @AutoClose private final MockNode b = new MockNode();
    @AutoClose private final MockNode c = new MockNode();
    @AutoClose private final MockNode d = new MockNode();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Streams streams = Streams.of(InputStream.nullInputStream(), out, err);

    private final String two = member('a', a.port(), "") + "\n" + member('b', b.port(), "");
    private final String three = two + "\n" + member('c', c.port(), "");
    private final String four = three + "\n" + member('d', d.port(), "");
    private final String cLeaving =
            four.replace(member('c', c.port(), ""), member('c', c.port(), "leaving=1"));
    private final String cGone = status(3, two, member('d', d.port(), ""), shard("abd", ""));

    /** Each poll takes a second. */
    private final AtomicLong seconds = new AtomicLong();

    MoveTest() throws IOException {}

    @Test
    void remove_withACopyThatTakesLongerThanTheTimeout_waitsAndShowsProgress() {
        List<String> statuses = new ArrayList<>(List.of(status(1, four, shard("abc", ""))));
        IntStream.range(0, 20).forEach(mib -> statuses.add(copying(mib)));
        statuses.add(cGone);
        a.reports(statuses.toArray(String[]::new));

        assertThat(remove(c.address(), false)).isZero();

        assertThat(a.requests).containsExactly("CLUSTER REMOVE " + id('c'));
        assertThat(text(err))
                .contains(
                        "waiting for 1 of 1 shards to settle; shard 0 on "
                                + d.address()
                                + ": copied 5.0 MiB of 20.0 MiB (25%)");
        assertThat(text(out))
                .endsWith("(cccccccc) has left the cluster; its directory can be deleted\n");
    }

    @Test
    void remove_whoseCopyKeepsRestarting_givesUp() {
        a.reports(
                IntStream.range(0, 100).mapToObj(poll -> copying(poll % 3)).toArray(String[]::new));

        assertThatThrownBy(() -> remove("CCCCCC", false))
                .hasMessageContaining("no progress for 10s");

        assertThat(seconds).hasValue(13);
        assertThat(a.requests).as("it was already leaving").isEmpty();
    }

    @Test
    void remove_whenTheAskedNodeDiesBeforeItsReply_continuesOnAnother() {
        a.reports(status(1, four, shard("abc", "")));
        a.answers(_ -> null);
        b.reports(copying(1), cGone);

        assertThat(remove("cccccc", false)).isZero();

        assertThat(b.requests).as("the first request had taken effect").isEmpty();
    }

    @Test
    void cancel_ofARemoval_isSent_andEndsTheWaitForIt() {
        a.reports(copying(1));
        assertThat(run(watch -> new Removal(watch, streams).cancel(c.address()))).isZero();
        assertThat(a.requests).containsExactly("CLUSTER CANCELREMOVE " + id('c'));

        a.reports(copying(1), status(1, four, shard("abc", "")), status(3, four, shard("abc", "")));
        assertThatThrownBy(() -> remove("cccccc", false)).hasMessageContaining("was cancelled");
        assertThat(seconds).as("an outdated status is no cancellation").hasValue(2);
    }

    @Test
    void moveLeader_ofTheOnlyShard_waitsUntilTheNodeLeads() {
        a.reports(
                status(1, three, shard("abc", "")),
                status(2, three, shard("abc", "leader=-")),
                status(2, three, shard("bac", "")));

        assertThat(run(watch -> new LeaderMove(watch, streams).run(b.address(), null))).isZero();

        assertThat(seconds).hasValue(2);
        assertThatThrownBy(() -> run(watch -> new LeaderMove(watch, streams).run("bbbbbb", 1)))
                .hasMessageContaining("--shard from 0 to 0");
        assertThat(a.requests).containsExactly("CLUSTER MOVELEADER 0 " + id('b'));
    }

    @Test
    void remove_belowThreeNodes_needsForce() {
        a.reports(status(1, three, shard("abc", "")));
        assertThatThrownBy(() -> remove("cccccc", false))
                .hasMessageContainingAll("only two nodes", "--force");
        assertThat(a.requests).isEmpty();

        a.reports(status(1, three, shard("abc", "")), status(2, two, shard("ab", "")));
        assertThat(remove("cccccc", true)).isZero();
    }

    @Test
    void remove_ofAnUnclearNode_changesNothing() {
        a.reports(status(1, four, member('c', 1, "id=" + "c".repeat(39) + "0"), shard("abc", "")));

        assertThat(remove("eeeeee", true)).isEqualTo(1);
        assertThatThrownBy(() -> remove("cccccc", true)).hasMessageContaining("several members");
        assertThatThrownBy(() -> remove("7001", true)).hasMessageContaining("at least six digits");

        assertThat(text(err)).contains("no member matches eeeeee; the members are " + a.address());
        assertThat(a.requests).isEmpty();
    }

    @Test
    void rebalance_waitsForEachMove_alsoWhileTheStatusIsStale() {
        String before = status(1, four, shard("abc", ""));
        a.reports(
                before,
                before,
                status(2, four, shard("abc", "settled=0")),
                status(2, four, shard("abd", "")));
        var replies = List.of(MockNode.bulk("moving shard 0"), "$-1").iterator();
        List<Long> requestSeconds = Collections.synchronizedList(new ArrayList<>());
        a.answers(_ -> {
            requestSeconds.add(seconds.get());
            return replies.next();
        });

        assertThat(rebalance()).isZero();

        assertThat(requestSeconds).containsExactly(0L, 3L);
        assertThat(text(out)).isEqualTo("moving shard 0\nthe cluster is balanced after 1 move\n");
    }

    @Test
    void rebalance_duringAnElection_triesAgain() {
        List<String> statuses = new ArrayList<>(List.of(status(1, three, shard("abc", ""))));
        statuses.addAll(Collections.nCopies(5, status(1, three, shard("abc", "leader=-"))));
        statuses.add(status(1, three, shard("bac", "term=4")));
        a.reports(statuses.toArray(String[]::new));
        a.answers(_ -> a.requests.size() <= 2 ? "-ERR no leader" : "$-1");

        assertThat(rebalance()).isZero();

        assertThat(text(err)).containsOnlyOnce("warning: shard 0 has no leader");
    }

    @Test
    void rebalance_thatIsRefused_failsWithTheReason() {
        a.reports(status(1, three, shard("abc", "")));
        a.answers(_ -> "-ERR db3 is unreachable");

        assertThatThrownBy(this::rebalance)
                .isInstanceOf(CommandFailure.class)
                .hasMessage("db3 is unreachable");
    }

    @Test
    void rebalance_withoutAMajority_givesUpAndSaysWhy() {
        a.reports(
                status(
                        1,
                        member('a', a.port(), ""),
                        member('b', b.port(), "reachable=0"),
                        shard("ab", "leader=-")));

        assertThatThrownBy(this::rebalance)
                .hasMessageContainingAll(
                        "no progress for 10s", "no leader", b.address() + " is unreachable");
        assertThat(a.requests).isEmpty();
    }

    @Test
    void rebalance_interrupted_asksForNoFurtherMove() {
        a.reports(status(1, four, shard("abc", "")), status(2, four, shard("abd", "")));
        a.answers(_ -> {
            streams.interrupt();
            return MockNode.bulk("moving shard 0");
        });

        assertThat(rebalance()).isEqualTo(130);

        assertThat(a.requests).hasSize(1);
        assertThat(text(err)).contains("interrupted; the current move finishes in the background");
    }

    @Test
    void split_forgottenByANewLeader_isRepeatedAndShowsProgress() {
        var statuses = new ArrayList<>(Collections.nCopies(6, status(1, three, shard("abc", ""))));
        IntStream.range(0, 20)
                .forEach(keys ->
                        statuses.add(
                                status(
                                        1,
                                        three,
                                        shard("abc", "settled=0 split_progress=" + keys))));
        statuses.add(status(2, three, shard("abc", ""), shard("abc", "index=1")));
        a.reports(statuses.toArray(String[]::new));
        a.answers(_ -> MockNode.bulk("splitting shard 0"));

        assertThatThrownBy(() -> run(watch -> new Splitting(watch, streams).run(2, false)))
                .hasMessageContainingAll("cannot be undone", "--yes");
        assertThat(run(watch -> new Splitting(watch, streams).run(2, true))).isZero();
        assertThat(run(watch -> new Splitting(watch, streams).run(2, false))).isZero();
        assertThatThrownBy(() -> run(watch -> new Splitting(watch, streams).run(1, true)))
                .hasMessageContaining("cannot be merged");

        assertThat(a.requests).containsExactly("CLUSTER SPLIT 2", "CLUSTER SPLIT 2");
        assertThat(text(err)).contains("keys counted or dropped");
    }

    @Test
    void recover_onceConfirmed_usesTheMostAdvancedSurvivor() {
        String lost =
                status(
                        1,
                        four,
                        shard("a", "leader=-"),
                        copy('b', "applied=95"),
                        copy('c', "role=down applied=99"));
        a.reports(lost, lost, status(2, four, shard("b", "")));

        assertThatThrownBy(() -> run(watch -> new ShardRecovery(watch, streams).run(0, false)))
                .hasMessageContainingAll(b.address(), "--yes");
        assertThat(run(watch -> new ShardRecovery(watch, streams).run(0, true))).isZero();
        assertThat(run(watch -> new ShardRecovery(watch, streams).run(0, true))).isZero();

        assertThat(a.requests).containsExactly("CLUSTER RECOVER 0 " + id('b'));
    }

    @Test
    void status_ofALargeShard_advisesASplitAndStaysHealthy() {
        String small = status(1, three, shard("abc", ""));
        var large = ClusterStatus.parse(small.replace("bytes=2048", "bytes=" + (65L << 30)));

        assertThat(StatusJson.of(large)).contains("\"healthy\"", "logkv cluster split --shards 2");
        assertThat(StatusJson.of(ClusterStatus.parse(small))).doesNotContain("advice");
    }

    private String copying(int mib) {
        return status(
                2,
                cLeaving,
                shard("abc", "settled=0"),
                copy('d', "role=copying snapshot_bytes=20971520 bytes=" + (mib << 20)));
    }

    private int remove(String node, boolean force) {
        return run(watch -> new Removal(watch, streams).run(node, force));
    }

    private int rebalance() {
        return run(watch -> new Rebalancing(watch, streams).run());
    }

    private int run(ToIntFunction<Watch> command) {
        var pace =
                new Pace() {
                    @Override
                    public long nanos() {
                        return TimeUnit.SECONDS.toNanos(seconds.get());
                    }

                    @Override
                    public void pause() {
                        seconds.incrementAndGet();
                    }
                };
        try (var cluster =
                new ClusterConnection(
                        Endpoint.parse(a.address()),
                        node -> new BlockingClient(node, null, null, TIMEOUT))) {
            return command.applyAsInt(new Watch(cluster, streams, TIMEOUT, pace));
        } finally {
            streams.out().flush();
        }
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
