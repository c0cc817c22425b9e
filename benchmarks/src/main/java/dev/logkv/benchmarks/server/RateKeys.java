package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The keys of the {@link Workload}s on one server, and the checks of its answers. Since
 * redis-benchmark notices only error replies, each run is followed by a check of its effect and of
 * a sample of reads. These are cheap, because the server's background work continues during them.
 */
final class RateKeys {

    static final int EXPIRY_SECONDS = 900;
    static final int STREAM_ENTRIES = 10_000;

    /** The least length of the list that LRANGE reads. */
    private static final int RANGE_ELEMENTS = 10_000;

    private static final int SAMPLES = 20;
    private static final int KEYS_PER_READ = 1_000;

    private final int keys;
    private final boolean checksRanks;
    private final Dataset loaded;
    private final String value;
    private final SplittableRandom random = new SplittableRandom(0);
    private long increments;

    /** The check that follows one run. */
    interface Check {
        void run() throws IOException;
    }

    /** A server that takes linear time for a rank is spared their check. */
    RateKeys(int keys, int valueBytes, boolean checksRanks) {
        this.keys = keys;
        this.checksRanks = checksRanks;
        loaded = new Dataset(valueBytes);
        value = "v".repeat(valueBytes);
    }

    /** Returns the value that the tests write. */
    String value() {
        return value;
    }

    /** Writes the strings and the leaderboard, if the tests use them. */
    void load(Connection connection, List<Workload> tests) throws IOException {
        if (List.of(Workload.GET, Workload.MGET, Workload.SET, Workload.MSET).stream()
                .anyMatch(tests::contains)) {
            loaded.load(connection, 0, keys);
        }
        if (tests.contains(Workload.ZINCRBY) || tests.contains(Workload.ZREVRANK)) {
            Container.BOARD.fill(connection, keys, value);
        }
    }

    /** Adds the elements that a run would lack, and returns the check that must follow the run. */
    Check prepare(Connection connection, Workload test, int requests) throws IOException {
        return switch (test) {
            case GET, MGET, SET, MSET -> () -> checkStrings(connection);
            case SET_EX -> () -> checkExpiries(connection);
            case INCR -> () -> increments += requests;
            case HSET ->
                    both(adds(connection, Container.HASH, requests), () -> checkFields(connection));
            case HGET -> () -> checkFields(connection);
            case LPUSH, RPUSH ->
                    both(
                            changes(connection, Container.LIST, requests),
                            () -> checkEnds(connection));
            case LPOP, RPOP -> changes(connection, Container.LIST, -requests);
            case SADD -> adds(connection, Container.SET, requests);
            case SPOP -> changes(connection, Container.SET, -requests);
            case ZADD -> adds(connection, Container.QUEUE, requests);
            case ZPOPMIN -> changes(connection, Container.QUEUE, -requests);
            case ZINCRBY, ZREVRANK -> () -> checkRanks(connection);
            case XADD -> trims(connection, requests);
            case LRANGE_100, LRANGE_300, LRANGE_500, LRANGE_600 -> {
                Container.LIST.fill(connection, RANGE_ELEMENTS, value);
                yield () -> checkEnds(connection);
            }
            case PING_INLINE, PING_MBULK -> () -> connection.expect("PONG", "PING");
        };
    }

    /** Throws unless the counters add up to the requests of all runs. It reads every counter. */
    void checkCounters(Connection connection) throws IOException {
        long sum = 0;
        for (int from = 0; increments > 0 && from < keys; from += KEYS_PER_READ) {
            int[] indexes = IntStream.range(from, Math.min(keys, from + KEYS_PER_READ)).toArray();
            for (String counter : readAll(connection, "n:", indexes)) {
                sum += counter.equals(Connection.NIL) ? 0 : Connection.parse("MGET", counter);
            }
        }
        require(sum == increments, "the sum of " + increments + " increments", sum);
    }

    private static Check both(Check first, Check second) {
        return () -> {
            first.run();
            second.run();
        };
    }

    /** Every request adds or removes an element, so no pop may find the collection empty. */
    private Check changes(Connection connection, Container container, int change)
            throws IOException {
        long size = container.fill(connection, -change, value) + change;
        return () -> container.expectSize(connection, size, size);
    }

    /** A random member may be there already. */
    private static Check adds(Connection connection, Container container, int requests)
            throws IOException {
        long before = container.size(connection);
        return () -> container.expectSize(connection, Math.max(1, before), before + requests);
    }

    /** An approximate trim may keep more entries than its limit. */
    private static Check trims(Connection connection, int requests) throws IOException {
        long added = Container.STREAM.size(connection) + requests;
        long min = Math.min(added, STREAM_ENTRIES);
        long max = Math.min(added, 2 * STREAM_ENTRIES);
        return () -> Container.STREAM.expectSize(connection, min, max);
    }

    private void checkStrings(Connection connection) throws IOException {
        int[] indexes = sample();
        List<String> values = readAll(connection, "key:", indexes);
        for (int i = 0; i < indexes.length; i++) {
            String key = RedisBenchmark.key(indexes[i]);
            String found = values.get(i);
            require(found.equals(value) || found.equals(loaded.value(indexes[i])), key, found);
            connection.expect(found, "GET", key);
        }
    }

    private void checkExpiries(Connection connection) throws IOException {
        for (int index : sample()) {
            String key = RedisBenchmark.name("ttl:", index);
            long seconds = connection.number("TTL", key);
            // -2 is a missing key, and -1 one that never expires.
            require(seconds != -1 && seconds <= EXPIRY_SECONDS, "the TTL of " + key, seconds);
            requireValueOrNil(key, connection.call("GET", key));
        }
    }

    private void checkFields(Connection connection) throws IOException {
        for (int index : sample()) {
            String field = RedisBenchmark.name("f", index);
            requireValueOrNil(field, connection.call("HGET", Container.HASH.key(), field));
        }
    }

    private void checkEnds(Connection connection) throws IOException {
        connection.expect(value, "LRANGE", Container.LIST.key(), "0", "0");
        connection.expect(value, "LRANGE", Container.LIST.key(), "-1", "-1");
    }

    /** A member must be at its rank, which must lie among those of its score. */
    private void checkRanks(Connection connection) throws IOException {
        String board = Container.BOARD.key();
        Container.BOARD.expectSize(connection, keys, keys);
        if (!checksRanks) {
            return;
        }
        for (int index : sample()) {
            String member = RedisBenchmark.name("m", index);
            long rank = connection.number("ZREVRANK", board, member);
            connection.expect(member, "ZREVRANGE", board, Long.toString(rank), Long.toString(rank));
            String score = connection.call("ZSCORE", board, member);
            require(
                    connection.number("ZCOUNT", board, "(" + score, "+inf") <= rank
                            && rank < connection.number("ZCOUNT", board, score, "+inf"),
                    "the rank of " + member,
                    rank);
        }
    }

    private int[] sample() {
        return random.ints(SAMPLES, 0, keys).toArray();
    }

    private static List<String> readAll(Connection connection, String prefix, int[] indexes)
            throws IOException {
        var command = new ArrayList<>(List.of("MGET"));
        IntStream.of(indexes).forEach(index -> command.add(RedisBenchmark.name(prefix, index)));
        var values = List.of(connection.call(command.toArray(String[]::new)).split(" ", -1));
        require(values.size() == indexes.length, "the length of MGET's reply", values.size());
        return values;
    }

    private void requireValueOrNil(String name, String found) throws IOException {
        require(found.equals(value) || found.equals(Connection.NIL), name, found);
    }

    private static void require(boolean isRight, String subject, Object answer) throws IOException {
        if (!isRight) {
            throw new IOException("wrong answer for " + subject + ": " + answer);
        }
    }
}
