package dev.logkv.server.lane;

import dev.logkv.server.command.Wait;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.node.Pause;
import dev.logkv.server.resp.RequestParser;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a {@link Lane} that are blocked on keys, as by {@code BLPOP}. Clients with the
 * same key and condition are served in the order in which they blocked.
 */
final class BlockedClients {

    /** A blocked request. The timer is null if it waits forever. */
    record Blocked(Client client, Run request, Wait awaited, @Nullable Future<?> timer) {}

    /** A client that can be served from a key. */
    record Resumption(Blocked blocked, Key key) {}

    /** The clients that wait for one key. */
    private static final class Waiters {
        /** The waiting clients by condition, oldest first. Empty sets are removed. */
        final Map<Wait.Condition, LinkedHashSet<Client>> byCondition =
                LinkedHashMap.newLinkedHashMap(1);

        /** The conditions still to test since the key's last change; null means all of them. */
        @Nullable ArrayDeque<Wait.Condition> unchecked;

        void add(Wait.Condition condition, Client client) {
            byCondition
                    .computeIfAbsent(condition, _ -> LinkedHashSet.newLinkedHashSet(1))
                    .add(client);
        }

        void remove(Wait.Condition condition, Client client) {
            byCondition.computeIfPresent(
                    condition,
                    (_, clients) -> {
                        clients.remove(client);
                        return clients.isEmpty() ? null : clients;
                    });
        }
    }

    private final Scheduler lane;
    private final Keyspace keyspace;
    private final Pause pause;
    private boolean isHeld;
    private final Parking parking;
    private final ScheduledExecutorService loop;

    /** The waiters by key. The map is concurrent because other threads call {@link #mayWake}. */
    private final Map<Key, Waiters> byKey = new ConcurrentHashMap<>();

    /** The keys with waiting clients that have changed, oldest change first. */
    private final LinkedHashSet<Key> changed = new LinkedHashSet<>();

    private final Map<Client, Blocked> all = new LinkedHashMap<>();

    /**
     * The clients whose timeout has passed. They stay blocked until a {@link Round} queues their
     * timeout reply.
     */
    private final LinkedHashSet<Client> timedOut = new LinkedHashSet<>();

    BlockedClients(
            Scheduler lane,
            Keyspace keyspace,
            Pause pause,
            Parking parking,
            ScheduledExecutorService loop) {
        this.lane = lane;
        this.keyspace = keyspace;
        this.pause = pause;
        this.parking = parking;
        this.loop = loop;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** Makes a client wait. It cannot move to another lane until the wait ends. */
    void block(Client client, Run request, Wait wait) {
        Future<?> timer =
                wait.timeoutMillis() == 0
                        ? null
                        : loop.schedule(
                                () -> expire(client), wait.timeoutMillis(), TimeUnit.MILLISECONDS);
        var blocked = new Blocked(client, request, wait, timer);
        all.put(client, blocked);
        client.pin(lane);
        long bytes =
                RequestParser.heapBytes(wait.request())
                        + (long) wait.conditions().size() * Wait.KEY_BYTES;
        client.beginWait(new Waiting(Reason.KEYS, bytes, () -> remove(blocked)));
        if (client.isWaiting()) {
            wait.conditions()
                    .forEach((key, condition) ->
                            byKey.computeIfAbsent(key, _ -> new Waiters()).add(condition, client));
        }
    }

    private void remove(Blocked blocked) {
        Client client = blocked.client();
        all.remove(client);
        timedOut.remove(client);
        client.unpin();
        if (blocked.timer() != null) {
            blocked.timer().cancel(false);
        }
        for (Map.Entry<Key, Wait.Condition> awaited : blocked.awaited().conditions().entrySet()) {
            byKey.computeIfPresent(
                    awaited.getKey(),
                    (_, waiters) -> {
                        waiters.remove(awaited.getValue(), client);
                        return waiters.byCondition.isEmpty() ? null : waiters;
                    });
        }
    }

    /** Returns whether an event may end a wait. Any thread may call this. */
    boolean mayWake(KeyEvent event) {
        return !byKey.isEmpty()
                && ((event instanceof KeyEvent.Modified(Key changedKey)
                                && byKey.containsKey(changedKey))
                        || (event instanceof KeyEvent.Signaled(Key signaledKey)
                                && byKey.containsKey(signaledKey)));
    }

    void modified(Key key) {
        Waiters waiters = byKey.isEmpty() ? null : byKey.get(key);
        if (waiters != null) {
            waiters.unchecked = null;
            changed.add(key);
        }
    }

    void replaced(int database) {
        byKey.keySet().stream().filter(key -> key.database() == database).forEach(this::modified);
    }

    /** Sets whether clients stay blocked although their keys are ready. */
    void setHeld(boolean held) {
        isHeld = held;
        recheckAll();
    }

    void recheckAll() {
        byKey.keySet().forEach(this::modified);
    }

    /** Ends all waits, and has their requests routed again. */
    void rerouteAll() {
        for (Blocked blocked : List.copyOf(all.values())) {
            Client client = blocked.client();
            // Waking an earlier client may have disconnected this client to free memory.
            if (client.isWaiting()) {
                client.endWait();
                client.input().hold(new Pending(blocked.request(), null));
                client.wake();
            }
        }
        changed.clear();
    }

    /**
     * Returns whether a timeout reply may be sent now. Changed keys must be checked first, because
     * a client whose key is ready should not time out.
     */
    boolean mayTimeOut() {
        return !timedOut.isEmpty() && !mayResume() && (changed.isEmpty() || !pause.isOnlyStalled());
    }

    /** Ends the wait of the next client whose timeout has passed, and returns it. */
    Blocked nextTimedOut() {
        return endWait(timedOut.getFirst());
    }

    /**
     * Returns whether to call {@link #next}: an awaited key has changed, and nothing holds the
     * clients back.
     */
    boolean mayResume() {
        return !changed.isEmpty() && !pause.isActive() && !isHeld;
    }

    /** Ends the wait of the next client that can be served and returns it, or returns null. */
    @Nullable Resumption next() {
        while (!changed.isEmpty()) {
            Key key = changed.getFirst();
            Waiters waiters = byKey.get(key);
            Client client = waiters == null ? null : firstReady(key, waiters);
            if (client != null) {
                return new Resumption(endWait(client), key);
            }
            changed.remove(key);
        }
        return null;
    }

    private Blocked endWait(Client client) {
        Blocked blocked = Objects.requireNonNull(all.get(client));
        client.endWait();
        return blocked;
    }

    /**
     * Returns the first client whose condition the key meets, or null. If reading the key fails, a
     * waiting client is returned anyway, so that its command reports the failure.
     */
    private @Nullable Client firstReady(Key key, Waiters waiters) {
        if (waiters.unchecked == null) {
            waiters.unchecked = new ArrayDeque<>(waiters.byCondition.keySet());
        }
        @Nullable Item[] item = {null};
        for (var unchecked = waiters.unchecked; !unchecked.isEmpty(); unchecked.remove()) {
            Wait.Condition condition = unchecked.element();
            LinkedHashSet<Client> clients = waiters.byCondition.get(condition);
            if (clients == null) {
                continue;
            }
            try {
                if (parking.testInline(() -> isMet(condition, key, item))) {
                    return clients.getFirst();
                }
            } catch (RuntimeException _) {
                return clients.getFirst();
            }
        }
        return null;
    }

    /**
     * Tests a condition on a key.
     *
     * @param lookup a one-element cache, so that the key is read only once for all its conditions
     */
    private boolean isMet(Wait.Condition condition, Key key, @Nullable Item[] lookup) {
        Item item = lookup[0];
        if (item == null) {
            item = keyspace.database(key.database()).peek(key.name());
            lookup[0] = item;
        }
        return item.exists() ? condition.isMetBy(item) : condition.isMetByAbsence();
    }

    private void expire(Client client) {
        timedOut.add(client);
        lane.scheduleRound();
    }
}
