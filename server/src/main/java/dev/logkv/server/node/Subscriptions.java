package dev.logkv.server.node;

import dev.logkv.server.connection.Client;
import dev.logkv.server.storage.Bytes;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one kind: to channels, patterns, shard channels or key prefixes. */
public final class Subscriptions {

    private static final class Subscribers {
        final Set<Client> clients = new LinkedHashSet<>(2);

        /** An immutable copy, which all messages share until the subscribers change. */
        @Nullable List<Client> snapshot;
    }

    private final Map<Bytes, Subscribers> byName = new LinkedHashMap<>();
    private final Map<Client, Set<Bytes>> byClient = new HashMap<>();

    private final boolean areChannels;

    /**
     * Creates an empty registry.
     *
     * @param areChannels true for channels and patterns, which put a client into subscribed mode;
     *     false for key prefixes
     */
    Subscriptions(boolean areChannels) {
        this.areChannels = areChannels;
    }

    /** Subscribes a client, and returns whether the subscription is new. */
    public boolean subscribe(Client client, byte[] name) {
        var key = new Bytes(name);
        if (!byClient.computeIfAbsent(client, _ -> new LinkedHashSet<>(2)).add(key)) {
            return false;
        }
        Subscribers subscribers = byName.computeIfAbsent(key, _ -> new Subscribers());
        subscribers.clients.add(client);
        subscribers.snapshot = null;
        client.session().register(name, areChannels, 1);
        return true;
    }

    /** Unsubscribes a client, and returns whether it was subscribed. */
    public boolean unsubscribe(Client client, byte[] name) {
        var key = new Bytes(name);
        Set<Bytes> own = byClient.get(client);
        if (own == null || !own.remove(key)) {
            return false;
        }
        if (own.isEmpty()) {
            byClient.remove(client);
        }
        Subscribers subscribers = Objects.requireNonNull(byName.get(key));
        subscribers.clients.remove(client);
        subscribers.snapshot = null;
        if (subscribers.clients.isEmpty()) {
            byName.remove(key);
        }
        client.session().register(name, areChannels, -1);
        return true;
    }

    /** Returns the names to which a client has subscribed, oldest first. */
    public List<byte[]> namesOf(Client client) {
        return byClient.getOrDefault(client, Set.of()).stream().map(Bytes::array).toList();
    }

    public int countOf(Client client) {
        return byClient.isEmpty() ? 0 : byClient.getOrDefault(client, Set.of()).size();
    }

    /** Returns the names that have subscribers. */
    public Collection<Bytes> names() {
        return Collections.unmodifiableSet(byName.keySet());
    }

    /** Returns the subscribers of a name, as an immutable list. */
    public List<Client> subscribers(byte[] name) {
        Subscribers subscribers = byName.get(new Bytes(name));
        if (subscribers == null) {
            return List.of();
        }
        if (subscribers.snapshot == null) {
            subscribers.snapshot = List.copyOf(subscribers.clients);
        }
        return subscribers.snapshot;
    }

    boolean isEmpty() {
        return byName.isEmpty();
    }
}
