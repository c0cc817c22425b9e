package dev.logkv.server.connection;

import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Request.Run;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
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
 * <p>While any client waits, those that keep the memory from draining are {@linkplain #isOverdue
 * overdue}, and are closed. Timeouts count calls of {@link #tick}, ten per second.
 */
public final class OutputQueue {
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

    /**
     * The unread output that a client reaches with ordinary turns. More than that is <i>excess</i>.
     */
    private final long ordinaryBytes;

    private final SequencedSet<Client> waiting = new LinkedHashSet<>();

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

    OutputQueue(Clients clients, Limits limits) {
        this.clients = clients;
        this.limits = limits;
        ordinaryBytes = limits.turnBytesMax() + limits.contiguousBytes();
    }

    /**
     * Returns the reply size above which a request that is about to run must be undone and {@link
     * #await wait}. The result is 0 if the request must wait without running.
     */
    public long replyBytesMax(Client client, Run request) {
        long bytes = roomFor(client);
        // Never delay a blocking command: its client could disconnect meanwhile, and the retry
        // would pop an element that no client receives.
        if (bytes == Long.MAX_VALUE
                || request.gather() != null
                || request.command().has(Flag.BLOCKING)
                || request.place() == Retry.Place.THREAD) {
            return Long.MAX_VALUE;
        }
        long contiguous = limits.contiguousBytes();
        long turnBytes = client.output().turnBytes();
        if (client.isMidTurn()) {
            bytes = Math.max(bytes, contiguous - turnBytes);
        } else if (bytes < contiguous
                && request.beginsTurn()
                && client.input().turn().bytesLeft() > 0) {
            // After a turn with small replies, a client may use the room for the largest reply.
            if (turnBytes > Clients.SMALL_BYTES || freeBytes() < 2 * contiguous) {
                return 0;
            }
        }
        boolean isFinal =
                request.runs(
                        client.session(), each -> !each.usesOnlyItsCall() && !each.isShardLocal());
        return isFinal ? Long.MAX_VALUE : Math.max(bytes, Clients.SMALL_BYTES);
    }

    /** Returns whether a client's turn must end here, because of the size of its replies. */
    public boolean interrupts(Client client) {
        boolean isPlentiful = unreadBytes <= limits.totalBytesMax() / 4;
        return client.waitsFor(Reason.OUTPUT)
                || client.output().turnBytes()
                        > (isPlentiful ? limits.turnBytesMax() : limits.contiguousBytes());
    }

    /** Makes a client wait until there is room for the largest reply. */
    public void await(Client client) {
        waiting.add(client);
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

    /** Counts replies that await a commit. The size is negative once they are sent or dropped. */
    void reserve(long bytes) {
        reservedBytes += bytes;
    }

    /**
     * Wakes the first waiting client if there is room for the largest reply. Sending that client's
     * reply calls this method again, which wakes the next client.
     */
    void resume() {
        if (!waiting.isEmpty() && woken == null && freeBytes() >= limits.commandBytesMax()) {
            Client first = waiting.getFirst();
            // Set no room aside for a client that must first read its own earlier replies.
            woken = first.hasBacklog() ? null : first;
            movedTick = ticks;
            first.resume();
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Advances the timeouts, and closes overdue clients if others wait for their memory. */
    void tick() {
        ticks++;
        if (waiting.isEmpty()) {
            movedTick = ticks;
        } else {
            closeOverdue();
        }
        // Free the woken client's room: it may have disconnected, or be waiting for something else.
        woken = null;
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
        if (client.equals(woken)) {
            woken = null;
            return Long.MAX_VALUE;
        }
        long largest = limits.commandBytesMax();
        long free = freeBytes() - (woken == null || woken.hasEnded() ? 0 : largest);
        if (free >= largest) {
            return Long.MAX_VALUE;
        }
        long bytesMax = waiting.isEmpty() ? largest : limits.contiguousBytes();
        return free + excessBytes >= largest ? Math.min(free / 2, bytesMax) : 0;
    }

    /**
     * Closes overdue clients until there is room for the largest reply. Closes none if all of them
     * together hold too little.
     */
    private void closeOverdue() {
        long scarceBytes = limits.totalBytesMax() - limits.commandBytesMax();
        List<Client> overdue =
                clients.all().stream().filter(this::isOverdue).sorted(EVICTION_ORDER).toList();
        long heldBytes = overdue.stream().mapToLong(client -> client.output().unreadBytes()).sum();
        if (unreadBytes <= scarceBytes || unreadBytes - heldBytes > scarceBytes) {
            return;
        }
        long most = overdue.getFirst().output().unreadBytes();
        for (Client client : overdue) {
            // Close a crowd of paused clients at once, rather than one in each tick.
            boolean isPeer = isPaused(client) && client.output().unreadBytes() > most / 2;
            if (unreadBytes > scarceBytes || (isPeer && !client.session().isNoEvict())) {
                clients.killForOutput(client);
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
        return isPaused(client) || (bytes > 0 && ticks - movedTick > timeout);
    }

    private boolean isPaused(Client client) {
        return client.output().unsentBytes() > 0
                && ticks - client.output().progressTick() > TIMEOUT_TICKS;
    }
}
