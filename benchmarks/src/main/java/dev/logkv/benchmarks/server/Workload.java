package dev.logkv.benchmarks.server;

import java.util.List;
import java.util.stream.Stream;

/**
 * The tests of the rate benchmarks, in the order in which they run. Each repeats one command, in
 * which {@code #} stands for a random number below the key count, and {@code $} for a value. The
 * tests share their keys, so a pop takes what the test before it has added.
 */
public enum Workload {
    GET(400, "GET key:#"),
    MGET(60, "MGET" + " key:#".repeat(10)),
    SET(300, "SET key:# $"),
    SET_EX(200, "SET ttl:# $ EX " + RateKeys.EXPIRY_SECONDS),
    INCR(300, "INCR n:#"),
    HSET(200, "HSET h f# $"),
    HGET(300, "HGET h f#"),
    RPUSH(300, "RPUSH l $"),
    LPOP(300, "LPOP l"),
    SADD(200, "SADD s m#"),
    SPOP(100, "SPOP s"),
    ZADD(150, "ZADD z # m#"),
    ZPOPMIN(100, "ZPOPMIN z"),
    ZINCRBY(100, "ZINCRBY board # m#"),
    ZREVRANK(100, "ZREVRANK board m#"),
    XADD(200, "XADD x MAXLEN ~ " + RateKeys.STREAM_ENTRIES + " * f $"),
    // The other default tests of redis-benchmark.
    PING_INLINE(400, "-t ping_inline"),
    PING_MBULK(400, "PING"),
    LPUSH(300, "LPUSH l $"),
    RPOP(300, "RPOP l"),
    LRANGE_100(40, "LRANGE l 0 99"),
    LRANGE_300(20, "LRANGE l 0 299"),
    LRANGE_500(10, "LRANGE l 0 499"),
    LRANGE_600(10, "LRANGE l 0 599"),
    MSET(40, "MSET" + " key:# $".repeat(10));

    private final int requestsPerThousandKeys;
    private final String command;

    Workload(int requestsPerThousandKeys, String command) {
        this.requestsPerThousandKeys = requestsPerThousandKeys;
        this.command = command;
    }

    /** Returns the tests that a comma-separated list, "mix" or "all" selects. */
    static List<Workload> parse(String names) {
        List<Workload> all = List.of(values());
        return switch (names) {
            case "mix" -> all.subList(0, all.indexOf(XADD) + 1);
            default -> Names.select("test", names, all);
        };
    }

    /** Returns the length of a run. It grows with the keys, so that the data keeps its shape. */
    int requests(int keys) {
        return Math.toIntExact((long) keys * requestsPerThousandKeys / 1_000);
    }

    /** Returns the arguments of redis-benchmark. */
    List<String> arguments(String value) {
        return Stream.of(command.split(" ", -1))
                .map(word -> word.equals("$") ? value : word.replace("#", "__rand_int__"))
                .toList();
    }
}
