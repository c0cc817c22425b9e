package dev.logkv.server.executor;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Glob;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Cluster.Publication;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.storage.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Delivers published messages and keyspace notifications to their subscribers. */
public final class PubSub {

    /** The subscribers that get the same bytes; the pattern is null for a channel's own. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Audience(String kind, byte @Nullable [] pattern, List<Client> clients) {}

    private static final byte[] LINE_END = Text.bytes("\r\n");

    private final Executor executor;
    private final Subscriptions channels = new Subscriptions();
    private final Subscriptions patterns = new Subscriptions();
    private final Subscriptions shardChannels = new Subscriptions();
    private NotificationClasses notifications = NotificationClasses.NONE;

    /** The topology from whose settings the classes were taken. */
    private @Nullable Topology topology;

    PubSub(Executor executor) {
        this.executor = executor;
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

    /** Returns the classes of keyspace notifications, which a cluster may have in its settings. */
    @SuppressWarnings("ReferenceEquality") // equals would compare all members and shards
    public NotificationClasses notifications() {
        Cluster cluster = executor.cluster();
        if (cluster != null && cluster.topology() != topology) {
            topology = cluster.topology();
            String setting = topology.settings().get("notify-keyspace-events");
            if (setting != null) {
                notifications =
                        Objects.requireNonNullElse(
                                NotificationClasses.parse(setting), NotificationClasses.NONE);
            }
        }
        return notifications;
    }

    public void setNotifications(NotificationClasses notifications) {
        this.notifications = notifications;
    }

    public boolean isSubscribed(Client client) {
        return channels.countOf(client) + patterns.countOf(client) + shardChannels.countOf(client)
                > 0;
    }

    public void unsubscribeAll(Client client) {
        for (Subscriptions kind : List.of(channels, patterns, shardChannels)) {
            kind.namesOf(client).forEach(name -> kind.unsubscribe(client, name));
        }
    }

    /**
     * Publishes a message once the outermost command has succeeded. Returns the number of receivers
     * on this node.
     */
    public long publish(Call call, byte[] channel, byte[] payload, boolean sharded) {
        if (executor.cluster() != null
                && (long) channel.length + payload.length > Publication.BYTES_MAX) {
            throw new CommandException("ERR a message in a cluster is limited to 3 MiB");
        }
        var publication = new Publication(channel, payload, sharded);
        List<Audience> audiences = audiences(publication);
        call.keyspace().overlay().retain((long) audiences.size() * Outbox.MESSAGE_BYTES);
        call.defer(() -> publish(publication, () -> audiences));
        return audiences.stream().mapToLong(audience -> audience.clients().size()).sum();
    }

    void notify(KeyEvent.Notification event) {
        NotificationClasses classes = notifications();
        if (!classes.has(event.eventClass())
                || (executor.cluster() == null && channels.isEmpty() && patterns.isEmpty())) {
            return;
        }
        String database = "@" + event.key().database() + "__:";
        if (classes.has('K')) {
            byte[] channel = Bytes.concat(Text.bytes("__keyspace" + database), event.key().name());
            notify(new Publication(channel, Text.bytes(event.name()), false));
        }
        if (classes.has('E')) {
            byte[] channel = Text.bytes("__keyevent" + database + event.name());
            notify(new Publication(channel, event.key().name(), false));
        }
    }

    /**
     * Delivers a message from another lane or node in the home lane, in order with the
     * confirmations of subscriptions.
     *
     * @param dequeued runs when the message is no longer queued
     */
    void deliverLater(Publication publication, Runnable dequeued) {
        if (executor.lanes().isStopping()) {
            dequeued.run();
            return;
        }
        executor.lanes()
                .home()
                .submit(
                        () -> {
                            dequeued.run();
                            deliver(audiences(publication), publication);
                        });
    }

    private void notify(Publication publication) {
        publish(publication, () -> audiences(publication));
    }

    /** Sends a message of the running round to the subscribers on all nodes. */
    private void publish(Publication publication, Supplier<List<Audience>> audiences) {
        Lane lane = executor.dispatcher().lane();
        boolean isHome = lane.equals(executor.lanes().home());
        Cluster cluster = executor.cluster();
        boolean isForwarded =
                cluster != null
                        && lane.outbox()
                                .forward(
                                        publication,
                                        committed -> {
                                            cluster.publish(committed);
                                            if (!isHome) {
                                                deliverLater(committed, () -> {});
                                            }
                                        });
        // An outbox that is too full to forward a message disconnects its receivers instead.
        if (isHome || !isForwarded) {
            deliver(audiences.get(), publication);
        }
    }

    private List<Audience> audiences(Publication publication) {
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
                audiences.add(
                        new Audience(
                                "pmessage",
                                pattern.array(),
                                patterns.subscribers(pattern.array())));
            }
        }
        return audiences;
    }

    /** The channel and the payload may be large, so they are shared and not copied. */
    private void deliver(List<Audience> audiences, Publication publication) {
        byte[] channel = publication.channel();
        byte[] payload = publication.payload();
        Outbox outbox = executor.dispatcher().lane().outbox();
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
