package dev.logkv.server.failure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.RespClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * One client's random operations, and the state that they must produce. The client has a key of
 * each type to itself, and transfers amounts between accounts that all clients share.
 */
final class KillModel {
    static final int ACCOUNTS = 8;

    /** Collections have up to this many members, and strings pages, far past the inline limits. */
    private static final int MEMBERS = 600;

    private static final int STRING_BYTES_MAX = 20_000;
    private static final int MEMBERS_PER_COMMAND_MAX = 80;

    /** One command, or a transaction, with its effect on the model. */
    record Operation(List<String> commands, Runnable effect) {}

    private final String prefix;
    private final long[] transferred = new long[ACCOUNTS];
    private final StringBuilder string = new StringBuilder();
    private final List<String> list = new ArrayList<>();
    private final Map<String, String> hash = new TreeMap<>();
    private final Map<String, String> scores = new TreeMap<>();
    private long counter;
    private long transfers;

    KillModel(int client) {
        prefix = "client:" + client + ":";
    }

    Operation next(SplittableRandom random) {
        List<String> members =
                random.ints(random.nextInt(1, MEMBERS_PER_COMMAND_MAX), 0, MEMBERS)
                        .mapToObj(number -> "member-of-a-collection-" + number)
                        .toList();
        String joined = String.join(" ", members);
        String number = Integer.toString(random.nextInt(1, 1_000_000));
        return switch (random.nextInt(16)) {
            case 0 -> {
                String value = number.repeat(random.nextInt(1, STRING_BYTES_MAX / 6));
                yield command(
                        "SET", "string", value, () -> string.replace(0, string.length(), value));
            }
            case 1 -> command("APPEND", "string", number, () -> string.append(number));
            case 2, 3 -> command("INCR", "counter", "", () -> counter++);
            case 4, 5 -> command("RPUSH", "list", joined, () -> list.addAll(members));
            case 6 ->
                    command(
                            "LPOP",
                            "list",
                            Integer.toString(members.size()),
                            () -> list.subList(0, Math.min(members.size(), list.size())).clear());
            case 7, 8 ->
                    command(
                            "HSET",
                            "hash",
                            String.join(" " + number + " ", members) + " " + number,
                            () -> members.forEach(member -> hash.put(member, number)));
            case 9 -> command("HDEL", "hash", joined, () -> members.forEach(hash::remove));
            case 10, 11 ->
                    command(
                            "ZADD",
                            "zset",
                            number + " " + String.join(" " + number + " ", members),
                            () -> members.forEach(member -> scores.put(member, number)));
            case 12 -> command("ZREM", "zset", joined, () -> members.forEach(scores::remove));
            case 13 -> deletion(random);
            default -> transfer(random);
        };
    }

    /** Returns the contents of the client's own keys that exist. */
    Map<String, Object> expected() {
        return existing(
                Map.of(
                        "string",
                        string.toString(),
                        "counter",
                        counter == 0 ? "" : Long.toString(counter),
                        "transfers",
                        transfers == 0 ? "" : Long.toString(transfers),
                        "list",
                        list,
                        "hash",
                        hash,
                        "zset",
                        scores));
    }

    /** Reads what {@link #expected} describes, and checks that the sizes match the contents. */
    Map<String, Object> read(RespClient client) {
        String text = get(client, "string");
        List<String> elements = client.list("LRANGE", prefix + "list", 0, -1);
        List<String> fields = client.list("HGETALL", prefix + "hash");
        List<String> members = client.list("ZRANGE", prefix + "zset", 0, -1, "WITHSCORES");
        assertSize(client, "STRLEN", "string", text.length());
        assertSize(client, "LLEN", "list", elements.size());
        assertSize(client, "HLEN", "hash", fields.size() / 2);
        assertSize(client, "ZCARD", "zset", members.size() / 2);
        return existing(
                Map.of(
                        "string", text,
                        "counter", get(client, "counter"),
                        "transfers", get(client, "transfers"),
                        "list", elements,
                        "hash", pairs(fields),
                        "zset", pairs(members)));
    }

    /** Returns this client's contribution to the balance of an account. */
    long transferred(int account) {
        return transferred[account];
    }

    private Operation deletion(SplittableRandom random) {
        return switch (random.nextInt(4)) {
            case 0 -> command("DEL", "string", "", () -> string.setLength(0));
            case 1 -> command("DEL", "list", "", list::clear);
            case 2 -> command("DEL", "hash", "", hash::clear);
            default -> command("DEL", "zset", "", scores::clear);
        };
    }

    private Operation transfer(SplittableRandom random) {
        int from = random.nextInt(ACCOUNTS);
        int to = random.nextInt(ACCOUNTS);
        int amount = random.nextInt(1, Integer.MAX_VALUE);
        return new Operation(
                List.of(
                        "MULTI",
                        "DECRBY account:" + from + " " + amount,
                        "INCR " + prefix + "transfers",
                        "INCRBY account:" + to + " " + amount,
                        "EXEC"),
                () -> {
                    transferred[from] -= amount;
                    transfers++;
                    transferred[to] += amount;
                });
    }

    private Operation command(String name, String key, String arguments, Runnable effect) {
        return new Operation(List.of(name + " " + prefix + key + " " + arguments), effect);
    }

    private String get(RespClient client, String key) {
        return client.call("GET", prefix + key).replace("nil", "");
    }

    private void assertSize(RespClient client, String command, String key, int size) {
        assertThat(client.call(command, prefix + key))
                .as("%s %s%s", command, prefix, key)
                .isEqualTo(":" + size);
    }

    private static Map<String, String> pairs(List<String> flat) {
        var pairs = new TreeMap<String, String>();
        for (int i = 0; i < flat.size(); i += 2) {
            assertThat(pairs.put(flat.get(i), flat.get(i + 1))).as("a duplicate").isNull();
        }
        return pairs;
    }

    private static Map<String, Object> existing(Map<String, Object> contents) {
        var existing = new TreeMap<>(contents);
        existing.values().removeAll(List.of("", List.of(), Map.of()));
        return existing;
    }
}
