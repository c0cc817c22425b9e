package dev.logkv.cli.migrate.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.util.JedisClusterCRC16;

/** Tests the routing of keys. */
class TopologyTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "123456789", "a{b}c", "{}{b}", "}{b", "{{b}}", "\u00ff{\u0080}"})
    void hashSlot_anyBraces_agreesWithJedis(String name) {
        byte[] key = name.getBytes(StandardCharsets.ISO_8859_1);

        assertThat(Topology.hashSlot(key)).isEqualTo(JedisClusterCRC16.getSlot(key));
    }
}
