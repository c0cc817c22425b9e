package dev.logkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.build.GoldenArchive;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the hashes that release 0.6.0 has stored as elements with an order. In the golden store, it
 * has set each of {@link #FIELDS} of the hash {@code counters} to 1, and incremented the first.
 */
class FieldOrderLayoutTest {
    /** Descending names, so that the insertion order differs from the order of the elements. */
    private static final List<String> FIELDS =
            IntStream.range(0, 100).mapToObj(i -> "f".repeat(30) + (199 - i)).toList();

    private static final String SECOND = FIELDS.get(1);

    private LogKVServer server;
    private RespClient client;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        GoldenArchive.unpack("server-1-order.zip", directory);
        server = LayoutTest.start(directory, TestServer.START_MILLIS);
        client = new RespClient(server.address());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void readsAndWritesWithoutEffect_keepTheElementsAndTheirOrder() {
        assertThat(client.run("HDEL counters absent")).isEqualTo(":0");
        assertThat(client.run("HSETNX counters " + SECOND + " 5")).isEqualTo(":0");

        assertThat(elements().last().key()).endsWith((byte) 6);
        assertThat(client.run("HKEYS counters")).isEqualTo(FIELDS.toString());
        assertThat(client.run("HGET counters " + FIELDS.getFirst())).isEqualTo("2");
    }

    @ParameterizedTest
    @CsvSource({
        "HSET counters FIELD 7,               7,   ",
        "HINCRBY counters FIELD 2,            3,   ",
        "HINCRBYFLOAT counters FIELD 0.5,     1.5, ",
        "HSET counters new 8 FIELD 7,         7,   8",
        "HSETNX counters new 8,               1,   8",
        "HDEL counters FIELD,                 ,    ",
        "HGETDEL counters FIELDS 1 FIELD,     ,    ",
        "HEXPIRE counters 0 FIELDS 1 FIELD,   ,    "
    })
    void write_makesTheHashOneEntry_withItsFieldsOrderAndDeadline(
            String write, @Nullable String second, @Nullable String added) {
        client.run("EXPIRE counters 100");
        Map<String, @Nullable String> expected = new LinkedHashMap<>();
        FIELDS.forEach(field -> expected.put(field, field.equals(FIELDS.getFirst()) ? "2" : "1"));
        expected.put(SECOND, second);
        expected.put("new", added);
        expected.values().removeIf(Objects::isNull);

        assertThat(client.run(write.replaceAll("FIELD\\b", SECOND))).doesNotStartWith("-");

        assertThat(elements().last()).isNull();
        assertThat(client.list("HKEYS", "counters")).containsExactlyElementsOf(expected.keySet());
        assertThat(client.list("HVALS", "counters")).containsExactlyElementsOf(expected.values());
        assertThat(client.run("HLEN counters")).isEqualTo(":" + expected.size());
        assertThat(client.run("TTL counters")).isEqualTo(":100");
    }

    @Test
    void longValue_leavesOnlyTheFieldsAsElements() {
        client.run("HSET counters " + SECOND + " " + "v".repeat(65));

        assertThat(client.run("OBJECT ENCODING counters")).isEqualTo("hashtable");
        assertThat(client.list("HKEYS", "counters")).containsExactlyInAnyOrderElementsOf(FIELDS);
        assertThat(client.run("HDEL counters " + String.join(" ", FIELDS))).isEqualTo(":100");
        assertThat(elements().last()).isNull();
    }

    @Test
    void fieldDeadline_keepsTheElements_untilItIsRemoved() {
        client.run("HEXPIRE counters 100 FIELDS 1 " + SECOND);
        client.run("HINCRBY counters " + SECOND + " 1");
        assertThat(client.run("HTTL counters FIELDS 1 " + SECOND)).isEqualTo("[:100]");
        assertThat(client.list("HKEYS", "counters")).isEqualTo(FIELDS);

        client.run("HDEL counters " + SECOND);

        assertThat(elements().last()).isNull();
        assertThat(client.list("HKEYS", "counters"))
                .isEqualTo(FIELDS.stream().filter(field -> !field.equals(SECOND)).toList());
    }

    private Bucket elements() {
        return server.store().bucket(Layout.ELEMENTS);
    }
}
