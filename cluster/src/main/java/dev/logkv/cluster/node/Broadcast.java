package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.server.spi.Cluster;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Sends published messages to the other members. They arrive in order because one batch per member
 * is in flight, and at most once because a failed batch is not repeated. Thread-safe.
 */
final class Broadcast {
    /** No more messages are added to a batch once it has reached this size. */
    private static final long BATCH_BYTES = 1 << 20;

    /**
     * The size limit of one member's queue, beyond which messages to that member are dropped. All
     * queues refer to the same message objects.
     */
    private static final long QUEUE_BYTES_MAX = 16 << 20;

    private static final int MESSAGE_OVERHEAD_BYTES = 96;

    private final ClusterView view;
    private final Peers peers;
    private final Map<Placement.Member, Link> links = new ConcurrentHashMap<>();
    private final Problems problems;

    Broadcast(ClusterView view, Peers peers, NodeClock clock) {
        this.view = view;
        this.peers = peers;
        problems = new Problems(clock);
    }

    /** Passes the messages of other nodes to a receiver, on the network's threads. */
    void start(Consumer<Cluster.Publication> receiver) {
        peers.serve(
                PeerNetwork.Method.PUBLISH,
                (request, _) ->
                        request.getAll(() ->
                                        new Cluster.Publication(
                                                request.getArray(),
                                                request.getArray(),
                                                request.getBoolean()))
                                .forEach(receiver));
    }

    void publish(Cluster.Publication publication) {
        List<Placement.Member> members = view.placement().members();
        if (links.size() >= members.size()) {
            links.keySet().retainAll(members);
        }
        for (Placement.Member member : members) {
            // Skip a leaving member that is unreachable. A new node may have taken over its
            // address, and would get each message twice.
            if (!member.id().equals(view.id())
                    && (!member.isLeaving() || view.reports().isReachable(member.id()))) {
                links.computeIfAbsent(member, Link::new).add(publication);
            }
        }
    }

    private static long bytes(Cluster.Publication publication) {
        return (long) MESSAGE_OVERHEAD_BYTES
                + publication.channel().length
                + publication.payload().length;
    }

    /** The messages for one member. One batch is in flight at a time. */
    private final class Link {
        private final Placement.Member member;
        private final ArrayDeque<Cluster.Publication> queue = new ArrayDeque<>();
        private long queuedBytes;
        private boolean isSending;

        Link(Placement.Member member) {
            this.member = member;
        }

        synchronized void add(Cluster.Publication publication) {
            if (queuedBytes + bytes(publication) > QUEUE_BYTES_MAX) {
                problems.warn(
                        "the subscribers on "
                                + member
                                + " miss messages, because that node does not keep up");
                return;
            }
            queue.add(publication);
            queuedBytes += bytes(publication);
            if (!isSending) {
                sendNext();
            }
        }

        private synchronized void sendNext() {
            var batch = new ArrayList<Cluster.Publication>();
            for (long end = queuedBytes - BATCH_BYTES; !queue.isEmpty() && queuedBytes > end; ) {
                batch.add(queue.remove());
                queuedBytes -= bytes(batch.getLast());
            }
            isSending = !batch.isEmpty();
            if (isSending) {
                Encoder request = peers.request();
                request.putAll(
                        batch,
                        each ->
                                request.putArray(each.channel())
                                        .putArray(each.payload())
                                        .putBoolean(each.isSharded()));
                var _ =
                        peers.network()
                                .send(
                                        member.address().forNodes(),
                                        PeerNetwork.Method.PUBLISH,
                                        request)
                                .whenComplete((_, _) -> sendNext());
            }
        }
    }
}
