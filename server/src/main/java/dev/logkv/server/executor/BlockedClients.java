package dev.logkv.server.executor;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Wait;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The clients of a lane that wait for keys, in the order in which they started to wait. */
final class BlockedClients {

    /** A blocked request. The timer is null if it waits forever. */
    record Blocked(Command command, Wait awaited, long ticket, @Nullable Future<?> timer) {}

    /** A client that can be served from a key. */
    record Resumption(Client client, Blocked blocked, Key key) {}

    private record Waiter(Client client, Wait.Condition condition) {}

    /** The clients that wait for one key. */
    private static final class Waiters {
        final TreeMap<Long, Waiter> byTicket = new TreeMap<>();

        /** The number of conditions that the key's absence meets. */
        int metByAbsence;

        /** The clients with lower tickets have been checked since the key last changed. */
        long uncheckedTicket;
    }

    private final Executor executor;
    private final Lane lane;
    private final Map<Key, Waiters> byKey = new HashMap<>();

    /** The keys with waiting clients that have changed, oldest change first. */
    private final LinkedHashSet<Key> changed = new LinkedHashSet<>();

    private final Set<Client> all = new LinkedHashSet<>();

    /** The clients whose timeout has passed. They wait until a round replies. */
    private final LinkedHashSet<Client> timedOut = new LinkedHashSet<>();

    private long nextTicket;

    BlockedClients(Executor executor, Lane lane) {
        this.executor = executor;
        this.lane = lane;
    }

    /** Implements {@link Executor#interrupt}. */
    boolean interrupt(Client client, @Nullable String error) {
        if (!remove(client)) {
            return false;
        }
        executor.lanes()
                .submit(
                        client,
                        outbox -> {
                            if (error == null) {
                                outbox.reply(client, ReplyBuffer::nilArray);
                            } else {
                                outbox.error(client, error);
                            }
                            executor.lanes().wake(client);
                        });
        return true;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    void block(Client client, Command command, Wait wait) {
        Future<?> timer =
                wait.timeoutMillis() == 0
                        ? null
                        : executor.schedule(() -> expire(client), wait.timeoutMillis());
        long ticket = nextTicket++;
        client.blocked = new Blocked(command, wait, ticket, timer);
        all.add(client);
        client.beginWait(wait.request(), wait.conditions().size());
        wait.conditions()
                .forEach(
                        (key, condition) -> {
                            Waiters waiters = byKey.computeIfAbsent(key, _ -> new Waiters());
                            waiters.byTicket.put(ticket, new Waiter(client, condition));
                            waiters.metByAbsence += condition.isMetByAbsence() ? 1 : 0;
                        });
    }

    /** Ends a client's wait without a reply. Returns whether it waited. */
    boolean remove(Client client) {
        Blocked blocked = client.blocked;
        if (blocked == null) {
            return false;
        }
        client.blocked = null;
        all.remove(client);
        timedOut.remove(client);
        client.endWait();
        if (blocked.timer() != null) {
            blocked.timer().cancel(false);
        }
        for (Key key : blocked.awaited().conditions().keySet()) {
            byKey.computeIfPresent(
                    key,
                    (_, waiters) -> {
                        Waiter left = waiters.byTicket.remove(blocked.ticket());
                        if (left != null && left.condition().isMetByAbsence()) {
                            waiters.metByAbsence--;
                        }
                        return waiters.byTicket.isEmpty() ? null : waiters;
                    });
        }
        return true;
    }

    void modified(Key key) {
        Waiters waiters = byKey.isEmpty() ? null : byKey.get(key);
        if (waiters != null) {
            waiters.uncheckedTicket = 0;
            changed.add(key);
        }
    }

    void replaced(int database) {
        byKey.keySet().stream().filter(key -> key.database() == database).forEach(this::modified);
    }

    void recheckAll() {
        byKey.keySet().forEach(this::modified);
    }

    /** Ends all waits, and has their requests routed again. */
    void rerouteAll() {
        for (Client client : List.copyOf(all)) {
            client.heldRequest = Objects.requireNonNull(client.blocked).awaited().request();
            remove(client);
            executor.lanes().wake(client);
        }
        changed.clear();
    }

    /** A timeout says that the keys are not ready, so those that have changed are checked first. */
    boolean mayTimeOut() {
        return !timedOut.isEmpty() && !mayResume();
    }

    /** Ends the wait of the next client whose timeout has passed, and returns it. */
    Client nextTimedOut() {
        Client client = timedOut.getFirst();
        remove(client);
        return client;
    }

    /** Returns whether {@link #next} should be called, which it must not be during a pause. */
    boolean mayResume() {
        return !changed.isEmpty() && !executor.pause().isActive();
    }

    /** Ends the wait of the next client that can be served and returns it, or returns null. */
    @Nullable Resumption next() {
        while (!changed.isEmpty()) {
            Key key = changed.getFirst();
            Waiters waiters = byKey.get(key);
            Client client = waiters == null ? null : firstReady(key, waiters);
            if (client != null) {
                Blocked blocked = Objects.requireNonNull(client.blocked);
                remove(client);
                return new Resumption(client, blocked, key);
            }
            changed.remove(key);
        }
        return null;
    }

    /** If the key cannot be read, the next client runs, and its command reports the failure. */
    private @Nullable Client firstReady(Key key, Waiters waiters) {
        Item item = null;
        Wait.Condition unmet = null;
        for (Map.Entry<Long, Waiter> entry :
                waiters.byTicket.tailMap(waiters.uncheckedTicket).entrySet()) {
            Waiter waiter = entry.getValue();
            Wait.Condition condition = waiter.condition();
            waiters.uncheckedTicket = entry.getKey() + 1;
            try {
                if (item == null) {
                    item = lane.keyspace().database(key.database()).peek(key.name());
                }
                if (!item.exists() && waiters.metByAbsence == 0) {
                    return null;
                }
                if (!condition.equals(unmet)
                        && (item.exists() ? condition.isMetBy(item) : condition.isMetByAbsence())) {
                    return waiter.client();
                }
            } catch (RuntimeException _) {
                return waiter.client();
            }
            unmet = condition;
        }
        return null;
    }

    private void expire(Client client) {
        timedOut.add(client);
        lane.scheduleRound();
    }
}
