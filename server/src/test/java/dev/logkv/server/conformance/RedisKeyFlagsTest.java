package dev.logkv.server.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import dev.logkv.testkit.RespClient.Aggregate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Compares the flags of keys with those of {@code redis-server}. */
@InSuite("redis")
class RedisKeyFlagsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @TempDir private Path directory;

    @Test
    void keySpecifications_ofSharedCommands_haveTheSameFlags() throws IOException {
        try (var redis = new RedisProcess(directory);
                var reference = new RespClient(redis.address())) {
            var shared = new TreeSet<>(server.client().list("COMMAND", "LIST"));
            shared.retainAll(reference.list("COMMAND", "LIST"));
            // Redis 7.0 has "RW" for the destination of SINTERSTORE, which later versions correct.
            shared.remove("sinterstore");

            assertThat(shared)
                    .hasSizeGreaterThan(200)
                    .allSatisfy(name ->
                            assertThat(flags(server.client(), name))
                                    .isEqualTo(flags(reference, name)));
        }
    }

    /** Returns the distinct flags of a command's key specifications, without those of channels. */
    private static List<String> flags(RespClient client, String command) {
        Object info = elements(client.send("COMMAND", "INFO", command).readTree()).getFirst();
        return elements(elements(info).get(8)).stream()
                .map(RedisKeyFlagsTest::elements)
                .map(fields -> elements(fields.get(fields.indexOf("flags") + 1)).toString())
                .filter(flags -> !flags.contains("not_key"))
                .distinct()
                .toList();
    }

    private static List<Object> elements(Object reply) {
        return ((Aggregate) reply).elements();
    }
}
