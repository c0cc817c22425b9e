package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Needs;
import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests scripts on shard threads. The keys b, c and a are in shards 0, 1 and 2. */
@Timeout(60)
@Needs(LUA)
@Tag("slow")
@Tag("portable")
class ShardScriptsTest {
    private static final String INCR = "redis.call('time');return(redis.call('incr',KEYS[1]))";

    @RegisterExtension final TestNode node = new TestNode(1);

    @BeforeEach
    void start(@TempDir Path directory) {
        Path file = AclFiles.write(directory, "user default on nopass ~* &* +@all -del");
        node.restart(3, options -> options.scripts(true).aclFile(file));
    }

    @Test
    void scripts_ofDifferentShards_runAtOnce_alsoAcrossAFlush() {
        String call = "EVALSHA " + node.run("SCRIPT LOAD " + INCR) + " 1 ";
        List.of(0, 1).forEach(shard -> node.replica(shard).holdWrites());
        RespClient client = node.send(call + "b", call + "c");
        try {
            assertThat(node.replica(0).awaitWriter()).isNotEqualTo(node.replica(1).awaitWriter());
            node.expect(call + "a", ":1");
            node.expect("SCRIPT FLUSH", "+OK");
        } finally {
            List.of(0, 1).forEach(shard -> node.replica(shard).releaseWrites());
        }
        assertThat(client.read(2)).containsOnly(":1");
        assertThat(node.run(call + "b")).startsWith("-NOSCRIPT");
    }

    @Test
    void evalSha_afterAnEvalOnAnotherShard_findsItsScript() {
        String sha = node.run("SCRIPT LOAD " + INCR);
        node.run("SCRIPT FLUSH");
        node.cluster().setLeader(0, null);
        RespClient client = node.send("INCR c", "EVAL " + INCR + " 1 b", "EVALSHA " + sha + " 1 c");
        assertThat(client.read()).isEqualTo(":1");
        node.cluster().setLeader(0, FakeCluster.SELF);
        assertThat(client.read(2)).containsExactly(":1", ":2");
    }

    @Test
    void script_beyondItsThreadsShareOfMemory_getsTheWholeLimitOnTheLoop() {
        node.restart(3, options -> options.scripts(true).scriptBytesMax(3 << 20));
        String script =
                "redis.call('incr', 'b') local t = {} for i = 1, ARGV[1] do t[i] = string.rep('x', 10000) .. i end return #t";
        String call = "EVALSHA " + node.client().call("SCRIPT", "LOAD", script) + " 1 b ";

        node.expect(call + 200, ":200");
        assertThat(node.run(call + 400)).contains("memory limit of 3145728 bytes");
        node.expect("GET b", "1");
    }

    @Test
    void script_thatNeedsTheLoop_takesEffectOnce() {
        RespClient subscriber = node.connect();
        subscriber.run("SUBSCRIBE news");
        for (String rest :
                List.of(
                        "redis.pcall('publish', 'news', 'x')",
                        "redis.pcall('del', 'b')",
                        "for i = 1, 17000 do redis.call('time') end")) {
            String sha = node.client().call("SCRIPT", "LOAD", "redis.call('incr', 'b') " + rest);
            node.expect("EVALSHA " + sha + " 1 b", "nil");
        }
        node.expect("GET b", "3");
        assertThat(subscriber.read()).isEqualTo("[message, news, x]");
        assertThat(node.run("ACL LOG")).contains("count, :1,");
        assertThat(node.run("INFO commandstats")).contains("incr:calls=3,", "time:calls=17000,");
    }
}
