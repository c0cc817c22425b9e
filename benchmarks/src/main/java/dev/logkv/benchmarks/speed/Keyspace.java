package dev.logkv.benchmarks.speed;

import static dev.logkv.benchmarks.server.Connection.NIL;

import dev.logkv.benchmarks.server.Dataset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A model of the keys that only one client uses. Each method returns a request on random keys with
 * the reply that it must get, and updates the model. Every build gets the same requests.
 */
final class Keyspace {

    private static final List<String> VALUES =
            IntStream.range(0, 1021).mapToObj(new Dataset(100)::value).toList();

    private static final int MGET_KEYS = 10;
    private static final int DIGITS = 12;

    private final String prefix;
    private final int size;
    private final SplittableRandom random;

    /** How often each string was set, which determines its value. */
    private final int[] versions;

    private final int[] counters;
    private final BitSet fields = new BitSet();
    private final BitSet members = new BitSet();

    /** The {@link #order} that each member last had in {@link #queue}, or 0. */
    private final long[] queueOrders;

    private final TreeSet<Long> queue = new TreeSet<>();
    private final long[] boardScores;

    /** The sorted orders of the leaderboard; empty after a change. */
    private long[] ranking = {};

    private int loadedStrings;
    private int loadedScores;
    private int pushed;
    private int popped;
    private String lastStreamId = "0-0";

    /** A command with its arguments, and the test of its reply, which must run once, in order. */
    record Request(List<String> words, Predicate<String> accepts) {}

    Keyspace(int client, int size) {
        this.prefix = client + ":";
        this.size = size;
        this.random = new SplittableRandom(client);
        this.versions = new int[size];
        this.counters = new int[size];
        this.queueOrders = new long[size];
        this.boardScores = new long[size];
    }

    Request loadString() {
        return set(loadedStrings++ % size);
    }

    Request loadBoard() {
        return zincrby(loadedScores++ % size);
    }

    Request loadPage() {
        int key = loadedStrings++ % size;
        return expect("OK", "SET", key("page", key), page(key));
    }

    Request getPage() {
        int key = pick();
        return expect(page(key), "GET", key("page", key));
    }

    /** Returns a value of 30 KB. */
    private static String page(int index) {
        return value(index).repeat(300);
    }

    Request get() {
        int key = pick();
        return expect(string(key), "GET", key("key", key));
    }

    Request mget() {
        var words = new ArrayList<>(List.of("MGET"));
        var values = new StringJoiner(" ");
        for (int i = 0; i < MGET_KEYS; i++) {
            int key = pick();
            words.add(key("key", key));
            values.add(string(key));
        }
        return new Request(words, values.toString()::equals);
    }

    Request set() {
        return set(pick());
    }

    private Request set(int key) {
        versions[key]++;
        return expect("OK", "SET", key("key", key), string(key));
    }

    Request setWithExpiry() {
        int key = pick();
        return expect("OK", "SET", key("ttl", key), value(key), "EX", "900");
    }

    Request incr() {
        int key = pick();
        return expect(++counters[key], "INCR", key("n", key));
    }

    Request hset() {
        int field = pick();
        return expect(add(fields, field), "HSET", prefix + "h", member(field), value(field));
    }

    Request hget() {
        int field = pick();
        return expect(fields.get(field) ? value(field) : NIL, "HGET", prefix + "h", member(field));
    }

    Request rpush() {
        String value = value(pushed++);
        return expect(pushed - popped, "RPUSH", prefix + "l", value);
    }

    Request lpop() {
        return expect(popped < pushed ? value(popped++) : NIL, "LPOP", prefix + "l");
    }

    Request sadd() {
        int member = pick();
        return expect(add(members, member), "SADD", prefix + "s", member(member));
    }

    /** The server chooses the member, so the model changes only with the reply. */
    Request spop() {
        return new Request(List.of("SPOP", prefix + "s"), this::takeMember);
    }

    Request zadd() {
        int member = pick();
        long score = 1L + pick();
        int added = queue.remove(queueOrders[member]) ? 0 : 1;
        queueOrders[member] = order(score, member);
        queue.add(queueOrders[member]);
        return expect(added, "ZADD", prefix + "z", Long.toString(score), member(member));
    }

    Request zpopmin() {
        Long first = queue.pollFirst();
        String reply = first == null ? "" : member((int) (first % size)) + " " + first / size;
        return expect(reply, "ZPOPMIN", prefix + "z");
    }

    Request zincrby() {
        return zincrby(pick());
    }

    private Request zincrby(int member) {
        int increment = pick();
        boardScores[member] += increment;
        ranking = new long[0];
        return expect(
                boardScores[member],
                "ZINCRBY",
                prefix + "board",
                Integer.toString(increment),
                member(member));
    }

    /** Needs a {@link #loadBoard} for each member. */
    Request zrevrank() {
        if (ranking.length == 0) {
            ranking = new long[size];
            Arrays.setAll(ranking, member -> order(boardScores[member], member));
            Arrays.sort(ranking);
        }
        int member = pick();
        int rank = Arrays.binarySearch(ranking, order(boardScores[member], member));
        return expect(size - 1 - rank, "ZREVRANK", prefix + "board", member(member));
    }

    Request xadd() {
        return new Request(
                List.of("XADD", prefix + "x", "MAXLEN", "~", "2500", "*", "f", value(pick())),
                this::takeStreamId);
    }

    private boolean takeMember(String reply) {
        if (!reply.matches("m\\d{12}")) {
            return reply.equals(NIL) && members.isEmpty();
        }
        int member = Integer.parseInt(reply.substring(1));
        boolean existed = members.get(member);
        members.clear(member);
        return existed;
    }

    private boolean takeStreamId(String reply) {
        String before = lastStreamId;
        lastStreamId = reply;
        return reply.indexOf('-') > 0 && Arrays.compare(numbers(reply), numbers(before)) > 0;
    }

    private static long[] numbers(String streamId) {
        return Arrays.stream(streamId.split("-")).mapToLong(Long::parseLong).toArray();
    }

    private static int add(BitSet set, int element) {
        boolean existed = set.get(element);
        set.set(element);
        return existed ? 0 : 1;
    }

    /** Returns a number that sorts as the server does: by score, and then by name. */
    private long order(long score, int member) {
        return score * size + member;
    }

    private int pick() {
        return random.nextInt(size);
    }

    private String string(int key) {
        return versions[key] == 0 ? NIL : value(key + versions[key]);
    }

    private static String value(int index) {
        return VALUES.get(index % VALUES.size());
    }

    private String key(String kind, int index) {
        return prefix + kind + digits(index);
    }

    private static String member(int index) {
        return "m" + digits(index);
    }

    private static String digits(int index) {
        String digits = Integer.toString(index);
        return "0".repeat(DIGITS - digits.length()) + digits;
    }

    private static Request expect(Object reply, String... words) {
        return new Request(List.of(words), reply.toString()::equals);
    }
}
