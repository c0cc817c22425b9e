package dev.logkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.GoldenArchive;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the stored order of a hash's fields. {@link #main} wrote the golden store. */
class FieldOrderLayoutTest {
    /** Descending names, so that the insertion order differs from the order of the elements. */
    private static final List<String> FIELDS =
            IntStream.range(0, 100).mapToObj(i -> "f".repeat(30) + (199 - i)).toList();

    @TempDir Path directory;

    public static void main(String[] args) throws IOException {
        Path store = Files.createTempDirectory("golden");
        try (LogKVServer server = LayoutTest.start(store, TestServer.START_MILLIS)) {
            FIELDS.forEach(field -> server.execute("HSET", "counters", field, "1"));
            server.execute("HINCRBY", "counters", FIELDS.getFirst(), "1");
        }
        GoldenArchive.pack(store, Path.of(args[0]));
    }

    @Test
    void goldenStore_keepsTheInsertionOrderOfItsElements() throws IOException {
        GoldenArchive.unpack("server-1-order.zip", directory);

        try (LogKVServer server = LayoutTest.start(directory, TestServer.START_MILLIS);
                RespClient client = new RespClient(server.address())) {
            assertThat(server.store().bucket(Layout.ELEMENTS).last().key()).endsWith((byte) 6);
            assertThat(client.run("HKEYS counters")).isEqualTo(FIELDS.toString());
            assertThat(client.run("HGET counters " + FIELDS.getFirst())).isEqualTo("2");
        }
    }
}
