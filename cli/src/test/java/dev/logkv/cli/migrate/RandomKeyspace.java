package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes random keys of every type, with the commands that an application would use. */
final class RandomKeyspace {
    private static final int TYPES = 8;
    private static final int COMMAND_ELEMENTS = 500;
    private static final List<String> SCORES = List.of("-inf", "+inf", "0", "4.9e-324", "1e308");

    private final Random random;
    private final Server server;

    RandomKeyspace(Random random, Server server) {
        this.random = random;
        this.server = server;
    }

    /** Adds keys to the selected database. The first of each type has the given size. */
    void fill(int keyCount, int largest) {
        for (int i = 0; i < keyCount; i++) {
            String key = name();
            int size = i < TYPES ? largest : 1 + random.nextInt(random.nextInt(25) == 0 ? 700 : 12);
            switch (i % TYPES) {
                case 0 -> run("SET", key, bytes(random.nextInt(100 * size, 200 * size) - 100));
                case 1 -> add("RPUSH", key, size, _ -> List.of(element()));
                case 2 -> add("SADD", key, size, _ -> List.of(element()));
                case 3 -> add("ZADD", key, size, _ -> List.of(score(), element()));
                case 4 -> add("PFADD", key, size, _ -> List.of(element()));
                case 5 -> add("GEOADD", key, size, _ -> List.of(angle(), angle(), element()));
                case 6 -> hash(key, size);
                default -> stream(key, Math.min(size, 600));
            }
            if (random.nextInt(3) == 0) {
                run("PEXPIREAT", key, deadline());
            }
        }
    }

    private void hash(String key, int size) {
        List<String> fields = Stream.generate(this::element).limit(size).toList();
        add("HSET", key, size, i -> List.of(fields.get(i), element()));
        for (int i = random.nextInt(3) * Math.min(size, 50);
                i > 0 && server.hasFieldDeadlines();
                i--) {
            run("HPEXPIREAT", key, deadline(), "FIELDS", 1, fields.get(random.nextInt(size)));
        }
    }

    private void stream(String key, int size) {
        List<String> groups = new ArrayList<>(List.of(name()));
        run("XGROUP", "CREATE", key, groups.getFirst(), 0, "MKSTREAM");
        for (int i = 1; i <= size; i++) {
            run("XADD", key, i + "-1", element(), element());
            String group = groups.get(random.nextInt(groups.size()));
            String consumer = "\0consumer" + random.nextInt(3);
            String id = (1 + random.nextInt(i)) + "-1";
            long time = 1_000_000_000_000L + random.nextInt(1000) * Contents.DAY_MILLIS;
            switch (random.nextInt(9)) {
                case 0, 1 ->
                        run(
                                "XREADGROUP",
                                "GROUP",
                                group,
                                consumer,
                                "COUNT",
                                5,
                                "STREAMS",
                                key,
                                ">");
                case 2 -> run("XACK", key, group, id);
                case 3 -> run("XDEL", key, id);
                case 4 -> run("XCLAIM", key, group, consumer, 0, id, "TIME", time);
                case 5 -> run("XGROUP", "CREATECONSUMER", key, group, "idle" + i % 3);
                case 6 -> run("XTRIM", key, "MINID", random.nextInt(i < 12 ? i + 2 : i / 4));
                case 7 -> {
                    if (groups.size() < 4) {
                        groups.add(name());
                        run("XGROUP", "CREATE", key, groups.getLast(), i % 2 == 0 ? "$" : id);
                    }
                }
                default -> {}
            }
        }
    }

    private void add(String command, String key, int size, IntFunction<List<Object>> element) {
        for (int from = 0; from < size; from += COMMAND_ELEMENTS) {
            List<Object> words = new ArrayList<>(List.of(command, key));
            IntStream.range(from, Math.min(size, from + COMMAND_ELEMENTS))
                    .forEach(i -> words.addAll(element.apply(i)));
            run(words.toArray());
        }
    }

    private void run(Object... words) {
        assertThat(String.valueOf(server.call(words))).as("%s", words[0]).doesNotStartWith("-");
    }

    /** Some names are long, and some have a hash tag. */
    private String name() {
        return List.of("", "{tag}", "{}", "\0\r\n", "x".repeat(600)).get(random.nextInt(5))
                + bytes(8);
    }

    private String element() {
        return random.nextBoolean()
                ? Integer.toString(random.nextInt())
                : bytes(random.nextInt(random.nextInt(50) == 0 ? 1000 : 20));
    }

    private Object score() {
        return random.nextInt(10) == 0
                ? SCORES.get(random.nextInt(SCORES.size()))
                : random.nextGaussian() * Math.pow(10, random.nextInt(40) - 20);
    }

    private double angle() {
        return random.nextDouble(-80, 80);
    }

    private long deadline() {
        return 4_000_000_000_000L + random.nextInt(Integer.MAX_VALUE);
    }

    private String bytes(int length) {
        var text = new StringBuilder();
        random.ints(length, 0, 256).forEach(value -> text.append((char) value));
        return text.toString();
    }
}
