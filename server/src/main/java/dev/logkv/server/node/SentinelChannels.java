package dev.logkv.server.node;

import dev.logkv.server.connection.Client;
import dev.logkv.server.resp.Text;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Separates Sentinel's pub/sub channels from the application's, which share one port. A pattern
 * that starts with a wildcard, such as Lettuce's {@code *}, could match both kinds. For a Sentinel
 * client, such a pattern matches only Sentinel's channels, and for any other client only the
 * application's. A Sentinel client is one that has sent {@code SENTINEL}, or has subscribed to
 * {@code *} on a follower.
 */
public final class SentinelChannels {
    /** The channel on which Sentinel clients learn of a new primary. */
    public static final String SWITCH = "+switch-master";

    /** The events of Redis Sentinel on which clients act. */
    private static final Pattern NAMES =
            Pattern.compile(
                    "[-+](switch-master|[so]down|slave|replica|sentinel|reset-master|role-change"
                            + "|elected-leader|convert-to-slave|failover-end(-for-timeout)?"
                            + "|(slave|replica)-reconf-(sent|inprog|done))");

    private SentinelChannels() {}

    static boolean contains(byte[] channel) {
        return channel.length > 0
                && (channel[0] == '+' || channel[0] == '-')
                && NAMES.matcher(Text.excerpt(channel)).matches();
    }

    /**
     * Filters a matching pattern's subscribers to those who should receive a message on the
     * channel.
     */
    static List<Client> receivers(byte[] pattern, byte[] channel, List<Client> subscribers) {
        if (pattern.length == 0 || (pattern[0] != '*' && pattern[0] != '?')) {
            return subscribers;
        }
        boolean isOfSentinel = contains(channel);
        return subscribers.stream()
                .filter(client -> client.session().isSentinelClient() == isOfSentinel)
                .toList();
    }
}
