package dev.logkv.tests.applications.defaults;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisClusterConnection;
import org.springframework.data.redis.connection.RedisClusterNode;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.Cursor;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.ScanOptions;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.PatternTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;
import org.springframework.data.redis.listener.Topic;

/** Spring Data Redis, through its template and its listener container. */
final class SpringAdapter implements Client {
    private static final RedisScript<Long> UNLOCK =
            RedisScript.of(
                    "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0",
                    Long.class);

    private final List<DisposableBean> beans = new ArrayList<>();
    private final Function<RedisConfiguration, RedisConnectionFactory> driver;
    private final boolean isCluster;
    private final RedisConnectionFactory connections;
    private final StringRedisTemplate template;

    private SpringAdapter(
            Deployment deployment, Function<RedisConfiguration, RedisConnectionFactory> driver) {
        this.driver = driver;
        isCluster = deployment.topology() == Topology.CLUSTER;
        RedisConfiguration configuration =
                switch (deployment.topology()) {
                    case STANDALONE ->
                            new RedisStandaloneConfiguration(
                                    Deployment.HOST, deployment.ports().getFirst());
                    case SENTINEL ->
                            new RedisSentinelConfiguration(
                                    Deployment.MASTER_NAME, Set.copyOf(deployment.addresses()));
                    case CLUSTER -> new RedisClusterConfiguration(deployment.addresses());
                };
        connections = start(driver.apply(configuration));
        template = new StringRedisTemplate(connections);
    }

    static Client onLettuce(Deployment deployment) {
        return new SpringAdapter(deployment, LettuceConnectionFactory::new);
    }

    static Client onJedis(Deployment deployment) {
        return new SpringAdapter(
                deployment,
                configuration ->
                        switch (configuration) {
                            case RedisClusterConfiguration c -> new JedisConnectionFactory(c);
                            case RedisSentinelConfiguration c -> new JedisConnectionFactory(c);
                            default ->
                                    new JedisConnectionFactory(
                                            (RedisStandaloneConfiguration) configuration);
                        });
    }

    @Override
    public void set(String key, String value) {
        template.opsForValue().set(key, value);
    }

    @Override
    public void setExpiring(String key, int millis) {
        template.opsForValue().set(key, "1", Duration.ofMillis(millis));
    }

    @Override
    public String get(String key) {
        return template.opsForValue().get(key);
    }

    @Override
    public List<String> keys(String pattern) {
        return List.copyOf(template.keys(pattern));
    }

    @Override
    public List<String> scan(String pattern) {
        ScanOptions options = ScanOptions.scanOptions().match(pattern).build();
        if (!isCluster || connections instanceof LettuceConnectionFactory) {
            try (Cursor<String> cursor = template.scan(options)) {
                return cursor.stream().toList();
            }
        }
        var keys = new ArrayList<String>(); // on Jedis, Spring scans only one node at a time
        try (RedisClusterConnection connection = connections.getClusterConnection()) {
            for (RedisClusterNode master : masters()) {
                try (Cursor<byte[]> cursor = connection.scan(master, options)) {
                    cursor.forEachRemaining(key -> keys.add(text(key)));
                }
            }
        }
        return keys;
    }

    @Override
    public long countKeys() {
        return template.execute((RedisCallback<Long>) c -> c.serverCommands().dbSize());
    }

    @Override
    public long deleteByPattern(String pattern) {
        return template.delete(template.keys(pattern));
    }

    @Override
    public boolean tryLock(String name, int owner) {
        return template.opsForValue().setIfAbsent(name, "owner" + owner, Duration.ofMinutes(1));
    }

    @Override
    public void unlock(String name, int owner) {
        template.execute(UNLOCK, List.of(name), "owner" + owner);
    }

    @Override
    public boolean compareAndDelete(String key, String expected) {
        return template.compareAndDelete(key, expected);
    }

    @Override
    public List<Long> incrementInTransaction(List<String> counters) {
        RedisCallback<List<Object>> transaction =
                connection -> {
                    connection.multi();
                    increment(connection, counters);
                    return connection.exec();
                };
        return template.execute(transaction).stream().map(Long.class::cast).toList();
    }

    @Override
    public List<Long> incrementInPipeline(List<String> counters) {
        RedisCallback<Object> pipeline =
                connection -> {
                    increment(connection, counters);
                    return null;
                };
        return template.executePipelined(pipeline).stream().map(Long.class::cast).toList();
    }

    @Override
    public void push(String list, List<String> elements) {
        template.opsForList().rightPushAll(list, elements);
    }

    @Override
    public List<String> range(String list) {
        return template.opsForList().range(list, 0, -1);
    }

    @Override
    public void publish(String channel, String message) {
        template.convertAndSend(channel, message);
    }

    @Override
    public void subscribe(String channel, BiConsumer<String, String> listener) {
        listen(connections, new ChannelTopic(channel), listener);
    }

    @Override
    public void subscribeToPattern(String pattern, BiConsumer<String, String> listener) {
        listen(connections, new PatternTopic(pattern), listener);
    }

    @Override
    public void onExpiry(Consumer<String> listener) {
        var topic = new PatternTopic("__keyevent@*__:expired");
        if (!isCluster) {
            listen(connections, topic, (_, key) -> listener.accept(key));
            return;
        }
        for (RedisClusterNode master : masters()) {
            var address = new RedisStandaloneConfiguration(master.getHost(), master.getPort());
            listen(start(driver.apply(address)), topic, (_, key) -> listener.accept(key));
        }
    }

    @Override
    public void close() {
        try {
            for (DisposableBean bean : beans.reversed()) {
                bean.destroy();
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private List<RedisClusterNode> masters() {
        var masters = new ArrayList<RedisClusterNode>();
        try (RedisClusterConnection connection = connections.getClusterConnection()) {
            connection.clusterCommands().clusterGetNodes().forEach(masters::add);
        }
        masters.removeIf(node -> !node.isMaster());
        return masters;
    }

    private void listen(
            RedisConnectionFactory factory, Topic topic, BiConsumer<String, String> listener) {
        var container = new RedisMessageListenerContainer();
        container.setConnectionFactory(factory);
        container.addMessageListener(
                (message, _) ->
                        listener.accept(text(message.getChannel()), text(message.getBody())),
                topic);
        container.afterPropertiesSet();
        start(container);
    }

    /** Starts a factory or a container, which closing destroys. */
    private <T> T start(T bean) {
        beans.add((DisposableBean) bean);
        ((SmartLifecycle) bean).start();
        return bean;
    }

    private static void increment(RedisConnection connection, List<String> counters) {
        counters.forEach(counter -> connection.stringCommands().incr(counter.getBytes(UTF_8)));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }
}
