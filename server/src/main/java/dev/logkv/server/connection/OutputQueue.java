package dev.logkv.server.connection;

import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Request.Run;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Shares the memory for unread output among the clients, without ever making a lane wait for one.
 *
 * <p>The size of a reply is known only once its command runs. So while the largest possible reply
 * would not fit, each request gets a {@linkplain #replyBytesMax limit}. A request that exceeds it
 * is undone, and its client waits in this queue. As output drains, the clients are woken one at a
 * time, in order, each with room for the largest reply.
 *
 * <p>A client waits only between its <i>turns</i> (short pipelines). A turn of several requests
 * begins only if there is room for {@link Limits#contiguousBytes} of replies. A turn with more
 * replies is {@linkplain #interrupts interrupted} as soon as they do not fit.
 *
 * <p>Clients that read slowly or not at all can fill the memory only up to the room for the largest
 * reply. {@linkplain #isLight Light} clients, which hold memory only for a moment, may borrow that
 * room. While any client waits, those that keep the memory from draining are {@linkplain #isOverdue
 * overdue}, and are closed. Timeouts count calls of {@link #tick}, ten per second.
 */
public final class OutputQueue {
    // How long the queue may stall before clients with excess, and then any clients, are overdue.
    private static final int TIMEOUT_TICKS = 50;
    private static final int LONG_TIMEOUT_TICKS = 600;

    /** The most input that the turn of a light client has after its first request. */
    private static final int LIGHT_TURN_BYTES = 2 << 10;

    /**
     * The order in which clients are closed: the largest first, and those with {@code CLIENT
     * NO-EVICT} last.
     */
    private static final Comparator<Client> EVICTION_ORDER =
            Comparator.comparing((Client client) -> client.session().isNoEvict())
                    .thenComparingLong(client -> -client.output().unreadBytes());

    private final Clients clients;
    private final Limits limits;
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
        largestBytes = limits.commandBytesMax();
        contiguousBytes = limits.contiguousBytes();
        ordinaryBytes = limits.turnBytesMax() + contiguousBytes;
    }

    /**
     * Returns the reply size above which a request that is about to run must be undone and {@link
     * #await wait}. The result is 0 if the request must wait without running.
     */
    public long replyBytesMax(Client client, Run request) {
        long bytes = client.equals(woken) ? Long.MAX_VALUE : roomFor(client);
        woken = client.equals(woken) ? null : woken;
        // Never delay a blocking command: its client could disconnect meanwhile, and the retry
        // would pop an element that no client receives.
        if (bytes == Long.MAX_VALUE
                || request.gather() != null
                || request.command().has(Flag.BLOCKING)
                || request.place() == Retry.Place.THREAD) {
            return Long.MAX_VALUE;
        }
        if (client.isMidTurn()) {
            bytes = Math.max(bytes, contiguousBytes - client.output().turnBytes());
        } else if (bytes < contiguousBytes && request.beginsTurn() && !mayBegin(client)) {
            return 0;
        }
        boolean isFinal =
                request.runs(
                        client.session(), each -> !each.usesOnlyItsCall() && !each.isShardLocal());
        return isFinal ? Long.MAX_VALUE : Math.max(bytes, Clients.SMALL_BYTES);
    }

    /** Returns whether a client's turn must end here, because of the size of its replies. */
    public boolean interrupts(Client client) {
        boolean isPlentiful = unreadBytes <= limits.totalBytesMax() / 4;
        long bytesMax = isPlentiful ? limits.turnBytesMax() : contiguousBytes;
        return client.waitsFor(Reason.OUTPUT) || client.output().turnBytes() > bytesMax;
    }

    /**
     * Makes a client wait for the room for a turn if it lacks that, and otherwise for the largest
     * reply.
     */
    public void await(Client client) {
        waiting.put(client, roomFor(client) < contiguousBytes);
        client.beginWait(new Waiting(Reason.OUTPUT, 0, () -> waiting.remove(client)));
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
                next = waiting.keySet().stream().filter(this::isLight).findFirst().orElse(next);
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

    /**
     * Returns the memory that a client's next reply may take. If only some clients' excess makes
     * memory scarce, as that of a paused subscriber does, the others may use half of the rest. They
     * get no more than a turn needs while a client waits, so that they add no excess and cannot
     * starve that client.
     */
    private long roomFor(Client client) {
        long free = freeBytes() - (woken == null || woken.hasEnded() ? 0 : largestBytes);
        if (free >= largestBytes) {
            return Long.MAX_VALUE;
        }
        long bytes = free + excessBytes >= largestBytes ? free / 2 : 0;
        long borrowed = isLight(client) && freeBytes() >= 2 * contiguousBytes ? contiguousBytes : 0;
        return Math.max(borrowed, waiting.isEmpty() ? bytes : Math.min(bytes, contiguousBytes));
    }

    /**
     * Returns whether a turn may begin without its room, provided that its first reply is small: if
     * it has no further request, or if its client reads promptly and leaves half of the room for
     * the largest reply to the light clients.
     */
    private boolean mayBegin(Client client) {
        boolean leavesRoom = freeBytes() >= largestBytes / 2 + 2 * contiguousBytes;
        return client.input().turn().bytesLeft() <= 0 || (client.output().isPrompt() && leavesRoom);
    }

    /** Returns whether a client reads promptly, and its turn has few requests. */
    private boolean isLight(Client client) {
        return client.output().isPrompt() && client.input().turn().bytesLeft() <= LIGHT_TURN_BYTES;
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
