package dev.logkv.server.node;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Glob;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Cluster.Publication;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.storage.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The subscribers of a node, and the encoding of their messages. */
public final class PubSub {

    /**
     * A group of subscribers that receive the same encoded message.
     *
     * @param pattern the pattern that they subscribed to, or null if they subscribed to the channel
     *     by name
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Audience(String kind, byte @Nullable [] pattern, List<Client> clients) {}

    /**
     * The pattern that matches all channels. Some Sentinel clients subscribe to it for failover
     * events.
     */
    public static final String EVERYTHING = "*";

    private static final byte[] LINE_END = Text.bytes("\r\n");

    private final @Nullable Cluster cluster;
    private final boolean isSentinel;
    private volatile boolean hasLocalEvents;
    private final Subscriptions channels = new Subscriptions(true);
    private final Subscriptions patterns = new Subscriptions(true);
    private final Subscriptions shardChannels = new Subscriptions(true);
    private volatile NotificationClasses notifications = NotificationClasses.NONE;

    /** The cluster topology from which {@link #notifications} was last read. */
    private volatile @Nullable Topology topology;

    PubSub(@Nullable Cluster cluster, boolean isSentinel) {
        this.cluster = cluster;
        this.isSentinel = isSentinel;
    }

    /**
     * Throws if a channel is reserved for Sentinel events. A forged event could make other clients
     * connect, and send their passwords, to another server.
     */
    public void checkChannel(byte[] channel) {
        if (isOfSentinel(channel)) {
            throw new CommandException("ERR only the server may publish to " + Text.of(channel));
        }
    }

    public boolean isOfSentinel(byte[] channel) {
        return isSentinel && SentinelChannels.contains(channel);
    }

    /**
     * Marks a client as a Sentinel client if it subscribes to {@code *} on a follower; see {@link
     * SentinelChannels}.
     */
    public void beforePattern(Client client, byte[] pattern) {
        if (isSentinel && cluster != null && Arrays.equals(pattern, Text.bytes(EVERYTHING))) {
            Topology current = cluster.topology();
            String leader = current.shards().getFirst().leader();
            if (leader != null && !leader.equals(current.self())) {
                client.session().setSentinelClient(true);
            }
        }
    }

    /** Returns whether keyspace events reach only the subscribers of the node that causes them. */
    public boolean hasLocalEvents() {
        return hasLocalEvents;
    }

    public void setLocalEvents(boolean local) {
        hasLocalEvents = local;
    }

    public Subscriptions channels() {
        return channels;
    }

    public Subscriptions patterns() {
        return patterns;
    }

    public Subscriptions shardChannels() {
        return shardChannels;
    }

    /**
     * Returns the enabled classes of keyspace notifications. In a cluster, they follow the
     * cluster-wide setting if there is one. Any thread may call this.
     */
    @SuppressWarnings("ReferenceEquality") // equals would compare all members and shards
    public NotificationClasses notifications() {
        if (cluster != null && cluster.topology() != topology) {
            applySetting(cluster);
        }
        return notifications;
    }

    private synchronized void applySetting(Cluster source) {
        Topology latest = source.topology();
        String setting = latest.settings().get("notify-keyspace-events");
        if (setting != null) {
            notifications =
                    Objects.requireNonNullElse(
                            NotificationClasses.parse(setting), NotificationClasses.NONE);
        }
        topology = latest;
    }

    public void setNotifications(NotificationClasses notifications) {
        this.notifications = notifications;
    }

    void unsubscribeAll(Client client) {
        for (Subscriptions kind : List.of(channels, patterns, shardChannels)) {
            kind.namesOf(client).forEach(name -> kind.unsubscribe(client, name));
        }
    }

    /** Returns the messages that announce an event. There are none if no client can want them. */
    public List<Publication> publicationsOf(KeyEvent.Notification event) {
        NotificationClasses classes = notifications();
        if (!classes.has(event.eventClass())
                || (cluster == null && channels.isEmpty() && patterns.isEmpty())) {
            return List.of();
        }
        var publications = new ArrayList<Publication>(2);
        String database = "@" + event.key().database() + "__:";
        if (classes.has('K')) {
            byte[] channel = Bytes.concat(Text.bytes("__keyspace" + database), event.key().name());
            publications.add(new Publication(channel, Text.bytes(event.name()), false));
        }
        if (classes.has('E')) {
            byte[] channel = Text.bytes("__keyevent" + database + event.name());
            publications.add(new Publication(channel, event.key().name(), false));
        }
        return publications;
    }

    /** Returns the current subscribers of a message. */
    public List<Audience> audiences(Publication publication) {
        byte[] channel = publication.channel();
        return publication.isSharded()
                ? List.of(new Audience("smessage", null, shardChannels.subscribers(channel)))
                : audiences(channel);
    }

    private List<Audience> audiences(byte[] channel) {
        var audiences = new ArrayList<Audience>();
        audiences.add(new Audience("message", null, channels.subscribers(channel)));
        for (Bytes pattern : patterns.names()) {
            if (Glob.matches(pattern.array(), channel)) {
                List<Client> subscribers = patterns.subscribers(pattern.array());
                audiences.add(
                        new Audience(
                                "pmessage",
                                pattern.array(),
                                isSentinel
                                        ? SentinelChannels.receivers(
                                                pattern.array(), channel, subscribers)
                                        : subscribers));
            }
        }
        return audiences;
    }

    /** Queues a message. Its channel and payload may be large, so they are shared, not copied. */
    public static void deliver(List<Audience> audiences, Publication publication, Outbox outbox) {
        byte[] channel = publication.channel();
        byte[] payload = publication.payload();
        for (Audience audience : audiences) {
            if (audience.clients().isEmpty()) {
                continue;
            }
            byte[] pattern = audience.pattern();
            String kind = "\r\n$" + audience.kind().length() + "\r\n" + audience.kind();
            if (pattern == null) {
                outbox.message(
                        audience.clients(),
                        header("3" + kind, channel),
                        channel,
                        header("", payload),
                        payload,
                        LINE_END);
            } else {
                outbox.message(
                        audience.clients(),
                        header("4" + kind, pattern),
                        pattern,
                        header("", channel),
                        channel,
                        header("", payload),
                        payload,
                        LINE_END);
            }
        }
    }

    /** Ends the preceding element and starts a bulk string. */
    private static byte[] header(String preceding, byte[] bulk) {
        return Text.bytes(preceding + "\r\n$" + bulk.length + "\r\n");
    }
}
