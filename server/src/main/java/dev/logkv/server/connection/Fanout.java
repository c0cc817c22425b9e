package dev.logkv.server.connection;

import dev.logkv.server.connection.ClientState.Reason;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A stretch of a client's pipeline that runs on several shards at once. Each shard's requests go to
 * a {@link Branch}. The client waits until all have replied, and gets the replies in the order of
 * its requests.
 */
public final class Fanout {
    /** The memory limit for replies that wait for earlier replies, split evenly among branches. */
    private static final long HELD_BYTES_MAX = 2 << 20;

    /** The estimated heap size of a branch without its requests. */
    private static final int BRANCH_BYTES = 1 << 10;

    private final Client client;
    private final Clients clients;
    private final Map<Integer, Branch> byShard = new LinkedHashMap<>();

    /** The branch of each request whose reply the client does not have yet, in order. */
    private final ArrayDeque<Branch> order = new ArrayDeque<>();

    private boolean isOver;
    private long bytes;
    private int blockedBranches;
    private int parkedBranches;

    /**
     * Creates a fanout with its first request, which has already been checked. The client's open
     * transaction, if any, moves to that request's branch.
     */
    Fanout(Client client, Clients clients, Pending first, int shard) {
        this.client = client;
        this.clients = clients;
        Client runner = next(shard);
        runner.input().hold(first);
        bytes += runner.retainedBytes();
        if (client.session().transaction() != null) {
            client.session().endTransaction();
        }
    }

    /** Moves the client's next {@linkplain ClientInput#peek peeked} request to a shard's branch. */
    public void add(int shard) {
        Parsed request = client.input().takePeeked();
        next(shard).input().append(request);
        bytes += request.heapBytes();
    }

    public void start() {
        byShard.values().forEach(branch -> branch.runner().wake());
    }

    Client client() {
        return client;
    }

    /** Returns the heap size of the requests, and of the replies that wait for earlier ones. */
    long bytes() {
        return bytes;
    }

    /** Returns the limit for the unsent replies of each branch. */
    long branchBytesMax() {
        return client.hasBacklog()
                ? 0
                : Math.min(HELD_BYTES_MAX, clients.limits().commandBytesMax() / 8) / byShard.size();
    }

    /** Returns whether the given branch's reply is next in order, and the client has no backlog. */
    boolean awaits(Branch branch) {
        return branch.equals(order.peek()) && !client.hasBacklog();
    }

    /** Receives a branch's next reply, and writes the replies that are now next in order. */
    void receive(Branch branch, byte[] source, int from, int count) {
        if (branch.equals(order.peek())) {
            write(source, from, count);
        } else if (!order.isEmpty()) {
            branch.held().add(Arrays.copyOfRange(source, from, from + count));
            bytes += count;
        }
        writeHeld();
    }

    /** Receives a branch's large reply, which must be the next reply in order. */
    void receive(Branch branch, LargeReply reply) {
        if (order.isEmpty()) {
            reply.cancel();
            return;
        }
        assert branch.equals(order.peek());
        order.remove().countWritten(0);
        clients.write(client, reply);
        writeHeld();
    }

    private void writeHeld() {
        while (!order.isEmpty() && !order.element().held().isEmpty()) {
            byte[] reply = order.element().held().remove();
            bytes -= reply.length;
            write(reply, 0, reply.length);
        }
    }

    /** Sends what was written, and lets the client continue after the last reply. */
    void flush() {
        if (isOver) {
            // The fanout has ended. Do not call endWait, which might end an unrelated wait.
            return;
        }
        client.output().flush();
        if (order.isEmpty()) {
            client.endWait();
        }
        clients.limitInput(client);
        client.wake();
    }

    Iterable<Branch> branches() {
        return byShard.values();
    }

    /**
     * Returns whether all earlier replies are written, and the next request {@linkplain
     * Client#mayDropRequest may be dropped}. No other branch may be in the middle of a turn.
     */
    boolean mayDropRequests() {
        Branch next = order.peek();
        return next != null
                && !next.hasUnsentReplies()
                && next.runner().mayDropRequest()
                && byShard.values().stream()
                        .noneMatch(other -> !other.equals(next) && other.runner().isMidTurn());
    }

    void resumePostponed() {
        byShard.values().forEach(Branch::resumeIfPostponed);
    }

    /** Counts the client as blocked or parked while any branch is. */
    void countWaiting(Reason reason, int difference) {
        int before = reason.blocks() ? blockedBranches : parkedBranches;
        if (reason.blocks()) {
            blockedBranches += difference;
        } else {
            parkedBranches += difference;
        }
        clients.countWaiting(reason, Integer.signum(before + difference) - Integer.signum(before));
    }

    /** Drops the requests that have not run, and the replies that have not been written. */
    void cancel() {
        isOver = true;
        if (!order.isEmpty()) {
            order.clear();
            for (Branch branch : byShard.values()) {
                branch.held().clear();
                branch.runner().end();
            }
        }
    }

    private Client next(int shard) {
        Branch branch = byShard.get(shard);
        if (branch == null) {
            branch = new Branch(this);
            byShard.put(shard, branch);
            bytes += BRANCH_BYTES;
        }
        order.add(branch);
        return branch.runner();
    }

    private void write(byte[] source, int from, int count) {
        Branch branch = order.remove();
        branch.countWritten(count);
        clients.write(client, source, from, count);
    }
}
