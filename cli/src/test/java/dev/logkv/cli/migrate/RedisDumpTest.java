package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.build.InSuite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests that payloads of {@code DUMP} go both ways between LogKV and {@code redis-server}. */
@InSuite("redis")
class RedisDumpTest {
    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;

    @Test
    void payloads_ofEveryType_goBothWays() throws Exception {
        Server first = servers.redis(temp);
        Server logkv = servers.logkv();
        Server last = servers.redis(temp, "--sanitize-dump-payload", "yes");
        Samples.fill(first);
        Samples.fillStreams(first);
        // The sizes at which a listpack's encoding changes.
        for (int size : new int[] {63, 64, 125, 126, 4095, 4096, 16_377, 16_379}) {
            first.call("XADD", "sizes", "*", "f", "x".repeat(size));
        }

        transfer(first, logkv);
        transfer(logkv, last);
        // Versions disagree about this size, so it only goes one way.
        last.call("XADD", "odd", "*", "f", "x".repeat(16_378));
        assertThat(logkv.call("RESTORE", "odd", 0, last.call("DUMP", "odd"))).isEqualTo("OK");

        for (Server copy : List.of(logkv, last)) {
            Samples.assertEqual(first, copy, first.keys());
            Samples.assertEqualStreams(first, copy);
            assertThat(copy.text("XREVRANGE sizes + -"))
                    .isEqualTo(first.text("XREVRANGE sizes + -"));
        }
    }

    @Test
    void payloads_withFieldDeadlines_goBothWaysExceptToValkey() throws Exception {
        Server redis = servers.redis(temp).run("HSET h a 1 b 2 c 3");
        assumeTrue(redis.text("HEXPIRE h 900 FIELDS 1 a").equals("[1]"), "needs Redis 7.4");
        String read = "HPEXPIRETIME h FIELDS 3 a b c";
        String deadlines = redis.run("HEXPIRE h 600 FIELDS 1 b").text(read);
        Server logkv = servers.logkv();

        transfer(redis, logkv);
        Object back = redis.call("RESTORE", "h", 0, logkv.call("DUMP", "h"), "REPLACE");

        assertThat(back.toString())
                .startsWith(redis.text("INFO server").contains("valkey_version") ? "-ERR" : "OK");
        assertThat(List.of(logkv.text(read), redis.text(read))).containsOnly(deadlines);
    }

    private static void transfer(Server from, Server to) {
        for (String key : from.keys()) {
            long deadline = Math.max(0, (Long) from.call("PEXPIRETIME", key));
            assertThat(to.call("RESTORE", key, deadline, from.call("DUMP", key), "ABSTTL"))
                    .as(key)
                    .isEqualTo("OK");
        }
    }
}
