package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The default tests of redis-benchmark, in its order. Each test on a collection starts with a new
 * one, so that it does not depend on earlier tests and no pop finds the collection empty.
 */
enum Workload {
    PING_INLINE,
    PING_MBULK,
    SET,
    GET,
    INCR,
    LPUSH(Container.LIST),
    RPUSH(Container.LIST),
    LPOP(Container.LIST),
    RPOP(Container.LIST),
    SADD(Container.SET),
    HSET(Container.HASH),
    SPOP(Container.SET),
    ZADD(Container.SORTED_SET),
    ZPOPMIN(Container.SORTED_SET),
    LRANGE_100(Container.LIST),
    LRANGE_300(Container.LIST),
    LRANGE_500(Container.LIST),
    LRANGE_600(Container.LIST),
    MSET;

    /** The length of the list that LRANGE reads, and the elements that a pop test leaves. */
    private static final int STANDING_ELEMENTS = 10_000;

    private static final String RANGE = "LRANGE_";

    private final @Nullable Container container;

    Workload() {
        this.container = null;
    }

    Workload(Container container) {
        this.container = container;
    }

    /** Returns the arguments that select the test. */
    List<String> arguments(int valueBytes) {
        if (name().startsWith(RANGE)) {
            // The built-in test fills the list first, which would count as the range's CPU time.
            int last = Integer.parseInt(name().substring(RANGE.length())) - 1;
            return List.of("LRANGE", "mylist", "0", Integer.toString(last));
        }
        return List.of("-d", Integer.toString(valueBytes), "-t", Names.of(this));
    }

    /** Creates the test's collection; returns false if it has none. */
    boolean prepare(Connection connection, int requests, int valueBytes) throws IOException {
        if (container != null) {
            container.reset(connection, initialElements(requests), "x".repeat(valueBytes));
        }
        return container != null;
    }

    /** Checks that every request of a pop test removed an element. */
    void verify(Connection connection) throws IOException {
        if (container != null && pops()) {
            container.expectSize(connection, STANDING_ELEMENTS);
        }
    }

    int initialElements(int requests) {
        if (pops()) {
            return STANDING_ELEMENTS + requests;
        }
        return name().startsWith(RANGE) ? STANDING_ELEMENTS : 0;
    }

    private boolean pops() {
        return name().contains("POP");
    }
}
