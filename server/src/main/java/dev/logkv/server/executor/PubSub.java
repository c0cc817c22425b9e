package dev.logkv.server.executor;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.resp.Glob;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Delivers published messages and keyspace notifications to their subscribers. */
public final class PubSub {

    /** The subscribers that get the same bytes; the pattern is null for a channel's own. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Audience(String kind, byte @Nullable [] pattern, List<Client> clients) {}

    private static final byte[] LINE_END = Text.bytes("\r\n");

    private final Outbox outbox;
    private final Subscriptions channels = new Subscriptions();
    private final Subscriptions patterns = new Subscriptions();
    private final Subscriptions shardChannels = new Subscriptions();
    private NotificationClasses notifications = NotificationClasses.NONE;

    PubSub(Outbox outbox) {
        this.outbox = outbox;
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

    public NotificationClasses notifications() {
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

    /** Publishes a message once the outermost command has succeeded. Returns the receiver count. */
    public long publish(Call call, byte[] channel, byte[] payload, boolean sharded) {
        List<Audience> audiences =
                sharded
                        ? List.of(
                                new Audience("smessage", null, shardChannels.subscribers(channel)))
                        : audiences(channel);
        call.keyspace().overlay().retain((long) audiences.size() * Outbox.MESSAGE_BYTES);
        call.defer(() -> deliver(audiences, channel, payload));
        return audiences.stream().mapToLong(audience -> audience.clients().size()).sum();
    }

    void notify(KeyEvent.Notification event) {
        if (!notifications.has(event.eventClass()) || (channels.isEmpty() && patterns.isEmpty())) {
            return;
        }
        String database = "@" + event.key().database() + "__:";
        if (notifications.has('K')) {
            byte[] channel = Bytes.concat(Text.bytes("__keyspace" + database), event.key().name());
            deliver(audiences(channel), channel, Text.bytes(event.name()));
        }
        if (notifications.has('E')) {
            byte[] channel = Text.bytes("__keyevent" + database + event.name());
            deliver(audiences(channel), channel, event.key().name());
        }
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
    private void deliver(List<Audience> audiences, byte[] channel, byte[] payload) {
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
