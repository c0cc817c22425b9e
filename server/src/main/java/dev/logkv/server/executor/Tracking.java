package dev.logkv.server.executor;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Flag;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Client-side caching: tells clients when keys that they may have cached change. A message follows
 * the reply to the command that caused it, and is sent even if the commit fails, because a needless
 * invalidation is harmless and a missing one is not.
 */
public final class Tracking {

    /** A key that the current command has changed, and the client that did, if any. */
    private record Change(Bytes name, @Nullable Client origin) {}

    // The starts of the messages, without their first byte.
    private static final byte[] PUSH = Text.bytes("2\r\n$10\r\ninvalidate\r\n");
    private static final byte[] MESSAGE =
            Text.bytes("3\r\n$7\r\nmessage\r\n$20\r\n__redis__:invalidate\r\n");
    private static final String BROKEN = "2\r\n$21\r\ntracking-redir-broken\r\n:";

    private final Clients clients;
    private final PubSub pubSub;
    private final Executor executor;
    private final TrackingTable table;
    private final Set<Client> tracked = new LinkedHashSet<>();
    private final Subscriptions prefixes = new Subscriptions();

    /** The changes to broadcast at the end of the current command, by prefix. */
    private final Map<Bytes, List<Change>> broadcasts = new TreeMap<>();

    private boolean databaseReplaced;

    Tracking(Executor executor, long tableBytesMax) {
        this.executor = executor;
        this.clients = executor.clients();
        this.pubSub = executor.pubSub();
        this.table = new TrackingTable(tableBytesMax);
    }

    /** Turns tracking on for a client, changes its options, or with null turns it off. */
    public void set(Client client, @Nullable Tracker tracker) {
        prefixes.namesOf(client).forEach(prefix -> prefixes.unsubscribe(client, prefix));
        client.tracker = tracker;
        if (tracker == null) {
            tracked.remove(client);
        } else {
            tracked.add(client);
            tracker.prefixes().forEach(prefix -> prefixes.subscribe(client, Text.bytes(prefix)));
        }
    }

    public TrackingTable table() {
        return table;
    }

    public int clientCount() {
        return tracked.size();
    }

    public int prefixCount() {
        return prefixes.names().size();
    }

    /** Tracks the keys of a read-only command, in order with the changes around it. */
    void afterCommand(Call call) {
        Client client = Client.of(call);
        Tracker tracker = client.tracker;
        if (tracker == null || !call.command().has(Flag.READONLY)) {
            return;
        }
        boolean isStale = executor.dispatcher().lane().isFollower();
        if (!tracker.tracksCurrentReads() && !(isStale && tracker.mode() == Tracker.Mode.BCAST)) {
            return;
        }
        // The host program may change an ordinary bucket without the server's knowledge.
        if (call.command().usesBuckets() && tracker.isOverridden()) {
            throw new CommandException(
                    "ERR the replies of KV.* commands are not tracked, and must not be cached");
        }
        List<byte[]> names = call.command().redisKeys().keysOf(call.request());
        call.keyspace().overlay().retain((long) names.size() * Client.REGISTRATION_BYTES);
        if (!isStale) {
            call.defer(() -> names.forEach(name -> table.add(name, client.id())));
        } else if (!names.isEmpty()) {
            // A follower does not see keys change, so what it has read is invalid at once.
            call.defer(
                    () -> {
                        if (client.tracker != null) {
                            send(client, encode(names), false);
                        }
                    });
        }
    }

    /**
     * Handles the change of a key.
     *
     * @param origin the client whose command changed it, or null if it has expired
     */
    void modified(Key key, @Nullable Client origin) {
        if (tracked.isEmpty()) {
            return;
        }
        byte[] name = key.name();
        invalidate(name, origin, false);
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

    /** Handles a flush or a swap, which invalidates everything. */
    void replaced() {
        databaseReplaced = !tracked.isEmpty();
    }

    /** Invalidates everything now. */
    void invalidateAll() {
        replaced();
        afterEvents();
    }

    /** Sends what has been collected for an outermost command, and enforces the table's limits. */
    void afterEvents() {
        if (tracked.isEmpty()) {
            if (table.keys() > 0) {
                table.clear();
            }
            return;
        }
        broadcasts.forEach(this::broadcast);
        broadcasts.clear();
        if (databaseReplaced) {
            databaseReplaced = false;
            table.clear();
            tracked.forEach(client -> send(client, null, true));
        }
        while (table.exceedsLimit()) {
            invalidate(table.oldest(), null, true);
        }
    }

    private void invalidate(byte[] name, @Nullable Client origin, boolean isForAnyLane) {
        byte[] encoded = null;
        for (long id : table.remove(name)) {
            Client client = clients.find(id);
            if (client != null
                    && client.tracker != null
                    && client.tracker.mode() != Tracker.Mode.BCAST
                    && !ignores(client, origin)) {
                encoded = encoded == null ? encode(List.of(name)) : encoded;
                send(client, encoded, isForAnyLane);
            }
        }
    }

    private void broadcast(Bytes prefix, List<Change> changes) {
        byte[] all = encode(namesOf(changes));
        for (Client client : prefixes.subscribers(prefix.array())) {
            List<Change> wanted = changes.stream().filter(change -> wants(client, change)).toList();
            if (!wanted.isEmpty()) {
                send(
                        client,
                        wanted.size() == changes.size() ? all : encode(namesOf(wanted)),
                        false);
            }
        }
    }

    /** A prefix may cover keys whose names the client's user must not learn. */
    private static boolean wants(Client client, Change change) {
        User user = client.user();
        return !ignores(client, change.origin())
                && user != null
                && user.maySeeKey(change.name().array());
    }

    private static boolean ignores(Client client, @Nullable Client origin) {
        return client.equals(origin) && Objects.requireNonNull(client.tracker).isNoLoop();
    }

    /**
     * Sends an invalidation to a client or to the target of its redirection. RESP2 can carry it
     * only on a connection that has subscriptions.
     *
     * @param names an encoded array, or null for all keys
     * @param isForAnyLane whether the keys may be another lane's. The message must then follow the
     *     replies that the client has there
     */
    private void send(Client client, byte @Nullable [] names, boolean isForAnyLane) {
        Outbox own = client.lane.outbox();
        Outbox outbox =
                isForAnyLane && own.holds(client) ? own : executor.dispatcher().lane().outbox();
        Tracker tracker = Objects.requireNonNull(client.tracker);
        Client receiver =
                tracker.redirect() == Tracker.NO_REDIRECT
                        ? client
                        : clients.find(tracker.redirect());
        if (receiver == null) {
            tracker.breakRedirect();
            if (client.isResp3()) {
                outbox.notice(client, Text.bytes(BROKEN + tracker.redirect() + "\r\n"));
            }
        } else if (receiver.isResp3()) {
            outbox.notice(receiver, PUSH, names == null ? Text.bytes("_\r\n") : names);
        } else if (tracker.redirect() != Tracker.NO_REDIRECT && pubSub.isSubscribed(receiver)) {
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
