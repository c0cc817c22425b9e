package dev.logkv.server.connection;

import dev.logkv.server.command.Command;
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

    Transaction() {}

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

    public void add(Command command, byte[][] request) {
        if (!failed) {
            queue.add(new Queued(command, request));
            bytes += RequestParser.heapBytes(request);
        }
    }

    public void fail() {
        failed = true;
        queue.clear();
        bytes = 0;
    }
}
