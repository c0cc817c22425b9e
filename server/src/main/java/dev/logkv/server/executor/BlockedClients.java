package dev.logkv.server.executor;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The clients of a lane that wait for keys, in the order in which they started to wait. */
final class BlockedClients {

    /** A blocked request. The timer is null if it waits forever. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Blocked(
            Command command, byte[][] request, Call.Wait condition, @Nullable Future<?> timer) {}

    /** A client that can be served from a key. */
    record Resumption(Client client, Blocked blocked, Key key) {}

    private final Executor executor;
    private final Lane lane;
    private final Map<Key, LinkedHashSet<Client>> byKey = new HashMap<>();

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

    void block(Client client, Call call, Call.Wait condition) {
        byte[][] request = call.request();
        Future<?> timer =
                condition.timeoutMillis() == 0
                        ? null
                        : executor.schedule(() -> expire(client), condition.timeoutMillis());
        client.blocked = new Blocked(call.command(), request, condition, timer);
        all.add(client);
        client.beginWait(request, condition.keys().size());
        for (Key key : condition.keys()) {
            byKey.computeIfAbsent(key, _ -> new LinkedHashSet<>(2)).add(client);
        }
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
        for (Key key : blocked.condition().keys()) {
            byKey.computeIfPresent(
                    key,
                    (_, clients) -> clients.remove(client) && clients.isEmpty() ? null : clients);
        }
        return true;
    }

    void modified(Key key) {
        if (!byKey.isEmpty() && byKey.containsKey(key)) {
            changed.add(key);
        }
    }

    void replaced(int database) {
        byKey.keySet().stream().filter(key -> key.database() == database).forEach(changed::add);
    }

    void recheckAll() {
        changed.addAll(byKey.keySet());
    }

    /** Ends all waits, and has their requests routed again. */
    void rerouteAll() {
        for (Client client : List.copyOf(all)) {
            client.heldRequest = Objects.requireNonNull(client.blocked).request();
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
    @Nullable Resumption next(Function<Key, Type> typeOf) {
        while (!changed.isEmpty()) {
            Key key = changed.getFirst();
            Set<Client> waiting = byKey.get(key);
            Type type = waiting == null ? Type.NONE : typeOf.apply(key);
            if (waiting != null && type != Type.NONE) {
                for (Client client : waiting) {
                    Blocked blocked = Objects.requireNonNull(client.blocked);
                    if (blocked.condition().type() == type) {
                        remove(client);
                        return new Resumption(client, blocked, key);
                    }
                }
            }
            changed.remove(key);
        }
        return null;
    }

    private void expire(Client client) {
        timedOut.add(client);
        lane.scheduleRound();
    }
}
