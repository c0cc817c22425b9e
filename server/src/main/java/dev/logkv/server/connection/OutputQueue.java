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
 * The requests that were undone because the unread output of all clients leaves no room for their
 * replies. They run again in order as that output is read.
 */
public final class OutputQueue {
    /** While requests wait, each client must read a quarter of its output in this many ticks. */
    private static final int PATIENCE_TICKS = 50;

    /** After some have failed to, more of their kind may be waiting ahead of the others. */
    private static final int SHORT_PATIENCE_TICKS = 10;

    private final Clients clients;

    /** Up to this much unread output, the largest reply still fits. */
    private final long scarceBytes;

    private final long largestReplyBytes;

    private final SequencedSet<Client> waiting = new LinkedHashSet<>();

    /** How much the clients with large output must have read when the patience ends. */
    private final Map<Client, Long> dueBytes = new HashMap<>();

    /** The client that was woken last. Others that come first leave room for its next reply. */
    private @Nullable Client woken;

    /** The size of the replies that await a commit, without the small ones. */
    private long reservedBytes;

    private int ticksLeft;
    private boolean hasWoken;

    OutputQueue(Clients clients, Limits limits) {
        this.clients = clients;
        largestReplyBytes = limits.commandBytesMax();
        scarceBytes = limits.totalBytesMax() - largestReplyBytes;
    }

    /** Returns the size above which the reply to a request that runs now must postpone it. */
    public long replyBytesMax(Client client, Run request) {
        if (client.equals(woken)) {
            woken = null;
        } else if (!hasRoom()
                && request.gather() == null
                && !request.command().has(Flag.BLOCKING) // it would pop for a client that has left
                && request.place() != Retry.Place.THREAD
                && !request.runs(
                        client.session(),
                        each -> !each.usesOnlyItsCall() && !each.isShardLocal())) {
            return Clients.SMALL_BYTES;
        }
        return Long.MAX_VALUE;
    }

    /**
     * Makes an undone request wait for room. A client in the middle of its turn comes first,
     * because the others cannot run before it.
     */
    public void postpone(Client client, Run request) {
        if (client.isMidTurn()) {
            waiting.addFirst(client);
            woken = null;
        } else {
            waiting.add(client);
        }
        client.input().hold(new Pending(request, null));
        client.beginWait(new Waiting(Reason.OUTPUT, 0, () -> waiting.remove(client)));
    }

    /** Counts a reply that is not yet part of its client's output. */
    void reserve(long bytes) {
        reservedBytes += bytes;
    }

    /** Ends the reservation of replies that have been sent or dropped. */
    void release(long bytes) {
        reservedBytes -= bytes;
        resume();
    }

    private boolean hasRoom() {
        long promisedBytes = woken == null || woken.hasEnded() ? 0 : largestReplyBytes;
        return clients.outputBytes() + reservedBytes + promisedBytes <= scarceBytes;
    }

    /** Wakes the first client if there is room. Sending its reply wakes the next. */
    void resume() {
        if (!waiting.isEmpty() && woken == null && hasRoom()) {
            Client first = waiting.getFirst();
            woken = first.hasBacklog() ? null : first; // with a backlog, it does not run yet
            hasWoken = true;
            first.endWait();
            first.wake();
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Closes the clients that keep the others waiting. */
    void tick() {
        if (waiting.isEmpty()) {
            ticksLeft = 0;
            dueBytes.clear();
        } else if (--ticksLeft <= 0) {
            dueBytes.entrySet()
                    .removeIf(due -> due.getKey().output().sentBytes() >= due.getValue());
            closeOverdue();
            if (ticksLeft == 0 && !hasWoken && clients.outputBytes() > scarceBytes) {
                clients.killForOutput(clients.slowest()); // messages replace what it reads
            }
            ticksLeft = dueBytes.isEmpty() ? PATIENCE_TICKS : SHORT_PATIENCE_TICKS;
            hasWoken = false;
            dueBytes.clear();
            for (Client client : clients.all()) {
                ClientOutput output = client.output();
                if (output.unsentBytes() > Clients.SMALL_BYTES) {
                    dueBytes.put(client, output.sentBytes() + output.unsentBytes() / 4);
                }
            }
        }
        woken = null; // it may have ended, or wait for something else
        resume();
    }

    /** Closes those that hold the most, and the others only as far as that leaves no room. */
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
