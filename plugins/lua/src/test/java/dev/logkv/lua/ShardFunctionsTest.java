package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static dev.logkv.server.testing.FakeCluster.OTHER;
import static dev.logkv.server.testing.FakeCluster.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Range;
import dev.logkv.build.Needs;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.FakeReplica.HeldCommit;
import dev.logkv.server.testing.TestNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests functions on a node with three shards. */
@Timeout(120)
@Needs(LUA)
@Tag("slow")
@Tag("portable")
class ShardFunctionsTest {
    @RegisterExtension final TestNode node = new TestNode(1);

    @BeforeEach
    void start() {
        node.restart(3, options -> options.scripts(true));
    }

    @Test
    void call_thatStoresTheClustersFirstDocument_takesEffectOnce() {
        node.restart(3, options -> options.scripts(true).jsonType(true));
        load(
                "redis.call('INCR', '{a}n') redis.pcall('JSON.SET', 'a', '$', '[1]') return redis.call('JSON.GET', 'a')");

        node.cluster().setFormatMax(2);
        assertThat(node.run("FCALL f 1 a")).contains("only while all nodes are upgraded");
        node.cluster().setFormatMax(3);
        node.expect("FCALL f 1 a", "[1]");
        node.expect("GET {a}n", "1");
    }

    @Test
    void call_withoutKeys_runsOnAnyShardThatTheNodeLeads() {
        assertThat(load("return 1")).isEqualTo("f");
        node.cluster().setLeader(0, OTHER);

        node.expect("FCALL f 0", ":1");
        assertThat(node.run("MULTI", "FCALL f 0", "EXEC")).isEqualTo("[:1]");
        assertThat(node.run("MULTI", "FCALL f 0", "FCALL f 1 a", "EXEC")).isEqualTo("[:1, :1]");
        List.of(1, 2).forEach(shard -> node.cluster().setLeader(shard, OTHER));
        assertThat(node.run("FCALL f 0")).startsWith("-MOVED");
        assertThat(load("")).startsWith("-MOVED");
        assertThat(node.run("FUNCTION STATS")).contains("functions_count, :1");
    }

    @Test
    void call_withoutKeys_mayNotUseThoseOfItsShard() {
        load("return redis.call('incr', 'b')");

        assertThat(node.run("FCALL f 0")).contains("non local key");
        node.expect("FCALL f 1 b", ":1");
    }

    @Test
    void load_afterAnotherLeaderDeletedALibrary_getsItsMemory() {
        node.restart(1, options -> options.scripts(true).scriptBytesMax(1 << 20));
        for (String name : List.of("a", "b", "c")) {
            String code =
                    FunctionsTest.library(name, "return n")
                            + " n = {} for i = 1, 30000 do n[i] = i end";
            assertThat(node.client().call("FUNCTION", "LOAD", code)).isEqualTo(name);
            node.replica(0)
                    .store()
                    .bucket("redis.state")
                    .deleteRange(Range.prefix(Text.bytes("library")));
        }
    }

    @Test
    void shard_thatMissedALoad_isReportedUntilTheLoadIsRepeated() {
        node.cluster().setLeader(1, OTHER);
        load("return 1");
        node.cluster().setLeader(1, SELF);

        node.expect("FCALL f 1 c", "-ERR Function not found");
        assertThat(node.run("FUNCTION LIST")).contains("different function libraries");
        assertThat(load("return 1")).startsWith("-UNKNOWN").endsWith("already exists");
        node.expect("FCALL f 1 c", ":1");
        assertThat(node.client().list("FUNCTION", "LIST")).hasSize(1);
        assertThat(load("")).isEqualTo("-ERR Library 'f' already exists");
    }

    @Test
    void call_afterAnUndecidedLoad_runsWhatIsStored() throws InterruptedException {
        load("return 1");
        node.replica(1).holdNextCommit();
        node.client()
                .send("FUNCTION", "LOAD", "REPLACE", FunctionsTest.library("f", "return 2"))
                .flush();
        HeldCommit commit = node.replica(1).awaitCommit();
        commit.fail(true);

        assertThat(node.client().read()).startsWith("-UNKNOWN");
        node.expect("FCALL f 1 c", ":1");
        node.replica(1).apply(commit.effects());
        node.expect("FCALL f 1 c", ":2");
    }

    private String load(String body) {
        return node.client().call("FUNCTION", "LOAD", FunctionsTest.library("f", body));
    }
}
