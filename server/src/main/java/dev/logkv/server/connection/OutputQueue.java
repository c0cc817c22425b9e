package dev.logkv.server.connection;

import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Request.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Delays requests with large replies while output memory is scarce.
 *
 * <p>Replies stay in memory until their clients read them, and the total is limited. The size of a
 * reply is known only once its command runs. So while the largest possible reply would not fit, a
 * request whose reply exceeds {@link Clients#SMALL_BYTES} is undone, and its client waits in this
 * queue. As output drains, the clients are woken one at a time, in order, and their requests run
 * again.
 *
 * <p>A client that never reads could block the queue forever. While any client waits, every client
 * with large output must therefore read a quarter of that output by a deadline. A client that
 * misses the deadline is <i>overdue</i>, and may be closed. Timeouts count calls of {@link #tick},
 * ten per second.
 */
public final class OutputQueue {
    /** The ticks within which a client must read a quarter of its output while requests wait. */
    private static final int TIMEOUT_TICKS = 50;

    /**
     * The shorter timeout after a client has missed its deadline, because more slow readers may be
     * queued.
     */
    private static final int SHORT_TIMEOUT_TICKS = 10;

    private final Clients clients;

    /** The most unread output, over all clients, that still leaves room for the largest reply. */
    private final long scarceBytes;

    private final long largestReplyBytes;

    private final SequencedSet<Client> waiting = new LinkedHashSet<>();

    /**
     * Maps each client with large output to the {@link ClientOutput#sentBytes} that it must reach
     * by the next deadline.
     */
    private final Map<Client, Long> dueBytes = new HashMap<>();

    /**
     * The client that has been woken but has not run yet, or null. Room for the largest reply is
     * set aside for it, so that requests that run earlier cannot take that room.
     */
    private @Nullable Client woken;

    /** The total size of the replies above {@link Clients#SMALL_BYTES} that await a commit. */
    private long reservedBytes;

    /** The ticks until the next deadline; 0 if there is no deadline. */
    private int ticksLeft;

    /** True if any waiting client has been woken since the last deadline. */
    private boolean hasWoken;

    OutputQueue(Clients clients, Limits limits) {
        this.clients = clients;
        largestReplyBytes = limits.commandBytesMax();
        scarceBytes = limits.totalBytesMax() - largestReplyBytes;
    }

    /**
     * Returns the reply size above which a request that is about to run must be undone and
     * {@linkplain #await wait}. There is no limit if memory suffices, if the client has just been
     * woken, or if the request is not safe to postpone.
     */
    public long replyBytesMax(Client client, Run request) {
        if (client.equals(woken)) {
            woken = null;
        } else if (!hasRoom()
                && request.gather() == null
                // Never postpone a blocking command: its client could disconnect meanwhile, and the
                // retry would pop an element that no client receives.
                && !request.command().has(Flag.BLOCKING)
                && request.place() != Retry.Place.THREAD
                && !request.runs(
                        client.session(),
                        each -> !each.usesOnlyItsCall() && !each.isShardLocal())) {
            return Clients.SMALL_BYTES;
        }
        return Long.MAX_VALUE;
    }

    /**
     * Queues a client until there is room for the reply to its undone request. A client that is
     * {@linkplain Client#isMidTurn in the middle of its turn} goes to the front, because the other
     * clients of its store cannot run until that turn ends.
     */
    public void await(Client client) {
        if (client.isMidTurn()) {
            waiting.addFirst(client);
            woken = null;
        } else {
            waiting.add(client);
        }

        client.beginWait(new Waiting(Reason.OUTPUT, 0, () -> waiting.remove(client)));
    }

    /** Reserves memory for a reply that awaits a commit, and so does not count as output yet. */
    void reserve(long bytes) {
        reservedBytes += bytes;
    }

    /** Releases the memory reserved for replies that have now been sent or dropped. */
    void release(long bytes) {
        reservedBytes -= bytes;
        resume();
    }

    private boolean hasRoom() {
        long promisedBytes = woken == null || woken.hasEnded() ? 0 : largestReplyBytes;
        return clients.outputBytes() + reservedBytes + promisedBytes <= scarceBytes;
    }

    /**
     * Wakes the first waiting client if there is room for the largest reply. Sending that client's
     * reply calls this method again, which wakes the next client.
     */
    void resume() {
        if (!waiting.isEmpty() && woken == null && hasRoom()) {
            Client first = waiting.getFirst();
            // Set no room aside for a client that must first read its own earlier replies.
            woken = first.hasBacklog() ? null : first;
            hasWoken = true;
            first.resume();
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Advances the timeout. At the deadline, closes overdue clients and sets the next deadline. */
    void tick() {
        if (waiting.isEmpty()) {
            ticksLeft = 0;
            dueBytes.clear();
        } else if (--ticksLeft <= 0) {
            dueBytes.entrySet()
                    .removeIf(due -> due.getKey().output().sentBytes() >= due.getValue());
            closeOverdue();
            if (ticksLeft == 0 && !hasWoken && clients.outputBytes() > scarceBytes) {
                // The queue has not moved for a whole timeout. Clients can meet their deadlines
                // without freeing memory, if pub/sub messages arrive as fast as they are read.
                clients.killForOutput(clients.slowest());
            }
            ticksLeft = dueBytes.isEmpty() ? TIMEOUT_TICKS : SHORT_TIMEOUT_TICKS;
            hasWoken = false;
            dueBytes.clear();
            for (Client client : clients.all()) {
                ClientOutput output = client.output();
                if (output.unsentBytes() > Clients.SMALL_BYTES) {
                    dueBytes.put(client, output.sentBytes() + output.unsentBytes() / 4);
                }
            }
        }
        // Free the woken client's room: it may have disconnected, or be waiting for something else.
        woken = null;
        resume();
    }

    /**
     * Closes each overdue client that has over half as much unread output as the worst overdue
     * client. Then closes further overdue clients until there is room for the largest possible
     * reply. Clients with {@code CLIENT NO-EVICT} come last, and are closed only to make that room.
     */
    private void closeOverdue() {
        List<Client> overdue = new ArrayList<>(dueBytes.keySet());
        overdue.sort(
                Comparator.comparing((Client client) -> client.session().isNoEvict())
                        .thenComparingLong(client -> -client.output().unreadBytes()));
        long most = overdue.isEmpty() ? 0 : overdue.getFirst().output().unreadBytes();
        for (Client client : overdue) {
            if (clients.outputBytes() > scarceBytes
                    || (client.output().unreadBytes() > most / 2
                            && !client.session().isNoEvict())) {
                clients.killForOutput(client);
            }
        }
    }
}
