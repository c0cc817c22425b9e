package dev.logkv.server.executor;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.resp.RequestParser;
import java.util.ArrayList;
import java.util.List;

/** The commands that a client has queued since {@code MULTI}. */
public final class Transaction {

    /** A queued command, whose arity has been checked. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Queued(Command command, byte[][] request) {}

    private final List<Queued> queue = new ArrayList<>();
    private long bytes;
    private boolean failed;

    public List<Queued> queue() {
        return queue;
    }

    /** Returns whether a request was rejected instead of being queued. */
    public boolean hasFailed() {
        return failed;
    }

    public long bytes() {
        return bytes;
    }

    /** Returns whether a client's command is queued instead of being run. */
    static boolean queues(Client client, Command command) {
        return client.transaction() != null && !command.has(Flag.NOT_QUEUED);
    }

    void add(Command command, byte[][] request) {
        if (!failed) {
            queue.add(new Queued(command, request));
            bytes += RequestParser.heapBytes(request);
        }
    }

    void fail() {
        failed = true;
        queue.clear();
        bytes = 0;
    }
}
