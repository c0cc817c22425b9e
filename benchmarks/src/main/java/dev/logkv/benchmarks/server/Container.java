package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The collections of the {@link Workload}s. */
enum Container {
    LIST("l", "LLEN"),
    SET("s", "SCARD"),
    HASH("h", "HLEN"),
    QUEUE("z", "ZCARD"),
    BOARD("board", "ZCARD"),
    STREAM("x", "XLEN");

    private static final int ELEMENTS_PER_COMMAND = 1_000;

    private final String key;
    private final String sizeCommand;

    Container(String key, String sizeCommand) {
        this.key = key;
        this.sizeCommand = sizeCommand;
    }

    String key() {
        return key;
    }

    long size(Connection connection) throws IOException {
        return connection.number(sizeCommand, key);
    }

    /**
     * Adds elements until there are at least this many, and returns the size. A new collection's
     * members are those that redis-benchmark makes of the numbers from 0.
     */
    long fill(Connection connection, int elements, String value) throws IOException {
        var scores = new SplittableRandom(0);
        long size = size(connection);
        for (int next = 0; size < elements; size = size(connection)) {
            if (next >= elements) {
                throw new IOException(key + " has " + size + " elements; expected " + elements);
            }
            var command = new ArrayList<>(List.of(addCommand(), key));
            for (long left = Math.min(elements - size, ELEMENTS_PER_COMMAND); left > 0; left--) {
                if (this == QUEUE || this == BOARD) {
                    command.add(Integer.toString(scores.nextInt(elements)));
                }
                command.add(this == LIST ? value : RedisBenchmark.name("m", next));
                next++;
            }
            connection.call(command.toArray(String[]::new));
        }
        return size;
    }

    /** Throws unless the size is within two inclusive bounds. */
    void expectSize(Connection connection, long min, long max) throws IOException {
        long size = size(connection);
        if (size < min || size > max) {
            throw new IOException(
                    sizeCommand
                            + " "
                            + key
                            + " returned "
                            + size
                            + "; expected "
                            + min
                            + " to "
                            + max);
        }
    }

    private String addCommand() {
        return switch (this) {
            case LIST -> "RPUSH";
            case SET -> "SADD";
            case QUEUE, BOARD -> "ZADD";
            case HASH, STREAM -> throw new IllegalStateException("no test fills " + this);
        };
    }
}
