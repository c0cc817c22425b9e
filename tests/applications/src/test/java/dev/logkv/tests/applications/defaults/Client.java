package dev.logkv.tests.applications.defaults;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * What the checks ask of a library, done as its users would. Names and values have no white space.
 * A subscription lasts until the client is closed, and may take effect after the call has returned.
 */
interface Client extends AutoCloseable {
    /** Returns whether it reads from replicas, by its own choice. */
    default boolean readsFromReplicas() {
        return false;
    }

    void set(String key, String value);

    void setExpiring(String key, int millis);

    /** Returns null if the key does not exist. */
    String get(String key);

    /** Returns the matching keys of all masters, by {@code KEYS} if the library offers it. */
    List<String> keys(String pattern);

    /** Returns the matching keys of all masters, by {@code SCAN}. */
    List<String> scan(String pattern);

    long countKeys();

    /** Returns the number of deleted keys. */
    long deleteByPattern(String pattern);

    boolean tryLock(String name, int owner);

    void unlock(String name, int owner);

    boolean compareAndDelete(String key, String expected);

    /** Increments each counter in one transaction, and returns the replies. */
    List<Long> incrementInTransaction(List<String> counters);

    /** Increments each counter in one pipeline, and returns the replies. */
    List<Long> incrementInPipeline(List<String> counters);

    void push(String list, List<String> elements);

    List<String> range(String list);

    void publish(String channel, String message);

    /** The listener gets the channel and the message, on any thread. */
    void subscribe(String channel, BiConsumer<String, String> listener);

    void subscribeToPattern(String pattern, BiConsumer<String, String> listener);

    /** Subscribes on every master, as Redis Cluster requires. The listener gets the key. */
    void onExpiry(Consumer<String> listener);

    @Override
    void close();
}
