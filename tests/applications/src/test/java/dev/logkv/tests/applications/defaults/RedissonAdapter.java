package dev.logkv.tests.applications.defaults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.redisson.Redisson;
import org.redisson.api.BatchOptions;
import org.redisson.api.ExpiredObjectListener;
import org.redisson.api.RBatch;
import org.redisson.api.RedissonClient;
import org.redisson.api.bucket.CompareAndDeleteArgs;
import org.redisson.api.options.KeysScanOptions;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** Redisson. Its topics use plain strings, since its own codec cannot read others' messages. */
final class RedissonAdapter implements Client {
    private final RedissonClient redisson;

    RedissonAdapter(Deployment deployment) {
        String[] urls =
                deployment.addresses().stream().map(a -> "redis://" + a).toArray(String[]::new);
        var config = new Config();
        switch (deployment.topology()) {
            case STANDALONE -> config.useSingleServer().setAddress(urls[0]);
            case SENTINEL ->
                    config.useSentinelServers()
                            .setMasterName(Deployment.MASTER_NAME)
                            .addSentinelAddress(urls);
            case CLUSTER -> config.useClusterServers().addNodeAddress(urls);
        }
        redisson = Redisson.create(config);
    }

    @Override
    public boolean readsFromReplicas() {
        return true;
    }

    @Override
    public void set(String key, String value) {
        redisson.getBucket(key).set(value);
    }

    @Override
    public void setExpiring(String key, int millis) {
        redisson.getBucket(key).set("1", Duration.ofMillis(millis));
    }

    @Override
    public String get(String key) {
        return redisson.<String>getBucket(key).get();
    }

    @Override
    public List<String> keys(String pattern) {
        return scan(pattern);
    }

    @Override
    public List<String> scan(String pattern) {
        var keys = new ArrayList<String>();
        redisson.getKeys().getKeys(KeysScanOptions.defaults().pattern(pattern)).forEach(keys::add);
        return keys;
    }

    @Override
    public long countKeys() {
        return redisson.getKeys().count();
    }

    @Override
    public long deleteByPattern(String pattern) {
        return redisson.getKeys().deleteByPattern(pattern);
    }

    @Override
    public boolean tryLock(String name, int owner) {
        return redisson.getLock(name).tryLockAsync(owner).toCompletableFuture().join();
    }

    @Override
    public void unlock(String name, int owner) {
        redisson.getLock(name).unlockAsync(owner).toCompletableFuture().join();
    }

    @Override
    public boolean compareAndDelete(String key, String expected) {
        return redisson.<String>getBucket(key)
                .compareAndDelete(CompareAndDeleteArgs.expected(expected));
    }

    @Override
    public List<Long> incrementInTransaction(List<String> counters) {
        return increment(
                counters,
                BatchOptions.defaults().executionMode(BatchOptions.ExecutionMode.IN_MEMORY_ATOMIC));
    }

    @Override
    public List<Long> incrementInPipeline(List<String> counters) {
        return increment(counters, BatchOptions.defaults());
    }

    @Override
    public void push(String list, List<String> elements) {
        redisson.getList(list).addAll(elements);
    }

    @Override
    public List<String> range(String list) {
        return redisson.<String>getList(list).readAll();
    }

    @Override
    public void publish(String channel, String message) {
        redisson.getTopic(channel, StringCodec.INSTANCE).publish(message);
    }

    @Override
    public void subscribe(String channel, BiConsumer<String, String> listener) {
        redisson.getTopic(channel, StringCodec.INSTANCE)
                .addListener(String.class, (from, text) -> listener.accept(from.toString(), text));
    }

    @Override
    public void subscribeToPattern(String pattern, BiConsumer<String, String> listener) {
        redisson.getPatternTopic(pattern, StringCodec.INSTANCE)
                .addListener(
                        String.class, (_, from, text) -> listener.accept(from.toString(), text));
    }

    @Override
    public void onExpiry(Consumer<String> listener) {
        redisson.getKeys().addListener((ExpiredObjectListener) listener::accept);
    }

    @Override
    public void close() {
        redisson.shutdown();
    }

    private List<Long> increment(List<String> counters, BatchOptions options) {
        RBatch batch = redisson.createBatch(options);
        for (String counter : counters) {
            var _ = batch.getAtomicLong(counter).incrementAndGetAsync();
        }
        return batch.execute().getResponses().stream().map(Long.class::cast).toList();
    }
}
