package dev.logkv.server.node;

import dev.logkv.server.connection.Client;
import dev.logkv.server.resp.Text;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Keeps Sentinel's channels apart from the application's, although both share a port. The names of
 * channels tell them apart, but not a pattern that starts with a wildcard, as Lettuce's {@code *}
 * does. Such a pattern matches only Sentinel's channels for a client that has sent {@code SENTINEL}
 * or has subscribed on a follower, and only the application's for any other.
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

    /** Returns those subscribers of a pattern who get a message on a channel that it matches. */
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
