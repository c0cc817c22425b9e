package dev.logkv.server.failure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.server.resp.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fills the disk of a server. The disk is simulated, unless {@code logkv.smallDisk} names the root
 * of an empty file system of 32 MiB.
 */
@Tag("slow")
@Tag("portable")
class DiskFullTest extends StoreFailureSuite {
    private static final String SMALL_DISK = System.getProperty("logkv.smallDisk");
    private static final long DISK_BYTES = Effort.of(8, 32) << 20;
    private static final String DISK_FULL = "-DISKFULL ";
    private static final int ELEMENTS = 300;
    private static final String OTHER_FILE = "other";

    private final SplittableRandom random = new SplittableRandom(1);
    private Path root = Path.of("/");

    @BeforeEach
    void startWithEveryType() throws IOException {
        simulated.limit(DISK_BYTES);
        if (SMALL_DISK != null) {
            files = new DiskFileSystem();
            root = Files.createTempDirectory(Path.of(SMALL_DISK), "test");
            directory = root.resolve("store");
        }
        start(false);
        for (int i = 0; i < ELEMENTS; i++) {
            String element = "an-element-of-a-large-collection-" + i;
            client.send("RPUSH", "list", element).send("HSET", "hash", element, i);
            client.send("SADD", "set", element).send("ZADD", "zset", i, element);
            client.send("APPEND", "string", element);
        }
        assertThat(Stream.generate(client::read).limit(5 * ELEMENTS))
                .allMatch(r -> r.startsWith(":"));
        assertReply("KV.PUT bucket a 1").isEqualTo("+OK");
        assertReply("KV.PUT bucket b 2").isEqualTo("+OK");
        assertReply("SET expiring value PX 1000").isEqualTo("+OK");
    }

    @AfterEach
    @Override
    void stop() {
        super.stop();
        if (SMALL_DISK != null) {
            try (Stream<Path> paths = Files.walk(root)) {
                paths.toList()
                        .reversed()
                        .forEach(path -> assertThat(path.toFile().delete()).isTrue());
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
    }

    @Test
    void commands_diskFilledByClients_readsAndDeletesWork() {
        int count = fill(i -> new Object[] {"SET", "key:" + i, value(2_000)});
        assertReply("STRLEN key:" + (count - 1)).isEqualTo(":2000");
        assertReadsAndDeletesWork();
        assertThat(store.stats().refusedWrites()).as("writes that reached the store").isZero();
    }

    @Test
    void stream_thatFillsTheDisk_canBeDrainedByAGroup() {
        assertReply("XGROUP CREATE s g $ MKSTREAM").isEqualTo("+OK");
        int count = fill(i -> new Object[] {"XADD", "s", i + 1, "f", value(20_000)});
        for (int id = 1; id <= count; id++) {
            assertReply("XREADGROUP GROUP g c COUNT 1 STREAMS s >")
                    .startsWith("[[s, [[" + id + "-0");
            assertReply("XACK s g " + id).isEqualTo(":1");
            assertReply(id % 2 == 0 ? "XDEL s " + id : "XTRIM s MINID " + (id + 1)).isEqualTo(":1");
        }
        assertWritesResume();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RENAME", "RENAMENX"})
    @Tag("long")
    void rename_toLongNamesOnAFullDisk_leavesTheReserveToDeletes(String command) {
        int count = fill(i -> new Object[] {"SET", "key:" + i, value(2_000)});
        int renamed = fill(i -> new Object[] {command, "key:" + i, value(20_000)});
        assertThat(renamed).isLessThan(count);
        assertThat(store.stats().refusedWrites()).as("writes that reached the store").isZero();
        assertReadsAndDeletesWork();
    }

    @ParameterizedTest
    @ValueSource(ints = {5_000, 30_000, 900_000})
    void set_afterDeletes_resumes(int valueBytes) {
        int count = fill(i -> new Object[] {"SET", "key:" + i, value(valueBytes)});
        for (int i = 0; i < count; i++) {
            assertReply("DEL key:" + i).isEqualTo(":1");
        }
        assertWritesResume();
        assertThat(store.stats().refusedWrites()).as("writes that reached the store").isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHALL", "DEL filler", "PEXPIRE filler 1", "LTRIM filler 0 0"})
    @Tag("long")
    void set_afterOneLargeDeletion_resumes(String deletion) {
        fill(_ -> new Object[] {"RPUSH", "filler", value(5_000)});
        assertReply(deletion).isIn("+OK", ":1");
        millis.addAndGet(2);
        assertWritesResume();
    }

    @Test
    void set_afterDeletingARangeOfABucket_resumes() {
        fill(i -> new Object[] {"KV.PUT", "bucket", "key:" + i, value(5_000)});
        assertReply("KV.DELRANGE bucket PREFIX key:").isEqualTo("+OK");
        assertWritesResume();
    }

    @Test
    void set_afterAnotherFileIsRemoved_resumes() throws IOException {
        fillWithAnotherFile();
        assertGrowingIsRefused();
        assertReply("LLEN list").isEqualTo(":" + ELEMENTS);
        removeTheOtherFile();
        assertWritesResume();
    }

    /** Deletes need a little space too. If there is none, they must fail instead of waiting. */
    @Test
    @Tag("long")
    void delete_noByteFree_failsAtOnceAndWorksAgainLater() throws IOException {
        String name = "k".repeat(900);
        int count = fill(i -> new Object[] {"SET", i + name, ""});
        fillWithAnotherFile();
        int deleted = 0;
        String reply = ":1";
        while (deleted < count && reply.equals(":1")) {
            reply = client.call("DEL", deleted++ + name);
        }
        assertThat(reply).startsWith(DISK_FULL);
        assertReply("LLEN list").isEqualTo(":" + ELEMENTS);
        removeTheOtherFile();
        client.runUntil("FLUSHALL", "+OK"::equals);
        assertWritesResume();
    }

    @Test
    void start_diskFilledByClients_servesReadsAndDeletes() {
        fill(i -> new Object[] {"SET", "key:" + i, value(2_000)});
        restart();
        assertReadsAndDeletesWork();
        assertWritesResume();
    }

    @Test
    void start_noByteFree_servesReads() throws IOException {
        fillWithAnotherFile();
        super.stop();
        fillWithAnotherFile();
        start(false);
        assertReply("LLEN list").isEqualTo(":" + ELEMENTS);
        assertGrowingIsRefused();
        removeTheOtherFile();
        assertWritesResume();
    }

    private void restart() {
        super.stop();
        start(false);
    }

    /** Runs growing commands until one is refused, and returns the number that succeeded. */
    private int fill(IntFunction<Object[]> command) {
        for (int count = 0; ; count++) {
            String reply = client.call(command.apply(count));
            if (reply.startsWith("-")) {
                assertThat(reply).startsWith(DISK_FULL);
                return count;
            }
        }
    }

    private void fillWithAnotherFile() throws IOException {
        try (Directory other = files.openDirectory(root.resolve("elsewhere"));
                StoreFile file =
                        other.isEmpty() ? other.create(OTHER_FILE) : other.open(OTHER_FILE)) {
            while (other.freeBytes() > 0) {
                try {
                    file.allocate(file.size(), file.size() + other.freeBytes());
                } catch (IOException e) {
                    assertThat(e).hasMessageContaining("No space left"); // the store was faster
                }
            }
        }
    }

    private void removeTheOtherFile() throws IOException {
        try (Directory other = files.openDirectory(root.resolve("elsewhere"))) {
            other.delete(OTHER_FILE);
        }
    }

    /** Each is repeated, because the store may still be reclaiming space that a command fits in. */
    private void assertGrowingIsRefused() {
        for (String command :
                List.of(
                        "APPEND other:string x",
                        "INCR other:counter",
                        "RPUSH other:list x",
                        "HINCRBY other:hash x 1",
                        "SUNIONSTORE other:set set",
                        "ZINCRBY other:zset 1 x",
                        "KV.PUT other key value")) {
            client.runUntil(command, reply -> isRefusedOrFill(reply, DISK_FULL));
        }
        do {
            assertReply("MULTI").isEqualTo("+OK");
            assertReply("SET other:key value").isEqualTo("+QUEUED");
        } while (!isRefusedOrFill(
                client.run("EXEC"), "-EXECABORT Transaction discarded because of: DISKFULL "));
    }

    private boolean isRefusedOrFill(String reply, String refusal) {
        if (reply.startsWith("-")) {
            assertThat(reply).startsWith(refusal);
            return true;
        }
        for (int bytes : new int[] {10_000, 0}) {
            fill(_ -> new Object[] {"RPUSH", "other:filler", value(bytes)});
        }
        return false;
    }

    private void assertReadsAndDeletesWork() {
        for (String size : List.of("LLEN list", "HLEN hash", "SCARD set", "ZCARD zset")) {
            assertReply(size).isEqualTo(":" + ELEMENTS);
        }
        assertReply("KV.SCAN bucket TO c").isEqualTo("[a, 1, b, 2]");
        assertReply("LPOP list").endsWith("-0");
        assertReply("BRPOP list 0").endsWith("-299]");
        assertReply("ZPOPMAX zset").endsWith("-299, 299]");
        assertReply("SPOP set").startsWith("an-element");
        assertReply("HDEL hash an-element-of-a-large-collection-7").isEqualTo(":1");
        assertReply("DEL list hash set zset string").isEqualTo(":5");
        assertReply("KV.DEL bucket a").isEqualTo(":1");
        assertReply("KV.DELRANGE bucket FROM b").isEqualTo("+OK");
        assertReply("KV.SCAN bucket").isEqualTo("[]");
        millis.addAndGet(2_000);
        client.runUntil("INFO keyspace", info -> !info.contains("expires=1"));
        assertReply("FLUSHALL").isEqualTo("+OK");
        assertReply("DBSIZE").isEqualTo(":0");
    }

    /** Writes a quarter of the simulated disk, which fits only if space has been reclaimed. */
    private void assertWritesResume() {
        for (int i = 0; i < DISK_BYTES / 4 / 100_000; i++) {
            client.runUntil(
                    "SETRANGE resumed:" + i + " 0 " + "x".repeat(100_000), ":100000"::equals);
        }
    }

    private String value(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Text.of(bytes);
    }
}
