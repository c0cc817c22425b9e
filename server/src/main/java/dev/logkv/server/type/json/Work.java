package dev.logkv.server.type.json;

import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.storage.Budget;

/**
 * Limits the memory and the scanning of one command. The scan limit grows with each path and its
 * document, so that it stops a path whose matches multiply, but no pass over a large document.
 */
final class Work {
    /** The bytes that any command may scan. */
    private static final long BASE_BYTES = 32 << 20;

    /** How many times a path may scan its document, and a command its arguments. */
    private static final int PASSES = 32;

    /** The cost of looking at a value, in scanned bytes. */
    private static final int VISIT_BYTES = 8;

    private final Budget budget;
    private long bytesLeft = BASE_BYTES;

    Work(Keyspace keyspace) {
        budget = keyspace.overlay().budget();
    }

    /** Raises the scan limit for a text of this length. */
    void open(int length) {
        bytesLeft += (long) PASSES * length;
    }

    /** Counts a visit to a value, with the bytes that were scanned or copied for it. */
    void visit(long bytes) {
        bytesLeft -= VISIT_BYTES + bytes;
        if (bytesLeft < 0) {
            throw new CommandException(
                    "ERR the path visits too many values; nothing was changed. Use a narrower path");
        }
    }

    /** Counts memory that is about to be allocated. */
    void reserve(long bytes) {
        budget.reserve(bytes);
    }

    /** Runs a step whose reserved memory is garbage afterwards. */
    void briefly(Runnable step) {
        long before = budget.reservedBytes();
        step.run();
        budget.unreserve(budget.reservedBytes() - before);
    }
}
