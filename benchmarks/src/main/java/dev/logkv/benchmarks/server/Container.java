package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The collections that redis-benchmark's default tests use. */
enum Container {
    LIST("mylist", "RPUSH", "LLEN"),
    SET("myset", "SADD", "SCARD"),
    HASH("myhash", "HSET", "HLEN"),
    SORTED_SET("myzset", "ZADD", "ZCARD");

    private static final int ELEMENTS_PER_COMMAND = 500;

    private final String key;
    private final String add;
    private final String size;

    Container(String key, String add, String size) {
        this.key = key;
        this.add = add;
        this.size = size;
    }

    /** Replaces the collection by one with this many elements, shaped like redis-benchmark's. */
    void reset(Connection connection, int elements, String value) throws IOException {
        connection.call("DEL", key);
        var random = new SplittableRandom(elements);
        for (int from = 0; from < elements; from += ELEMENTS_PER_COMMAND) {
            var command = new ArrayList<>(List.of(add, key));
            for (int i = from; i < Math.min(elements, from + ELEMENTS_PER_COMMAND); i++) {
                String member = RedisBenchmark.key(i).replace("key", "element");
                command.addAll(
                        switch (this) {
                            case LIST -> List.of(value);
                            case SET -> List.of(member);
                            case HASH -> List.of(member, value);
                            case SORTED_SET ->
                                    List.of(Integer.toString(random.nextInt(elements)), member);
                        });
            }
            connection.call(command.toArray(String[]::new));
        }
        expectSize(connection, elements);
    }

    void expectSize(Connection connection, int elements) throws IOException {
        connection.expect(Integer.toString(elements), size, key);
    }
}
