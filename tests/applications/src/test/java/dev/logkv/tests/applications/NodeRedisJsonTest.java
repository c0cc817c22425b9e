package dev.logkv.tests.applications;

import dev.logkv.build.InSuite;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JSON commands of node-redis. The assertions are in {@code node-redis/json.js}. */
@InSuite("json-clients")
class NodeRedisJsonTest {
    @RegisterExtension final TestServer server = new TestServer();

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void commands_inEachProtocol_giveTheirResults(int protocol) {
        server.launch(Project.nodeRedis(), "node", "json.js", protocol).finish();
    }
}
