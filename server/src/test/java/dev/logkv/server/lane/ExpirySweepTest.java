package dev.logkv.server.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests when the sweep runs, and how it treats buckets that corruption has left inconsistent. */
class ExpirySweepTest {
    @RegisterExtension final TestServer server = new TestServer();

    /** The clock advances by less than the second after which the sweep would run in any case. */
    @Test
    void sweep_deadlinesStoredAfterARun_runsAtEachOfThem() {
        server.run("SET first value PX 10");
        server.advance(11);
        server.client().runUntil("DBSIZE", ":0"::equals);
        server.run("SET third value PX 30");
        server.run("HSET second field value");
        server.run("HPEXPIRE second 10 FIELDS 1 field");

        server.advance(11);
        server.client().runUntil("DBSIZE", ":1"::equals);
        server.advance(20);
        server.client().runUntil("DBSIZE", ":0"::equals);
    }

    @Test
    void sweep_unreadableKey_deletesTheOthersAndRetriesLater() {
        server.run("SET unreadable value PX 20");
        byte[] key = firstKey();
        byte[] entry = keys().get(key);
        keys().put(key, new byte[] {0x0f});
        server.run("SET earlier value PX 10");
        server.run("SET later value PX 30");
        server.advance(100);
        server.client().runUntil("DBSIZE", ":1"::equals);

        keys().put(key, entry);
        server.advance(TimeUnit.MINUTES.toMillis(2));
        server.client().runUntil("DBSIZE", ":0"::equals);
    }

    @Test
    void sweep_indexEntriesOfLostAndChangedKeys_areRemoved() {
        server.run("SET changed value");
        byte[] key = firstKey();
        byte[] persistent = keys().get(key);
        server.run("PEXPIRE changed 10");
        server.run("SET lost value PX 10");
        keys().deleteRange(Range.all());
        keys().put(key, persistent);
        server.run("SET later value PX 30");
        server.advance(100);
        server.client().runUntil("INFO stats", info -> info.contains("expired_keys:1\r"));
        assertThat(server.entries("redis.expiry")).isZero();
        server.expect("KEYS *", "[changed]");
    }

    @Test
    void flush_countsLost_stillDeletesTheKeys() {
        server.run("SET key value");
        server.store().bucket("redis.state").deleteRange(Range.prefix(Text.bytes("counts")));
        server.expect("FLUSHALL", "+OK");
        server.expect("GET key", "nil");
    }

    private Bucket keys() {
        return server.store().bucket("redis.keys");
    }

    private byte[] firstKey() {
        try (Cursor cursor = keys().scan(Range.all())) {
            assertThat(cursor.next()).isTrue();
            return cursor.key();
        }
    }
}
