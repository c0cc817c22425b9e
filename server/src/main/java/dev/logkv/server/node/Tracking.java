package dev.logkv.server.node;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.Tracker;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Client-side caching: tells clients when keys that they may have cached change. A message follows
 * the reply to the command that caused it, and is sent even if the commit fails, because a needless
 * invalidation is harmless and a missing one is not.
 */
public final class Tracking {

    /**
     * A key that the current command has changed, and the client that changed it (null for an
     * expiry).
     */
    private record Change(Bytes name, @Nullable Client origin) {}

    // The starts of the messages, without their first byte.
    private static final byte[] PUSH = Text.bytes("2\r\n$10\r\ninvalidate\r\n");
    private static final byte[] MESSAGE =
            Text.bytes("3\r\n$7\r\nmessage\r\n$20\r\n__redis__:invalidate\r\n");
    private static final String BROKEN = "2\r\n$21\r\ntracking-redir-broken\r\n:";

    private final Clients clients;
    private final TrackingTable table;
    private final Set<Client> tracked = new LinkedHashSet<>();
    private final Subscriptions prefixes = new Subscriptions(false);

    /** The changes to broadcast at the end of the current command, by prefix. */
    private final Map<Bytes, List<Change>> broadcasts = new TreeMap<>();

    private boolean databaseReplaced;
    private volatile boolean isActive;

    Tracking(Clients clients, long tableBytesMax) {
        this.clients = clients;
        this.table = new TrackingTable(tableBytesMax);
    }

    /** Turns tracking on for a client, changes its options, or with null turns it off. */
    @SuppressWarnings("ReferenceEquality") // equals would visit every prefix
    public void set(Client client, @Nullable Tracker tracker) {
        Tracker previous = client.session().tracker();
        client.session().setTracker(tracker);
        if (previous != null && tracker != null && previous.prefixes() == tracker.prefixes()) {
            return;
        }
        prefixes.namesOf(client).forEach(prefix -> prefixes.unsubscribe(client, prefix));
        if (tracker == null) {
            tracked.remove(client);
        } else {
            tracked.add(client);
            tracker.prefixes().forEach(prefix -> prefixes.subscribe(client, Text.bytes(prefix)));
        }
        isActive = !tracked.isEmpty();
    }

    /** Adds new prefixes to a client's tracker, and returns the action that removes them. */
    public Runnable addPrefixes(Client client, Collection<String> added) {
        Set<String> own = Objects.requireNonNull(client.session().tracker()).prefixes();
        own.addAll(added);
        added.forEach(prefix -> prefixes.subscribe(client, Text.bytes(prefix)));
        return () -> {
            for (String prefix : added) {
                own.remove(prefix);
                prefixes.unsubscribe(client, Text.bytes(prefix));
            }
        };
    }

    public TrackingTable table() {
        return table;
    }

    /** Returns whether any client has tracking on. Any thread may call this. */
    public boolean isActive() {
        return isActive;
    }

    public int clientCount() {
        return tracked.size();
    }

    public int prefixCount() {
        return prefixes.names().size();
    }

    /**
     * Records that a client may cache the keys of a read-only command. The keys are registered in
     * execution order with the writes of other commands.
     *
     * @param isStale whether the command ran on a follower
     */
    public void afterCommand(Client client, Call call, boolean isStale, Outbox outbox) {
        Tracker tracker = client.session().tracker();
        if (tracker == null || !call.command().has(Flag.READONLY)) {
            return;
        }
        if (!tracker.tracksCurrentReads() && !(isStale && tracker.mode() == Tracker.Mode.BCAST)) {
            return;
        }
        // Refuse to track buckets. The host program may change an ordinary bucket without the
        // server's knowledge.
        if (call.command().usesBuckets() && tracker.isOverridden()) {
            throw new CommandException(
                    "ERR the replies of KV.* commands are not tracked, and must not be cached");
        }
        List<byte[]> names = call.command().redisKeys().keysOf(call.request());
        call.keyspace().overlay().budget().retain((long) names.size() * Caller.REGISTRATION_BYTES);
        if (!isStale) {
            call.defer(() -> names.forEach(name -> table.add(name, client.id())));
        } else if (!names.isEmpty()) {
            // Invalidate the keys at once, because a follower gets no event when they change later.
            call.defer(() -> {
                if (client.session().tracker() != null) {
                    send(client, encode(names), outbox);
                }
            });
        }
    }

    /**
     * Handles the change of a key.
     *
     * @param origin the client whose command changed it, or null if it has expired
     */
    public void modified(Key key, @Nullable Client origin, Outbox outbox) {
        if (tracked.isEmpty()) {
            return;
        }
        byte[] name = key.name();
        invalidate(name, origin, _ -> outbox);
        for (Bytes prefix : prefixes.names()) {
            int length = prefix.array().length;
            if (length <= name.length
                    && Arrays.equals(name, 0, length, prefix.array(), 0, length)) {
                broadcasts
                        .computeIfAbsent(prefix, _ -> new ArrayList<>())
                        .add(new Change(new Bytes(name), origin));
            }
        }
    }

    /**
     * Notes that a database was flushed or swapped, so that {@link #afterEvents} invalidates all
     * keys.
     */
    public void replaced() {
        databaseReplaced = !tracked.isEmpty();
    }

    /** Invalidates everything now. */
    public void invalidateAll(Outbox outbox) {
        replaced();
        afterEvents(outbox);
    }

    /**
     * Sends the invalidations collected during a top-level command, and enforces the table's
     * limits.
     */
    public void afterEvents(Outbox outbox) {
        if (tracked.isEmpty()) {
            if (table.keys() > 0) {
                table.clear();
            }
            return;
        }
        broadcasts.forEach((prefix, changes) -> broadcast(prefix, changes, outbox));
        broadcasts.clear();
        if (databaseReplaced) {
            databaseReplaced = false;
            table.clear();
            tracked.forEach(client -> send(client, null, afterReplies(client, outbox)));
        }
        while (table.exceedsLimit()) {
            invalidate(table.oldest(), null, client -> afterReplies(client, outbox));
        }
    }

    /**
     * Returns the outbox that holds the client's unsent replies, or {@code current} if there is
     * none. The replies may belong to another shard, and an invalidation must not overtake them.
     */
    private static Outbox afterReplies(Client client, Outbox current) {
        return Objects.requireNonNullElse(client.output().outbox(), current);
    }

    private void invalidate(
            byte[] name, @Nullable Client origin, Function<Client, Outbox> outboxOf) {
        byte[] encoded = null;
        for (long id : table.remove(name)) {
            Client client = clients.find(id);
            Tracker tracker = client == null ? null : client.session().tracker();
            if (client != null
                    && tracker != null
                    && tracker.mode() != Tracker.Mode.BCAST
                    && !ignores(client, origin)) {
                encoded = encoded == null ? encode(List.of(name)) : encoded;
                send(client, encoded, outboxOf.apply(client));
            }
        }
    }

    private void broadcast(Bytes prefix, List<Change> changes, Outbox outbox) {
        byte[] all = encode(namesOf(changes));
        for (Client client : prefixes.subscribers(prefix.array())) {
            List<Change> wanted = changes.stream().filter(change -> wants(client, change)).toList();
            if (!wanted.isEmpty()) {
                send(
                        client,
                        wanted.size() == changes.size() ? all : encode(namesOf(wanted)),
                        outbox);
            }
        }
    }

    /**
     * Returns whether to tell a client of a change. Excludes its own changes under {@code NOLOOP},
     * and keys that its user may not see.
     */
    private static boolean wants(Client client, Change change) {
        User user = client.session().user();
        return !ignores(client, change.origin())
                && user != null
                && user.maySeeKey(change.name().array());
    }

    private static boolean ignores(Client client, @Nullable Client origin) {
        return client.equals(origin)
                && Objects.requireNonNull(client.session().tracker()).isNoLoop();
    }

    /**
     * Sends an invalidation to a client or to the target of its redirection. RESP2 can carry it
     * only on a connection that has subscriptions.
     *
     * @param names an encoded array, or null for all keys
     */
    private void send(Client client, byte @Nullable [] names, Outbox outbox) {
        Tracker tracker = Objects.requireNonNull(client.session().tracker());
        Client receiver =
                tracker.redirect() == Tracker.NO_REDIRECT
                        ? client
                        : clients.find(tracker.redirect());
        if (receiver == null) {
            tracker.breakRedirect();
            if (client.session().isResp3()) {
                outbox.notice(client, Text.bytes(BROKEN + tracker.redirect() + "\r\n"));
            }
        } else if (receiver.session().isResp3()) {
            outbox.notice(receiver, PUSH, names == null ? Text.bytes("_\r\n") : names);
        } else if (tracker.redirect() != Tracker.NO_REDIRECT && receiver.session().isSubscribed()) {
            outbox.notice(receiver, MESSAGE, names == null ? Text.bytes("$-1\r\n") : names);
        }
    }

    private static List<byte[]> namesOf(List<Change> changes) {
        return changes.stream().map(Change::name).distinct().map(Bytes::array).toList();
    }

    private static byte[] encode(List<byte[]> names) {
        var buffer = new ReplyBuffer(Integer.MAX_VALUE);
        buffer.bulks(names);
        return buffer.toByteArray();
    }
}
