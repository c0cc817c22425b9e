package dev.logkv.benchmarks.speed;

import java.util.List;

/**
 * The requests of a server's workload.
 *
 * @param keys the number of strings, and of the possible members of each type of collection
 * @param load commands that run once for each key, before the first slice
 * @param slice the commands of each slice, in turn
 * @param pipeline the number of requests that a client sends at once
 */
record Traffic(int keys, List<Command> load, List<Share> slice, int clients, int pipeline) {

    static final Traffic SET =
            new Traffic(200_000, List.of(), List.of(new Share(Keyspace::set, 64)));

    static final Traffic MIX =
            new Traffic(
                    20_000,
                    List.of(Keyspace::loadString, Keyspace::loadBoard),
                    List.of(
                            new Share(Keyspace::get, 8),
                            new Share(Keyspace::mget, 1),
                            new Share(Keyspace::set, 6),
                            new Share(Keyspace::setWithExpiry, 4),
                            new Share(Keyspace::incr, 6),
                            new Share(Keyspace::hset, 4),
                            new Share(Keyspace::hget, 6),
                            new Share(Keyspace::rpush, 6),
                            new Share(Keyspace::lpop, 6),
                            new Share(Keyspace::sadd, 4),
                            new Share(Keyspace::spop, 2),
                            new Share(Keyspace::zadd, 3),
                            new Share(Keyspace::zpopmin, 2),
                            new Share(Keyspace::zincrby, 2),
                            new Share(Keyspace::zrevrank, 2),
                            new Share(Keyspace::xadd, 4)));

    static final Traffic SET_AND_GET =
            new Traffic(
                    20_000,
                    List.of(),
                    List.of(new Share(Keyspace::set, 4), new Share(Keyspace::get, 4)));

    static final Traffic RANKS =
            new Traffic(
                    40_000,
                    List.of(Keyspace::loadBoard),
                    List.of(new Share(Keyspace::zincrby, 16), new Share(Keyspace::zrevrank, 16)));

    static final Traffic PAGES =
            new Traffic(
                    256, List.of(Keyspace::loadPage), List.of(new Share(Keyspace::getPage, 16)));

    static final Traffic ONE_READER =
            new Traffic(
                    20,
                    List.of(Keyspace::loadString),
                    List.of(new Share(Keyspace::get, 250)),
                    1,
                    1);

    /** Creates the traffic of four clients with pipelines. */
    Traffic(int keys, List<Command> load, List<Share> slice) {
        this(keys, load, slice, 4, Client.PIPELINE);
    }

    /** Makes a client's next request. */
    interface Command {
        Keyspace.Request next(Keyspace keyspace);
    }

    /** A command, and how many pipelines of it each client sends. */
    record Share(Command command, int pipelines) {}
}
