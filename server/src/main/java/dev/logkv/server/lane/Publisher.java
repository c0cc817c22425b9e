package dev.logkv.server.lane;

import dev.logkv.server.command.Call;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.node.PubSub;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Cluster.Publication;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends one {@link Lane}'s pub/sub messages to the subscribers on all nodes. Local delivery goes
 * through the server's first (home) lane. That lane also confirms subscriptions, so no message
 * overtakes its subscription's confirmation.
 */
final class Publisher {
    private final PubSub pubSub;
    private final @Nullable Cluster cluster;
    private final Outbox outbox;
    private final @Nullable Lane home;

    /**
     * Creates a lane's publisher.
     *
     * @param home the home lane, or null if this publisher belongs to the home lane
     */
    Publisher(PubSub pubSub, @Nullable Cluster cluster, Outbox outbox, @Nullable Lane home) {
        this.pubSub = pubSub;
        this.cluster = cluster;
        this.outbox = outbox;
        this.home = home;
    }

    /** Implements {@link Execution#publish}. */
    long publish(Call call, Publication publication) {
        pubSub.checkChannel(publication.channel());
        if (cluster != null
                && (long) publication.channel().length + publication.payload().length
                        > Publication.BYTES_MAX) {
            throw new CommandException("ERR a message in a cluster is limited to 3 MiB");
        }
        List<PubSub.Audience> audiences = pubSub.audiences(publication);
        call.keyspace().overlay().budget().retain((long) audiences.size() * Outbox.MESSAGE_BYTES);
        call.defer(() -> {
            if (forward(publication, cluster)) {
                PubSub.deliver(audiences, publication, outbox);
            }
        });
        return audiences.stream().mapToLong(audience -> audience.clients().size()).sum();
    }

    /** Returns whether a class of events is published. Any thread may call this. */
    boolean announces(char eventClass) {
        return pubSub.notifications().has(eventClass);
    }

    void notify(KeyEvent.Notification event) {
        for (Publication publication : pubSub.publicationsOf(event)) {
            if (forward(publication, pubSub.hasLocalEvents() ? null : cluster)) {
                deliver(publication);
            }
        }
    }

    /** Queues a message for its subscribers on this node. */
    void deliver(Publication publication) {
        PubSub.deliver(pubSub.audiences(publication), publication, outbox);
    }

    /**
     * Passes a message to the other nodes and the home lane after the commit. Returns whether this
     * lane must deliver the message itself: if it is the home lane, or if its outbox is too full to
     * forward. In the second case, the delivery disconnects the receivers.
     */
    private boolean forward(Publication publication, @Nullable Cluster others) {
        boolean isForwarded =
                cluster != null
                        && outbox.forward(
                                publication,
                                committed -> {
                                    if (others != null) {
                                        others.publish(committed);
                                    }
                                    if (home != null) {
                                        home.deliver(committed, () -> {});
                                    }
                                });
        return home == null || !isForwarded;
    }
}
