package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The large strings and the collections that the {@linkplain Workload#isPage page workloads} read.
 * All elements of each collection have been replaced twice, so a store on disk also has old
 * versions and tombstones.
 */
final class PageKeys {
    /** The most keys of each kind. They take about 400 KB together for each number. */
    static final int KEYS_MAX = 10_000;

    static final String WRITTEN = "x".repeat(30_000);

    private static final int MEMBERS = 500;
    private static final int FIELDS = 20;
    private static final int ENTRIES = 100;
    private static final int LAST_AGE = 2;

    private PageKeys() {}

    static void load(Connection connection, int keys) throws IOException {
        for (int key = 0; key < keys; key++) {
            String number = RedisBenchmark.name(":", key);
            List<String[]> commands = new ArrayList<>();
            for (int size : List.of(4, 30, 200)) {
                commands.add(new String[] {"SET", "s" + size + number, string(number, size)});
            }
            for (int age = 0; age <= LAST_AGE; age++) {
                addAge(commands, number, age);
            }
            commands.forEach(connection::send);
            connection.flush();
            for (int i = 0; i < commands.size(); i++) {
                var _ = connection.read();
            }
        }
    }

    private static void addAge(List<String[]> commands, String number, int age) {
        IntFunction<String> old = i -> member(age - 1, i);
        commands.add(command("HSET small" + number, FIELDS, i -> field(age, i)));
        commands.add(
                command(
                        "HSET hash" + number,
                        MEMBERS,
                        i -> member(age, i) + " " + element(age, i)));
        commands.add(command("SADD set" + number, MEMBERS, i -> member(age, i)));
        commands.add(command("ZADD board" + number, MEMBERS, i -> score(i) + " " + member(age, i)));
        commands.add(command("HDEL hash" + number, MEMBERS, old));
        commands.add(command("SREM set" + number, MEMBERS, old));
        commands.add(command("ZREM board" + number, MEMBERS, old));
        commands.add(command("LPUSH list" + number, MEMBERS, i -> element(age, i)));
        commands.add(command("LTRIM list" + number, 1, _ -> "0 " + (MEMBERS - 1)));
        for (int i = 0; i < ENTRIES; i++) {
            String entry = entry(age, i);
            commands.add(command("XADD log" + number, 1, _ -> "MAXLEN " + ENTRIES + " " + entry));
        }
    }

    /** Throws unless a test's command gets the right reply for the first key. */
    static void check(Connection connection, Workload test) throws IOException {
        String number = RedisBenchmark.name(":", 0);
        String found =
                connection.call(
                        test.arguments("").stream()
                                .map(word -> word.replace(":__rand_int__", number))
                                .toArray(String[]::new));
        List<Integer> ranked =
                IntStream.range(0, MEMBERS)
                        .boxed()
                        .sorted(Comparator.comparingInt(PageKeys::score))
                        .toList();
        IntFunction<String> atRank =
                rank -> member(LAST_AGE, ranked.get(rank)) + " " + score(ranked.get(rank));
        String expected =
                switch (test) {
                    case GET_4K -> string(number, 4);
                    case GET_30K -> string(number, 30);
                    case GET_200K -> string(number, 200);
                    case SET_30K ->
                            connection.call("GET", "w30" + number).equals(WRITTEN) ? "OK" : "";
                    case HGETALL_20 -> words(FIELDS, i -> field(LAST_AGE, i));
                    case HGETALL_500 ->
                            sorted(
                                    words(
                                            MEMBERS,
                                            i -> member(LAST_AGE, i) + " " + element(LAST_AGE, i)));
                    case SMEMBERS_500 -> sorted(words(MEMBERS, i -> member(LAST_AGE, i)));
                    case LRANGE_PAGE -> words(100, i -> element(LAST_AGE, MEMBERS - 1 - i));
                    case ZRANGE_TOP -> words(20, i -> atRank.apply(MEMBERS - 1 - i));
                    case ZRANGE_PAGE -> words(50, i -> atRank.apply(200 + i));
                    case XREVRANGE_50 -> words(50, i -> entry(LAST_AGE, ENTRIES - 1 - i));
                    default -> throw new IllegalArgumentException(test + " reads no page");
                };
        boolean isUnordered = test == Workload.HGETALL_500 || test == Workload.SMEMBERS_500;
        if (!expected.equals(isUnordered ? sorted(found) : found)) {
            throw new IOException(test + " got a wrong reply of " + found.length() + " bytes");
        }
    }

    private static String[] command(String start, int count, IntFunction<String> arguments) {
        return (start + " " + words(count, arguments)).split(" ", -1);
    }

    private static String words(int count, IntFunction<String> word) {
        return IntStream.range(0, count).mapToObj(word).collect(Collectors.joining(" "));
    }

    private static String sorted(String words) {
        return Stream.of(words.split(" ", -1)).sorted().collect(Collectors.joining(" "));
    }

    private static String string(String number, int kilobytes) {
        return (number + "x".repeat(1_000 - number.length())).repeat(kilobytes);
    }

    private static String field(int age, int index) {
        return "field" + index + " value-" + age + "-" + index;
    }

    private static String member(int age, int index) {
        return "member-" + age + "-" + index;
    }

    private static String element(int age, int index) {
        return member(age, index).repeat(6);
    }

    private static String entry(int age, int index) {
        return (age + 1) + "-" + index + " user " + member(age, index) + " action view";
    }

    private static int score(int index) {
        return index * 7919 % 10_007;
    }
}
