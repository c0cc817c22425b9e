package dev.logkv.server.executor;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Wait;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a lane that wait for keys. Those that wait for the same condition of a key compete
 * for its elements, and are served in the order in which they started to wait.
 */
final class BlockedClients {

    /** A blocked request. The timer is null if it waits forever. */
    record Blocked(Command command, Wait awaited, @Nullable Future<?> timer) {}

    /** A client that can be served from a key. */
    record Resumption(Client client, Blocked blocked, Key key) {}

    /** The clients that wait for one key. */
    private static final class Waiters {
        /** No set is empty. */
        final Map<Wait.Condition, LinkedHashSet<Client>> byCondition =
                LinkedHashMap.newLinkedHashMap(1);

        /** The conditions that the key's last change may have met, or null for all. */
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

    private final Executor executor;
    private final Lane lane;
    private final Map<Key, Waiters> byKey = new HashMap<>();

    /** The keys with waiting clients that have changed, oldest change first. */
    private final LinkedHashSet<Key> changed = new LinkedHashSet<>();

    private final Set<Client> all = new LinkedHashSet<>();

    /** The clients whose timeout has passed. They wait until a round replies. */
    private final LinkedHashSet<Client> timedOut = new LinkedHashSet<>();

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
        client.blocked = new Blocked(command, wait, timer);
        all.add(client);
        client.beginWait(wait.request(), wait.conditions().size());
        wait.conditions()
                .forEach(
                        (key, condition) ->
                                byKey.computeIfAbsent(key, _ -> new Waiters())
                                        .add(condition, client));
    }

    /** Ends the wait that a client has just begun with the round's error, if the commit fails. */
    void failWithRound(Client client) {
        Blocked begun = Objects.requireNonNull(client.blocked);
        lane.outbox()
                .afterCommit(
                        error -> {
                            if (error != null && begun.equals(client.blocked)) {
                                interrupt(client, error);
                            }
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
        for (Map.Entry<Key, Wait.Condition> awaited : blocked.awaited().conditions().entrySet()) {
            byKey.computeIfPresent(
                    awaited.getKey(),
                    (_, waiters) -> {
                        waiters.remove(awaited.getValue(), client);
                        return waiters.byCondition.isEmpty() ? null : waiters;
                    });
        }
        return true;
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
        if (waiters.unchecked == null) {
            waiters.unchecked = new ArrayDeque<>(waiters.byCondition.keySet());
        }
        Item item = null;
        for (var unchecked = waiters.unchecked; !unchecked.isEmpty(); unchecked.remove()) {
            Wait.Condition condition = unchecked.element();
            LinkedHashSet<Client> clients = waiters.byCondition.get(condition);
            if (clients == null) {
                continue;
            }
            try {
                if (item == null) {
                    item = lane.keyspace().database(key.database()).peek(key.name());
                }
                if (item.exists() ? condition.isMetBy(item) : condition.isMetByAbsence()) {
                    return clients.getFirst();
                }
            } catch (RuntimeException _) {
                return clients.getFirst();
            }
        }
        return null;
    }

    private void expire(Client client) {
        timedOut.add(client);
        lane.scheduleRound();
    }
}
