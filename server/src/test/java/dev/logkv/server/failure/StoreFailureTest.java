package dev.logkv.server.failure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.testkit.RespClient;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a server whose store is corrupt or has failed. */
@Tag("slow")
@Tag("portable")
class StoreFailureTest extends StoreFailureSuite {
    private static final int KEYS = 2_000;

    @Test
    void get_corruptTable_namesTheFileWhileOtherKeysAreServed() throws IOException {
        start(false);
        for (int i = 0; i < KEYS; i++) {
            assertThat(client.call("SET", "key:" + i, "value:" + i)).isEqualTo("+OK");
        }
        store.compact();
        stop();
        String table = corruptTheOnlyTable();
        start(false);

        int corrupt = 0;
        for (int i = 0; i < KEYS; i++) {
            String reply = client.run("GET key:" + i);
            if (!reply.equals("value:" + i)) {
                assertThat(reply).startsWith("-CORRUPT ").contains(table);
                corrupt++;
            }
        }
        assertThat(corrupt).isBetween(1, KEYS / 2);
        // A listing fails only if the corrupt byte is among the keys.
        assertThat(client.run("KEYS *"))
                .satisfiesAnyOf(
                        reply -> assertThat(reply).startsWith("-CORRUPT ").contains(table),
                        reply -> assertThat(reply.split("key:", -1)).hasSize(KEYS + 1));
        assertReply("KV.PUT bucket key value").isEqualTo("+OK");
    }

    @Test
    void sweep_corruptExpiryIndex_deletesKeysWithLaterDeadlines() throws IOException {
        start(false);
        // Entries without keys, so that the middle of the table belongs to the index.
        for (int deadline = 0; deadline < KEYS; deadline++) {
            store.bucket("redis.expiry").put(indexEntry(deadline), new byte[0]);
        }
        store.compact();
        stop();
        corruptTheOnlyTable();
        start(false);

        assertReply("SET key value PX 10").isEqualTo("+OK");
        client.runUntil("PING", _ -> store.bucket("redis.expiry").get(indexEntry(0)) == null);
        millis.addAndGet(100);
        client.runUntil("DBSIZE", ":0"::equals);
    }

    @Test
    void commands_afterAFailedSync_readsWorkAndWritesNameTheCause() {
        start(true);
        assertReply("SET key value").isEqualTo("+OK");
        assertReply("SET expiring value PX 1000").isEqualTo("+OK");
        simulated.faults().failFrom(Set.of(FileOperation.FSYNC), ".*", 1, Faults.Kind.IO_ERROR);
        assertReply("SET other value")
                .startsWith("-IOERR ")
                .contains("could not be synced")
                .endsWith("the write may or may not have been stored");

        assertReply("GET key").isEqualTo("value");
        millis.addAndGet(2_000);
        for (int i = 0; i < 3; i++) {
            assertReply("SET key changed").startsWith("-MISCONF ").contains("Input/output error");
            assertReply("DEL key").startsWith("-MISCONF ");
            assertReply("MGET expiring key").isEqualTo("[nil, value]");
            assertReply("TTL expiring").isEqualTo(":-2");
        }
    }

    @Test
    void get_expiredKeyThatCannotBeDeleted_publishesNoEvent() {
        start(true);
        assertReply("CONFIG SET notify-keyspace-events Ex").isEqualTo("+OK");
        assertReply("SET key value PX 1000").isEqualTo("+OK");
        simulated.faults().failFrom(Set.of(FileOperation.FSYNC), ".*", 1, Faults.Kind.IO_ERROR);
        assertReply("SET other value").startsWith("-IOERR ");
        try (var subscriber = new RespClient(server.address())) {
            subscriber.run("SUBSCRIBE __keyevent@0__:expired");
            millis.addAndGet(2_000);
            assertReply("GET key").isEqualTo("nil");
            assertThat(subscriber.run("PING")).isEqualTo("[pong, ]");
        }
    }

    private static byte[] indexEntry(long deadline) {
        return ByteBuffer.allocate(16).putLong(1, deadline).array();
    }

    /** Overwrites a few bytes in the middle of the table, and returns its name. */
    private String corruptTheOnlyTable() throws IOException {
        try (Directory files = simulated.openDirectory(directory)) {
            var tables = files.list().stream().filter(name -> name.endsWith(".table")).toList();
            assertThat(tables).as("the tables among %s", files.list()).hasSize(1);
            try (StoreFile file = files.open(tables.getFirst())) {
                file.write(file.size() / 2, MemorySegment.ofArray(new byte[] {-1, 0, -1, 0}));
            }
            return tables.getFirst();
        }
    }
}
