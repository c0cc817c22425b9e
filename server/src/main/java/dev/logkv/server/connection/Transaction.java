package dev.logkv.server.connection;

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

    /** The database that the queued commands select last, or -1. */
    private int selected = -1;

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

    /** Returns the database in which the next queued command will run. */
    public int databaseAfter(int initial) {
        return selected < 0 ? initial : selected;
    }

    public void add(Command command, byte[][] request) {
        if (!failed) {
            queue.add(new Queued(command, request));
            bytes += RequestParser.heapBytes(request);
            if (command.has(Flag.SELECTS_DATABASE)) {
                selected = command.databases().of(request).findFirst().orElse(selected);
            }
        }
    }

    public void fail() {
        failed = true;
        queue.clear();
        bytes = 0;
    }
}
