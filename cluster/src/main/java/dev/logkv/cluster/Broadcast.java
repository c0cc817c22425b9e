package dev.logkv.cluster;

import dev.logkv.server.spi.Cluster;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Sends published messages to the other members, in order and at most once. Thread-safe. */
final class Broadcast {
    /** A batch ends with the message that reaches this size. */
    private static final long BATCH_BYTES = 1 << 20;

    /** A node that is this far behind misses messages. The queues share their messages. */
    private static final long QUEUE_BYTES_MAX = 16 << 20;

    private static final int MESSAGE_OVERHEAD_BYTES = 96;

    private final NodeContext node;
    private final Map<Placement.Member, Link> links = new ConcurrentHashMap<>();
    private final Problems problems = new Problems();

    Broadcast(NodeContext node) {
        this.node = node;
    }

    void start() {
        node.serve(
                PeerNetwork.Method.PUBLISH,
                (request, _) ->
                        request.getAll(
                                        () ->
                                                new Cluster.Publication(
                                                        request.getArray(),
                                                        request.getArray(),
                                                        request.getBoolean()))
                                .forEach(node.observer()::received));
    }

    void publish(Cluster.Publication publication) {
        List<Placement.Member> members = node.placement().members();
        if (links.size() >= members.size()) {
            links.keySet().retainAll(members);
        }
        for (Placement.Member member : members) {
            if (!member.id().equals(node.id())) {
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
                Encoder request = node.request();
                request.putAll(
                        batch,
                        each ->
                                request.putArray(each.channel())
                                        .putArray(each.payload())
                                        .putBoolean(each.isSharded()));
                var _ =
                        node.network()
                                .send(
                                        member.address().forNodes(),
                                        PeerNetwork.Method.PUBLISH,
                                        request)
                                .whenComplete((_, _) -> sendNext());
            }
        }
    }
}
