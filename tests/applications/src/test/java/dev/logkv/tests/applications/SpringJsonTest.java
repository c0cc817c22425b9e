package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.protocol.ProtocolVersion;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.Lifecycle;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.json.JsonType;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisJsonTemplate;
import redis.clients.jedis.RedisProtocol;

/** Spring Data Redis's JSON template, on both drivers and protocols. */
@InSuite("json-clients")
@ParameterizedClass
@CsvSource({"lettuce, RESP2", "lettuce, RESP3", "jedis, RESP2", "jedis, RESP3"})
class SpringJsonTest {
    private static final Order ORDER = new Order("Zo\u00eb", false, 9.5, List.of("tea", "milk"));

    @RegisterExtension final TestServer server = new TestServer();

    @Parameter(0)
    private String driver;

    @Parameter(1)
    private String protocol;

    private RedisConnectionFactory connections;
    private RedisJsonTemplate<String> json;

    public record Order(String customer, boolean paid, double total, List<String> items) {}

    @BeforeEach
    void connect() {
        var address = new RedisStandaloneConfiguration("127.0.0.1", server.port());
        connections = driver.equals("lettuce") ? lettuce(address) : jedis(address);
        ((Lifecycle) connections).start();
        json = RedisJsonTemplate.create(connections);
        assertThat(json.set("order", ORDER)).isTrue();
    }

    @AfterEach
    void disconnect() {
        ((Lifecycle) connections).stop();
    }

    @Test
    void objects_areSetMergedReadAndDeleted() {
        assertThat(json.get("order").as(Order.class)).isEqualTo(ORDER);
        assertThat(json.get("absent").exists()).isFalse();
        assertThat(json.value("order").setIfAbsent(ORDER)).isFalse();
        assertThat(json.value("order").path("$.total").setIfPresent(12.25)).isTrue();
        assertThat(json.value("order").mergeWith(Map.of("customer", "Ann"))).isTrue();
        assertThat(json.value("order").path("$.items").getType()).containsExactly(JsonType.ARRAY);
        assertThat(json.paths("order", "$.customer", "$.total").path("$.total").as(Double.class))
                .isEqualTo(12.25);
        assertThat(json.values("order", "absent").path("$.customer").get().as(String.class))
                .containsExactly("Ann", null);
        assertThat(json.value("order").path("$.total").delete()).isOne();
        assertThat(json.delete("order")).isTrue();
    }

    @Test
    void arraysStringsAndBooleans_areEditedInPlace() {
        var items = json.array("order").path("$.items");
        assertThat(items.append("rum", "ice")).containsExactly(4L);
        assertThat(items.index(0).insert("cup")).containsExactly(5L);
        assertThat(items.indexOf("rum")).containsExactly(3L);
        assertThat(items.trim(1, 3)).containsExactly(3L);
        assertThat(items.length()).containsExactly(3L);
        assertThat(json.string("order").path("$.customer").append(" B")).containsExactly(6L);
        assertThat(json.string("order").path("$.customer").length()).containsExactly(6L);
        assertThat(json.bool("order").path("$.paid").toggle()).containsExactly(true);
        assertThat(json.value("order").path("$.total").clear()).isOne();

        assertThat(json.get("order").as(Order.class))
                .isEqualTo(new Order("Zo\u00eb B", true, 0, List.of("tea", "milk", "rum")));
    }

    private RedisConnectionFactory lettuce(RedisStandaloneConfiguration address) {
        ClientOptions options =
                ClientOptions.builder().protocolVersion(ProtocolVersion.valueOf(protocol)).build();
        return new LettuceConnectionFactory(
                address, LettuceClientConfiguration.builder().clientOptions(options).build());
    }

    private RedisConnectionFactory jedis(RedisStandaloneConfiguration address) {
        return new JedisConnectionFactory(
                address,
                JedisClientConfiguration.builder()
                        .customizeClientConfig(
                                config -> config.protocol(RedisProtocol.valueOf(protocol)))
                        .build());
    }
}
