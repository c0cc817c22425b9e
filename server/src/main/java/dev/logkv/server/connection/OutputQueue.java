package dev.logkv.server.connection;

import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.OutputRule.Kind;
import dev.logkv.server.connection.OutputRule.Memory;
import dev.logkv.server.connection.OutputRule.Reader;
import dev.logkv.server.connection.Request.Run;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Shares the memory for unread output among the clients, without ever making a lane wait for one.
 *
 * <p>The {@link OutputRule} gives each request a limit for its reply. A request that exceeds the
 * free memory is undone, and its client waits in this queue. As output drains, the clients are
 * woken one at a time, in order, each with room for the largest reply.
 *
 * <p>Clients that read slowly or not at all can fill the memory only up to the room for the largest
 * reply. While any client waits, those that keep the memory from draining are {@linkplain
 * #isOverdue overdue}, and are closed. Timeouts count calls of {@link #tick}, ten per second.
 *
 * <p>If one paused subscriber has taken a part of that room, other replies may use half of what is
 * free. If many clients fill the memory, only prompt clients with few requests may borrow the room,
 * since slower clients would starve a waiting request. Linux reports a socket as writable only when
 * a third of its buffer is free, so the server retries a blocked write every second.
 */
public final class OutputQueue {
    // How long the queue may stall before clients with excess, and then any clients, are overdue.
    private static final int TIMEOUT_TICKS = 50;
    private static final int LONG_TIMEOUT_TICKS = 600;

    /**
     * The order in which clients are closed: the largest first, and those with {@code CLIENT
     * NO-EVICT} last.
     */
    private static final Comparator<Client> EVICTION_ORDER =
            Comparator.comparing((Client client) -> client.session().isNoEvict())
                    .thenComparingLong(client -> -client.output().unreadBytes());

    private final Clients clients;
    private final Limits limits;
    private final OutputRule rule;
    private final long largestBytes;
    private final long contiguousBytes;

    /**
     * The unread output that a client reaches with ordinary turns. More than that is <i>excess</i>.
     */
    private final long ordinaryBytes;

    /** Maps each waiting client to whether it lacked even the room for a turn. */
    private final SequencedMap<Client, Boolean> waiting = new LinkedHashMap<>();

    /**
     * The client that has been woken but has not run yet, or null. Room for the largest reply is
     * set aside for it, so that requests that run earlier cannot take that room.
     */
    private @Nullable Client woken;

    // The unread output of all clients, the excess in it, and the replies that await a commit.
    private long unreadBytes;
    private long excessBytes;
    private long reservedBytes;

    private long ticks;

    /** The last tick at which the queue was empty or woke a client. */
    private long movedTick;

    /** Whether the last wake-up has preferred a light client. */
    private boolean prefersLight;

    OutputQueue(Clients clients, Limits limits) {
        this.clients = clients;
        this.limits = limits;
        rule = new OutputRule(limits);
        largestBytes = limits.commandBytesMax();
        contiguousBytes = limits.contiguousBytes();
        ordinaryBytes = limits.turnBytesMax() + contiguousBytes;
    }

    /**
     * Admits a request that is about to run, and returns the limit for its reply. A woken client
     * uses up the room that was set aside for it.
     */
    public ReplyLimit admit(Client client, Run request) {
        ClientOutput output = client.output();
        // The rule sets no limit in the usual case, which therefore skips collecting its facts.
        boolean isUsual =
                woken == null
                        && freeBytes() >= largestBytes
                        && output.turnBytes() <= contiguousBytes;
        // A closed connection's replies are discarded, so its turn can finish in any case.
        ReplyLimit limit =
                isUsual || output.isClosing()
                        ? ReplyLimit.NONE
                        : rule.decide(
                                memory(),
                                reader(client),
                                kindOf(client, request),
                                request.beginsTurn());
        woken = client.equals(woken) ? null : woken;
        output.setLate(limit.isLate());
        return limit;
    }

    /**
     * Makes a client wait for the room for a turn if it lacks that, and otherwise for the largest
     * reply.
     */
    public void await(Client client) {
        waiting.put(client, roomFor(client) < contiguousBytes);
        client.beginWait(new Waiting(Reason.REPLY_MEMORY, 0, () -> waiting.remove(client)));
    }

    long unreadBytes() {
        return unreadBytes;
    }

    long ticks() {
        return ticks;
    }

    /** Updates the totals after a change of a client's unread output. */
    void count(long before, long after) {
        unreadBytes += after - before;
        excessBytes += Math.max(after, ordinaryBytes) - Math.max(before, ordinaryBytes);
    }

    /**
     * Reserves memory for replies that an {@link Outbox} holds until their round has committed. A
     * negative size releases that memory.
     */
    void reserve(long bytes) {
        reservedBytes += bytes;
    }

    /**
     * Wakes a waiting client if there is room for the largest reply: alternately the first client
     * and the first light client. Sending that client's reply calls this method again, which wakes
     * the next client.
     */
    void resume() {
        if (!waiting.isEmpty() && woken == null && freeBytes() >= largestBytes) {
            prefersLight = !prefersLight;
            Client next = waiting.firstEntry().getKey();
            if (prefersLight) {
                next =
                        waiting.keySet().stream()
                                .filter(each -> reader(each).isLight())
                                .findFirst()
                                .orElse(next);
            }
            // Set no room aside for a client that must first read its own earlier replies.
            woken = next.hasBacklog() ? null : next;
            movedTick = ticks;
            next.resume();
        }
    }

    /**
     * Advances the timeouts, wakes the clients whose turns now fit, and closes overdue clients if
     * others still wait.
     */
    void tick() {
        ticks++;
        // Free the woken client's room: it may have disconnected, or be waiting for something else.
        woken = null;
        for (Client client : List.copyOf(waiting.keySet())) {
            if (waiting.getOrDefault(client, false) && roomFor(client) >= contiguousBytes) {
                client.resume();
            }
        }
        if (waiting.isEmpty()) {
            movedTick = ticks;
        } else {
            closeOverdue();
        }
        resume();
    }

    private long freeBytes() {
        return limits.totalBytesMax() - unreadBytes - reservedBytes;
    }

    private long roomFor(Client client) {
        return rule.roomFor(memory(), reader(client));
    }

    private Memory memory() {
        boolean isSetAside = woken != null && !woken.hasEnded();
        return new Memory(unreadBytes, excessBytes, reservedBytes, isSetAside, !waiting.isEmpty());
    }

    private Reader reader(Client client) {
        ClientOutput output = client.output();
        boolean isMidTurn = client.isMidTurn();
        return new Reader(
                client.equals(woken),
                output.isPrompt(),
                isMidTurn,
                isMidTurn && client.input().turn().isExtended(),
                client.input().turn().bytesLeft(),
                isMidTurn ? output.turnBytes() : 0,
                isMidTurn ? output.lateBytes() : 0);
    }

    private static Kind kindOf(Client client, Run request) {
        if (request.gather() != null || request.place() == Retry.Place.THREAD) {
            return Kind.BEGUN;
        } else if (request.command().has(Flag.BLOCKING)) {
            return Kind.BLOCKING;
        } else if (!request.runs(
                client.session(), each -> !each.usesOnlyItsCall() && !each.isShardLocal())) {
            return Kind.ORDINARY;
        }
        return request.command().has(Flag.FAST) ? Kind.BRIEF : Kind.FINAL;
    }

    /**
     * Closes overdue clients until there is room for the largest reply. Closes none if all of them
     * together hold too little.
     */
    private void closeOverdue() {
        long scarceBytes = limits.totalBytesMax() - largestBytes;
        List<Client> overdue =
                clients.all().stream().filter(this::isOverdue).sorted(EVICTION_ORDER).toList();
        long heldBytes = overdue.stream().mapToLong(client -> client.output().unreadBytes()).sum();
        if (unreadBytes <= scarceBytes || unreadBytes - heldBytes > scarceBytes) {
            return;
        }
        long most = overdue.getFirst().output().unreadBytes();
        for (Client client : overdue) {
            // Close a crowd of paused clients at once, rather than one in each tick.
            boolean isPeer = client.output().isPaused() && client.output().unreadBytes() > most / 2;
            if (unreadBytes > scarceBytes || (isPeer && !client.session().isNoEvict())) {
                clients.evict(client, "other requests wait for the memory of its unread output");
            }
        }
    }

    /**
     * Returns whether a client may be closed: it is paused, or it has excess and the queue has not
     * moved for the timeout, or the queue has not moved for the long timeout.
     */
    private boolean isOverdue(Client client) {
        long bytes = client.output().unreadBytes();
        long timeout = bytes > ordinaryBytes ? TIMEOUT_TICKS : LONG_TIMEOUT_TICKS;
        return client.output().isPaused() || (bytes > 0 && ticks - movedTick > timeout);
    }
}
