package dev.logkv.server.routing;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.lane.Lane;
import dev.logkv.server.node.PubSub;
import dev.logkv.server.node.SentinelChannels;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.storage.Bytes;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Does for Sentinel clients what Redis Sentinel does after a failover: it announces the new
 * primary, and closes the connections that use the former one.
 */
final class Switchover {
    private final String name;
    private final Cluster cluster;
    private final Leaders leaders;
    private final Lane home;
    private final Clients clients;
    private final PubSub pubSub;

    /** The last known leader. */
    private @Nullable NodeAddress announced;

    private boolean wasLeading;

    Switchover(
            String name,
            Cluster cluster,
            Leaders leaders,
            Lane home,
            Clients clients,
            PubSub pubSub) {
        this.name = name;
        this.cluster = cluster;
        this.leaders = leaders;
        this.home = home;
        this.clients = clients;
        this.pubSub = pubSub;
    }

    void topologyChanged() {
        Topology topology = cluster.topology();
        Topology.Member leader = topology.member(topology.shards().getFirst().leader());
        if (leader != null && !leader.address().equals(announced)) {
            NodeAddress former = Objects.requireNonNullElse(announced, leader.address());
            announced = leader.address();
            String message = name + " " + words(former) + " " + words(announced);
            home.deliver(announcement(Text.bytes(message)), () -> {});
        }
        if (!wasLeading && leads(topology)) {
            // Disconnect the "*" subscribers that were classified as Sentinel clients. Some may be
            // applications that subscribed before this node knew that it leads. Each disconnect is
            // queued, so that the announcement is sent first.
            pubSub.patterns().subscribers(Text.bytes(PubSub.EVERYTHING)).stream()
                    .filter(client -> client.session().isSentinelClient())
                    .forEach(client -> client.submit(_ -> client.disconnect(null)));
        }
        boolean hasResigned = wasLeading && !leads(topology);
        wasLeading = leads(topology);
        if (hasResigned) {
            // Disconnect only after the election. Clients that reconnect during the election would
            // find no primary, and many give up.
            leaders.afterElection(0, this::disconnectClients);
        }
    }

    /**
     * Disconnects the clients that used this node as the primary. That includes the application's
     * subscribers, because this node may be cut off from the publishers.
     */
    private void disconnectClients() {
        if (leads(cluster.topology())) {
            return;
        }
        Set<Client> listeners =
                pubSub.audiences(announcement(Bytes.EMPTY)).stream()
                        .flatMap(audience -> audience.clients().stream())
                        .collect(Collectors.toSet());
        for (Client client : clients.active()) {
            boolean usesPrimary =
                    client.session().hasUsedLeader()
                            || (client.session().isSubscribed() && !listeners.contains(client));
            if (usesPrimary && !client.transport().isInProcess()) {
                client.disconnect(null);
            }
        }
    }

    private static boolean leads(Topology topology) {
        return topology.self().equals(topology.shards().getFirst().leader());
    }

    private static Cluster.Publication announcement(byte[] message) {
        return new Cluster.Publication(Text.bytes(SentinelChannels.SWITCH), message, false);
    }

    private static String words(NodeAddress address) {
        return address.host() + " " + address.port();
    }
}
